@import io.varve.broker.feature.link.LinkStatus
@import io.varve.console.site.*
@param Frame frame
@param LinkStatus.All page
@template.layout(frame = frame, title = "Links", lead = @`Topics that follow another Kafka cluster at the same offsets`, content = @`
<section id="links" class="card" aria-label="Links" hx-get="${frame.target()}" hx-trigger="every 5s" hx-select="#links" hx-swap="outerHTML">
  @if(page.links().isEmpty())
    @template.parts.empty("No links", @`<code>varve link create prod --from kafka-1:9092</code> backs a Kafka cluster up, and can later take its place.`)
  @else
    <table>
      <thead><tr><th>Link</th><th>State</th><th>Source</th><th class="num">Topics</th><th class="num">Lag in records</th><th class="num">Behind</th><th class="num">Problems</th></tr></thead>
      <tbody>
        @for(LinkStatus link : page.links())
          <tr>
            <td class="name"><a href="/links/${link.name()}">${link.name()}</a></td>
            <td>@template.links.state(link.state())</td>
            <td class="name">${link.source()}</td>
            <td class="num">${Show.count(link.topics().size())}</td>
            @template.links.lag(link.lagRecords(), link.lagMs())
            <td class="num">@if(link.problems().isEmpty())none@else<span class="badge bad">${Show.count(link.problems().size())}</span>@endif</td>
          </tr>
        @endfor
      </tbody>
    </table>
  @endif
</section>
`)
