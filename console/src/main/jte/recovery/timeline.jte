@import io.varve.admin.recovery.*
@import io.varve.console.recovery.*
@import io.varve.console.site.*
@import java.time.Instant
@param Frame frame
@param TimelinePages.Page page
!{TimelineView view = page.view(); TimelineView.Window window = view.window(); boolean broker = Tab.hasBroker(frame);}
@template.recovery.frame(frame = frame, title = "Recovery", tab = Tab.TIMELINE, content = @`
  @if(page.present().running() != null)<p class="note">Your restore is running. <a href="${page.present().running()}">Show its progress</a></p>@endif
  @for(var restore : page.present().unfinished())@template.recovery.unfinished(frame, restore)@endfor
  <div class="verdict row ${window == null || !view.notes().isEmpty() ? "warn" : "good"}">
    <div class="grow">
      @if(window == null)
        <strong>Only the newest state can be restored.</strong>
        <span class="muted">The bucket has no cut yet: the cluster is new, or an earlier version wrote it.</span>
      @elseif(window.windowMs() == 0)
        <strong>Only the newest state and restore points can be restored.</strong>
        <span class="muted">The restore window is off. <code>varve cluster window</code> shows and sets it.</span>
      @else
        <strong>You can go back to any moment since ${Show.time(Instant.parse(window.from()).plusMillis(999))}.</strong>
        <span class="muted">Restore window ${Show.duration(window.windowMs())} · newest cut @template.parts.time(frame, Instant.parse(window.newestCut()))@if(broker) ·
          !{var rehearsal = page.present().rehearsal();}
          <a href="/recovery/rehearsals">@if(rehearsal == null)never rehearsed@else last rehearsal ${rehearsal.passed() ? "passed" : "FAILED"} ${Show.ago(Instant.parse(rehearsal.endedAt()), frame.now())}@endif</a>@endif
        </span>
      @endif
    </div>
    @if(!broker)<a class="button primary" href="/recovery/cluster">Restore the newest state</a>@endif
  </div>
  @for(String note : view.notes())<p class="note warn name">${Show.sentence(note)}</p>@endfor
  @if(!view.topicWindows().isEmpty())
    <p class="note name">Topics with a window of their own:
      @template.recovery.names(view.topicWindows().stream().map(own -> own.topic() + " (" + (own.windowMs() == 0 ? "newest state only" : "since " + Show.time(Instant.parse(own.from()))) + ")").toList())
    </p>
  @endif
  <section class="card" aria-labelledby="happened">
    <header>
      <h2 id="happened" class="name">What happened@if(page.topic() != null) to ${page.topic()}@endif</h2>
      <div class="row">
        <form action="/recovery" role="search"><input type="search" name="topic" aria-label="Only this topic" placeholder="Only this topic" value="${page.topic()}"></form>
        @if(page.zooms().size() > 1 || page.zooms().stream().noneMatch(TimelinePages.Zoom::current))
          @for(var zoom : page.zooms())<a class="button zoom" href="${zoom.link()}" aria-current="${zoom.current() ? "true" : null}">${zoom.title()}</a>@endfor
        @endif
        <a class="button" href="${Show.link("/recovery", "topic", page.topic())}">Refresh</a>
      </div>
    </header>
    @if(page.drawing() != null)@template.recovery.drawing(frame, page.drawing())@endif
    @if(page.entries().isEmpty())
      @template.parts.empty(title = "No events in this period", content = @`Bad records and tombstones are no events. To undo them, pick a moment before they were written.`)
    @else
      <table>
        <thead><tr><th>Time</th><th>Event</th><th>Topic or group</th><th>What</th><th><span class="unseen">Action</span></th></tr></thead>
        <tbody>
        @for(Entry entry : page.entries())
          <tr>
            <td>@template.parts.time(frame, entry.time())</td>
            <td><span class="badge ${entry.tone()}">${entry.title()}</span></td>
            <td class="name">
              @if(entry.group() != null)${entry.group()}
              @elseif(entry.topic() != null)<a href="${Show.link("/recovery", "topic", entry.topic())}">${entry.topic()}</a>
              @else<span class="muted">${Show.NONE}</span>@endif
            </td>
            <td class="name muted">${entry.detail()}</td>
            <td class="num">@if(entry.link() == null)<span class="muted">${entry.action()}</span>@else<a href="${entry.link()}">${entry.action()}</a>@endif</td>
          </tr>
        @endfor
        </tbody>
      </table>
      @template.parts.pager(frame.at(page.target()), page.paging())
    @endif
  </section>
  @if(view.moreEvents() > 0)<p class="muted">${Show.count(view.moreEvents(), "older event")} did not fit. Name a topic to see its events.</p>@endif
`)
