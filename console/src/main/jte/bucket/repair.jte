@import java.time.Instant
@import io.varve.console.bucket.*
@import io.varve.console.site.*
@param Frame frame
@param RepairPages.Page page
!{Checks.Repaired result = page.result();}
!{boolean running = page.job() != null && page.job().running();}
@template.bucket.frame(frame = frame, header = page.header(), tab = "repair", content = @`
  @if(page.job() != null)@template.parts.job(frame, page.job())@endif
  @if(result != null && !running)
    <div class="verdict row ${result.impossible() > 0 ? "bad" : result.possible() > 0 ? "warn" : "good"}">
      <div class="grow">
        <strong>
          @if(result.done() > 0)${Show.count(result.done(), "object")} brought back.@endif
          @if(result.possible() > 0)${Show.count(result.possible(), "object")} can be brought back.@endif
          @if(result.impossible() > 0)${Show.count(result.impossible(), "object")} cannot be brought back.@endif
          @if(result.done() + result.possible() + result.impossible() == 0)Nothing is missing or damaged.@endif
        </strong>
        <span class="muted">
          ${result.written() ? "Repair" : "Preview"} at level ${result.level()}${result.acceptLoss() ? ", accepting loss" : ""}, ${Show.ago(Instant.parse(page.shown().endedAt()), frame.now())}.
          @if(result.written())<a href="/bucket/audit">See what is left</a>@else Nothing was written.@endif
        </span>
      </div>
      @if(result.possible() > 0)<button type="button" class="${result.acceptLoss() ? "risky" : "primary"}" data-open="repair">Repair now</button>@endif
    </div>
    @if(result.possible() > 0)
      @template.parts.dialog(frame = frame, id = "repair", title = "Repair the bucket", action = "/bucket/repair", submit = "Repair", confirm = result.acceptLoss() ? page.header().name() : null, content = @`
        <input type="hidden" name="preview" value="${page.shown().id()}">
        <p>The repair looks again, and replaces what is missing or damaged then. One object that comes back can make more repairs possible. The cluster may keep running.</p>
        @if(result.acceptLoss())<p class="note bad">Records that cannot be brought back are given up for good. Readers will pass over their offsets.</p>@endif
      `)
    @endif
    @if(!result.objects().isEmpty())
      <section class="card">
        <header><h2>Objects</h2></header>
        <table class="top">
          <thead><tr><th>State</th><th>What is wrong</th><th>Source or reason</th></tr></thead>
          <tbody>
            @for(var row : page.paging().rowsOf(result.objects()))
              <tr>
                <td>@if(row.state().equals("done"))<span class="badge good">Brought back</span>@elseif(row.state().equals("possible"))<span class="badge warn">Can come back</span>@else<span class="badge bad">Cannot come back</span>@endif</td>
                <td class="name">${Show.sentence(row.wrong())}@if(!row.wrong().contains(row.key()))<small class="mono">${row.key()}</small>@endif</td>
                <td class="name how">@template.bucket.words(row.how())</td>
              </tr>
            @endfor
          </tbody>
        </table>
        @template.parts.pager(frame, page.paging())
      </section>
    @endif
    !{long unlisted = result.done() + result.possible() + result.impossible() - result.objects().size();}
    @if(unlisted > 0)<p class="note">Not shown: ${Show.count(unlisted, "object")} beyond the first 1,000, or of topics that you may not describe.</p>@endif
  @endif
  @if(!running)
    <section class="card">
      <header><h2>${result == null ? "Preview a repair" : "Preview again"}</h2></header>
      <form class="padded stack" method="post" action="/bucket/repair/preview">
        @template.parts.token(frame)
        <p class="muted">A repair brings back missing and damaged objects from what other objects still hold. The preview says which, and writes nothing.</p>
        @template.bucket.levels(level = result == null ? "indexes" : result.level())
        <label class="check"><input type="checkbox" name="acceptLoss">Accept loss<small>Where a segment cannot come back, let readers pass over its offsets.</small></label>
        <div><button class="${result == null ? "primary" : null}" disabled="${!page.header().mayChange()}">Preview</button></div>
      </form>
    </section>
  @endif
`)
