@import io.varve.broker.feature.mount.MountStatus
@import io.varve.console.site.*
@import io.varve.console.topics.*
@param MountStatus mount
<p class="note name" role="status">
  <span class="badge ${mount.state() == MountStatus.State.following ? "good" : mount.problems().isEmpty() ? "warn" : "bad"}">${mount.state().name()}</span>
  <strong>Mounted, read-only.</strong> Its records are those of <code>${mount.writerTopic()}</code> in <code>${mount.bucket()}</code>.
  @if(mount.staleMs() != null)That bucket was last read ${Values.duration(mount.staleMs())} ago.@endif
  @if(mount.writerSeenAt() != null)The writer's last heartbeat is from ${mount.writerSeenAt()}.@endif
</p>
@for(String problem : mount.problems())<p class="note bad name">${Show.sentence(problem)}</p>@endfor
@for(String note : mount.notes())<p class="note warn name">${Show.sentence(note)}</p>@endfor
