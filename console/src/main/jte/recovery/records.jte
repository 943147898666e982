@import io.varve.console.recovery.*
@import io.varve.console.site.*
@param Frame frame
@param RecordUndoPages.Page page
!{var report = page.plan().report();}
@template.recovery.frame(frame = frame, title = page.title(), content = @`
  <div class="verdict ${report.problems().isEmpty() ? "good" : "warn"}">
    @for(String line : page.plan().lines())<strong class="name">${line}.</strong>@endfor
    <span class="muted">Later records, offsets and groups stay as they are, and clients keep running.</span>
  </div>
  @for(String problem : report.problems())<p class="note warn name">${Show.sentence(problem)}</p>@endfor
  @for(String note : report.notes())<p class="note name">${Show.sentence(note)}</p>@endfor
  @if(page.takesCommand())
    <p>The keys of a compacted topic are written by a client. Run <code>varve recover undo ${page.event()}</code>.</p>
  @elseif(report.offsets() > 0)
    <form class="stack" method="post" action="/recovery/records/run" hx-post="/recovery/records/run" hx-swap="none" hx-disabled-elt="find button">
      @template.parts.token(frame)
      <input type="hidden" name="event" value="${page.event()}">
      <div data-failure></div>
      <div class="row"><button class="primary">Bring the records back</button></div>
    </form>
  @endif
  @if(page.goBack() != null)<p class="muted">Or <a href="${page.goBack()}">go back with everything</a> to just before this. That leaves out what was written later.</p>@endif
`)
