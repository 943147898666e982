@import io.varve.console.recovery.*
@import io.varve.console.site.*
@param Frame frame
@param SettingUndoPages.Page page
!{var plan = page.plan();}
@template.recovery.frame(frame = frame, title = page.title(), content = @`
  <div class="verdict ${plan.warnings().isEmpty() ? "good" : "warn"}">
    <strong class="name">@if(plan.changesNothing())${plan.text()}.@else${Show.sentence(plan.text())}@endif</strong>
    <span class="muted">All else stays as it is, and clients keep running.</span>
  </div>
  @for(String warning : plan.warnings())<p class="note warn name">${Show.sentence(warning)}</p>@endfor
  @if(!plan.changesNothing())
    <form class="stack" method="post" action="/recovery/undo/run" hx-post="/recovery/undo/run" hx-swap="none" hx-disabled-elt="find button">
      @template.parts.token(frame)
      <input type="hidden" name="event" value="${page.event()}">
      <input type="hidden" name="plan" value="${plan.text()}">
      <div data-failure></div>
      <div class="row"><button class="primary">Set the earlier value</button></div>
    </form>
  @endif
  @if(page.goBack() != null)<p class="muted">Or <a href="${page.goBack()}">go back with the records</a> to just before the change. That leaves out what was written later.</p>@endif
`)
