@import io.varve.admin.groups.SeekPlan
@import io.varve.console.groups.*
@import io.varve.console.site.*
@param Frame frame
@param SeekPage page
!{var wish = page.wish(); var plan = page.plan();}
@template.layout(frame = frame, title = "Seek " + LagShow.name(wish.group()), styles = "groups.css", lead = @`Sets where the group goes on reading. Nothing changes before you have seen the preview.`, actions = @`
  <a class="button" href="${LagShow.link("/groups/detail", wish.group())}">Back to the group</a>
`, content = @`
  <div class="seek">
    <form class="card padded stack" method="post" action="${LagShow.link("/groups/seek", wish.group())}">
      @template.parts.token(frame)
      <fieldset>
        <legend>Go</legend>
        <label class="check"><input type="radio" name="to" value="time" checked="${wish.to().equals("time")}">To the records of a time</label>
        <label class="check"><input type="radio" name="to" value="earliest" checked="${wish.to().equals("earliest")}">To the earliest record</label>
        <label class="check"><input type="radio" name="to" value="latest" checked="${wish.to().equals("latest")}">Past the latest record</label>
        <label class="check"><input type="radio" name="to" value="offset" checked="${wish.to().equals("offset")}">To an offset</label>
        <label class="check"><input type="radio" name="to" value="shift" checked="${wish.to().equals("shift")}">By a number of offsets</label>
        <label class="check"><input type="radio" name="to" value="as-of" checked="${wish.to().equals("as-of")}" disabled="${!page.mayGoBack()}">To where it was at a time</label>
        @if(!page.mayGoBack())<small>The last one takes Alter on the cluster.</small>@endif
      </fieldset>
      <label class="value">Value<input name="value" value="${wish.value()}" autocomplete="off" spellcheck="false">
        <small class="for-time">As 14:02, 2026-03-01 14:02 or 20m ago; in UTC</small>
        <small class="for-offset">The same in every partition</small>
        <small class="for-shift">As 1 to skip a record, or -100 to go back</small>
      </label>
      <label class="check for-as-of"><input type="checkbox" name="recreated" checked="${Boolean.TRUE.equals(wish.recreated())}">Also in topics created again since</label>
      <label>Topics<input name="topics" value="${page.topics()}" placeholder="all in which it has offsets" autocomplete="off" spellcheck="false"><small>As orders, or orders:0,3 for some partitions</small></label>
      @template.parts.problem(page.problem())
      <div class="row"><button class="${plan == null ? "primary" : null}">Preview</button></div>
    </form>
    @if(plan == null)
      <div class="card">@template.parts.empty(title = "No preview yet", content = @`It shows the new offset of each partition, and what the group would skip or read again.`)</div>
    @else
      <div class="stack">
        @if(plan.active())<p class="note warn" role="status"><strong>The group has members.</strong> They are removed, join again, and go on at the new offsets. Members of a share group must be stopped first.</p>@endif
        @if(!plan.notes().isEmpty())
          <div class="note warn name">
            @for(String note : plan.notes().subList(0, Math.min(10, plan.notes().size())))<div>${Show.sentence(note)}</div>@endfor
            @if(plan.notes().size() > 10)<div>And ${Show.count(plan.notes().size() - 10)} more.</div>@endif
          </div>
        @endif
        <dl class="figures">
          @template.parts.figure(label = "Partitions", value = Show.count(plan.partitions().size()))
          @template.parts.figure(label = "Records read again", value = Show.count(plan.repeated()))
          @template.parts.figure(label = "Records skipped", value = Show.count(plan.skipped()))
        </dl>
        !{var moves = SeekPage.shown(plan);}
        <section class="card">
          <header>
            <h2>Preview @if(moves.size() < plan.partitions().size()) <small>of the ${moves.size()} longest moves</small>@endif</h2>
            <button type="button" class="primary" data-open="apply">Set offsets</button>
          </header>
          <table>
            <thead><tr><th>Topic</th><th class="num">Partition</th><th class="num">Now</th><th class="num">New offset</th><th class="num">Lag then</th><th>The group</th></tr></thead>
            <tbody>
              @for(SeekPlan.Move move : moves)
                <tr>
                  <td class="name">${move.topic()}</td>
                  <td class="num">${move.partition()}</td>
                  <td class="num">${LagShow.count(move.fromOffset())}</td>
                  <td class="num"><strong>${Show.count(move.offset())}</strong></td>
                  <td class="num">${Show.count(Math.max(0, move.endOffset() - move.offset()))}</td>
                  <td><span class="${move.distance() > 0 ? "badge warn" : "badge"}">${SeekPage.effect(move)}</span></td>
                </tr>
              @endfor
            </tbody>
          </table>
        </section>
      </div>
      @template.parts.dialog(frame = frame, id = "apply", title = "Set the offsets of " + plan.group(), action = "/groups/seek/apply", submit = "Set " + Show.count(plan.partitions().size(), "offset"), confirm = plan.group(), content = @`
        <input type="hidden" name="plan" value="${SeekPage.json(plan)}">
        <p>The group will read ${Show.count(plan.repeated(), "record")} again, and skip ${Show.count(plan.skipped())}.</p>
      `)
    @endif
  </div>
`)
