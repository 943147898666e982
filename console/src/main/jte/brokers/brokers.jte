@import java.time.*
@import io.varve.admin.cluster.*
@import io.varve.broker.http.AdminView.ShardState
@import io.varve.broker.feature.status.BrokerReport
@import io.varve.broker.security.CertificateEnd
@import io.varve.console.brokers.BrokersPage
@import io.varve.console.site.*
@param Frame frame
@param BrokersPage page
@template.layout(frame = frame, title = "Brokers", styles = "cluster.css", actions = @`
  @if(page.mayAlter())
    <a class="button" href="/brokers/balance">Balance</a>
  @else
    <span class="muted">Draining and balancing take the right Alter on the cluster.</span>
  @endif
`, content = @`
<div id="brokers" class="stack" hx-get="${frame.target()}" hx-trigger="every ${page.drains().isEmpty() && page.partitionsMoving() == 0 ? 5 : 2}s" hx-select="#brokers" hx-swap="outerHTML">
  @if(page.partitionsMoving() > 0)<p class="note">Moving: ${Show.count(page.partitionsMoving(), "partition")} left.</p>@endif
  @for(Drains.Drain drain : page.drains())
    <section class="card padded stack">
      @if(drain.canStop())
        <h2>Broker ${drain.broker()} carries nothing</h2>
        <p class="muted">Once it is stopped, the cluster can forget it.</p>
      @else
        <h2>Draining broker ${drain.broker()}: ${Show.count(drain.shards().size(), "shard")} left</h2>
        <progress value="${page.steps(drain) - drain.shards().size()}" max="${page.steps(drain)}" aria-label="Drain of broker ${drain.broker()}"></progress>
        <div class="muted">@for(String line : drain.waitingFor())<div>@template.brokers.commands(Show.sentence(line))</div>@endfor</div>
      @endif
    </section>
  @endfor

  <section class="card" aria-label="Brokers">
    <table>
      <thead><tr><th>Broker</th><th>State</th><th class="num">Shards led</th><th class="num">Partitions led</th><th class="spaced">Disk</th><th>Heap</th><th>Version</th><th><span class="unseen">Actions</span></th></tr></thead>
      <tbody>
        @for(BrokerRow row : page.brokers())
          <tr>
            <td class="name"><strong>Broker ${row.id()}</strong><br><small>${row.broker().kafka()}@if(row.broker().rack() != null) · ${row.broker().rack()}@endif</small></td>
            <td>@template.brokers.status(row)</td>
            <td class="num">${row.broker().shardsLed()} <span class="muted">of ${row.broker().replicas()}</span></td>
            <td class="num">${row.details() == null ? Show.NONE : Show.count(row.details().partitionsLed())}</td>
            <td class="spaced">@template.brokers.disk(row)</td>
            <td>@if(row.details() == null)${Show.NONE}@else@template.brokers.usage("Heap of broker " + row.id(), row.details().heapUsedBytes(), row.details().heapLimitBytes())@endif</td>
            <td class="name">${row.version() == null ? Show.NONE : row.version()}@if(row.details() != null)<br><small class="nowrap">up ${Show.duration(Duration.between(Instant.parse(row.details().startedAt()), Instant.parse(row.details().now())).toMillis())}</small>@endif</td>
            <td class="num">@if(page.mayAlter())@template.brokers.actions(frame, row)@endif</td>
          </tr>
        @endfor
      </tbody>
    </table>
  </section>

  <div class="columns">
    <div class="stack">
      <section class="card">
        <header><h2>Shards</h2><small>The first replica is the preferred leader</small></header>
        <table>
          <thead><tr><th>Shard</th><th>Leader</th><th>Replicas</th><th>In sync</th><th class="num">Term</th></tr></thead>
          <tbody>
            @for(ShardState shard : page.shards())
              <tr>
                <td>${shard.shard()}@if(shard.shard() == 0) <span class="muted">metadata</span>@endif</td>
                <td>@if(shard.leader() < 0)<span class="badge bad">none</span>@else Broker ${shard.leader()}@endif</td>
                <td>${BrokersPage.joined(shard.replicas())}</td>
                <td>@if(shard.inSync().containsAll(shard.replicas()))<span class="badge good">all</span>@else<span class="badge warn">${shard.inSync().isEmpty() ? "none" : "only " + BrokersPage.joined(shard.inSync())}</span>@endif</td>
                <td class="num">${Show.count(shard.term())}</td>
              </tr>
            @endfor
          </tbody>
        </table>
        @template.parts.pager(frame, page.paging())
      </section>
      <section class="card">
        <header><h2>Certificates</h2></header>
        @if(page.brokers().stream().allMatch(row -> row.details() == null || row.details().certificates().isEmpty()))
          @template.parts.empty("No listener has TLS", @`<code>varve cert broker</code> makes certificates.`)
        @else
          <table>
            <thead><tr><th>Broker</th><th>Listener</th><th>Subject</th><th>Valid until</th></tr></thead>
            <tbody>
              @for(BrokerRow row : page.brokers())
                @if(row.details() != null)
                  @for(BrokerReport.Certificate each : row.details().certificates())
                    !{Instant end = Instant.parse(each.endsAt());}
                    <tr>
                      <td>${row.id()}</td>
                      <td>${each.listener()}</td>
                      <td class="name">${each.subject()}@if(each.authority()) <span class="muted">authority</span>@endif</td>
                      <td class="nowrap">
                        <time datetime="${each.endsAt()}" title="${Show.time(end)}">${LocalDate.ofInstant(end, ZoneOffset.UTC).toString()}</time>
                        @if(end.isBefore(frame.now()))<span class="badge bad">expired</span>@elseif(end.isBefore(frame.now().plus(CertificateEnd.NOTICE)))<span class="badge warn">soon</span>@endif
                      </td>
                    </tr>
                  @endfor
                @endif
              @endfor
            </tbody>
          </table>
        @endif
      </section>
    </div>
    @if(page.chosen() != null)
      <section class="card">
        <header>
          <h2>Memory of broker ${page.chosen().id()}</h2>
          <nav class="row" aria-label="Memory of another broker">
            @for(BrokerRow row : page.brokers())
              @if(row.details() != null && row.id() != page.chosen().id())<a class="button small" href="${Show.changed(frame.target(), "broker", row.id())}">Broker ${row.id()}</a>@endif
            @endfor
          </nav>
        </header>
        <table>
          <thead><tr><th>Part</th><th>Used of its share</th></tr></thead>
          <tbody>
            @for(BrokerReport.MemoryPart part : page.chosen().details().memory())
              <tr><td>${Show.sentence(part.part().replace('_', ' '))}</td><td>@template.brokers.usage(part.part(), part.usedBytes(), part.limitBytes())</td></tr>
            @endfor
          </tbody>
        </table>
      </section>
    @endif
  </div>
</div>
`)
