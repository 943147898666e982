@import io.varve.broker.feature.link.LinkStatus
@import io.varve.console.links.LinkPages.LinkPage
@import io.varve.console.site.*
@param Frame frame
@param LinkPage page
!{LinkStatus link = page.link();}
!{String path = "/links/" + link.name();}
@template.layout(frame = frame, title = "Link " + link.name(), lead = @`From <span class="name">${link.source()}</span>`, actions = @`
  @if(!page.mayAlter())
    <span class="muted">Changing a link takes the right Alter on the cluster.</span>
  @else
    @if(link.state() != LinkStatus.State.promoted)
      @if(link.state() != LinkStatus.State.paused)<button type="button" data-open="pause">Pause</button>@endif
      <button type="button" data-open="resume">Resume</button>
      <button type="button" class="risky" data-open="promote">Promote</button>
    @endif
    <button type="button" class="risky" data-open="delete">Delete</button>
  @endif
`, content = @`
<div id="link" class="stack" hx-get="${frame.target()}" hx-trigger="every 3s" hx-select="#link" hx-swap="outerHTML">
  @template.links.lines("Problems", "bad", link.problems().stream().map(LinkStatus.Problem::message).distinct().toList())
  @template.links.lines("The promotion waits for", "warn", link.waitingFor())
  <section class="card">
    <header>
      <h2>Topics @template.links.state(link.state())</h2>
      <small>@if(link.groups() != null)Offsets of ${Show.count(link.groups(), "group")} follow. @endif${Show.count(link.promotedTopics().size(), "topic")} promoted.</small>
    </header>
    @if(page.topics().isEmpty())
      @template.parts.empty("No topic follows", @`Promoted topics are among the ordinary topics.`)
    @else
      <table>
        <thead><tr><th>Topic</th><th>State</th><th class="num">Partitions</th><th class="num">Lag in records</th><th class="num">Behind</th></tr></thead>
        <tbody>
          @for(LinkStatus.Topic topic : page.topics())
            <tr>
              <td class="name"><a href="/topics/${topic.topic()}">${topic.topic()}</a></td>
              <td>@template.links.state(topic.state())</td>
              <td class="num">${Show.count(topic.partitions().size())}</td>
              @template.links.lag(topic.lagRecords(), topic.lagMs())
            </tr>
          @endfor
        </tbody>
      </table>
      @template.parts.pager(frame, page.paging())
    @endif
  </section>
  @template.links.lines("Notes", "", link.notes())
  @if(link.secrets().keeper() == LinkStatus.Keeper.brokers || link.secrets().keeper() == LinkStatus.Keeper.operator)
    @template.links.lines("Password and private key", "", java.util.List.of(link.secrets().message()))
  @endif
</div>
@if(page.mayAlter())
  @template.parts.dialog(frame, "pause", "Pause " + link.name(), path + "/pause", "Pause", @`
    <p>Nothing is copied, and a promotion that waits is given up. Records that expire at the source meanwhile never arrive.</p>
  `)
  @template.parts.dialog(frame, "resume", "Resume " + link.name(), path + "/resume", "Resume", @`
    <p>The link goes on, and checks its stopped partitions again.</p>
  `)
  @template.parts.dialog(frame = frame, id = "promote", title = "Promote " + link.name(), action = path + "/promote", submit = "Promote", confirm = link.name(), content = @`
    <p>Stop the producers and consumers of the source first. When nothing is missing, the topics become writable and never follow again.</p>
    <label class="check"><input type="checkbox" name="force"> The source is lost: give up what has not arrived, and abort open transactions</label>
  `)
  @template.parts.dialog(frame = frame, id = "delete", title = "Delete " + link.name(), action = path + "/delete", submit = "Delete", confirm = link.name(), content = @`
    <p>The topics stay with the records that have arrived. Their open transactions are aborted; they become writable and never follow again.</p>
  `)
@endif
`)
