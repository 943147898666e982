@import io.varve.admin.recovery.*
@import io.varve.console.recovery.*
@import io.varve.console.site.*
@param Frame frame
@param ReviewedRestore.Unfinished restore
<form class="note warn row" method="post" action="/recovery/continue">
  @template.parts.token(frame)
  <input type="hidden" name="run" value="${restore.run()}">
  <div class="grow name">
    <strong>The restore of @template.recovery.names(restore.topics()) is not finished.</strong>
    @if(restore.groups().isEmpty())
      The topics are open, and no group waits for offsets.
    @else
      The topics are open. Continuing sets the offsets of @template.recovery.names(restore.groups()), also of groups that have read on since. Their members join again.
    @endif
  </div>
  <button class="small primary">Continue</button>
  <button class="small" formaction="/recovery/dismiss">Dismiss</button>
</form>
