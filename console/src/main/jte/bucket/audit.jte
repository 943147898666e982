@import java.time.Duration
@import java.time.Instant
@import io.varve.console.bucket.*
@import io.varve.console.site.*
@param Frame frame
@param AuditPages.Page page
!{AuditPages.Report report = page.report();}
<%-- A less close audit could miss the damage that the last one found. --%>
!{String level = report != null && report.summary().damage() > 0 && report.summary().level().equals("bytes") ? "bytes" : "indexes";}
@template.bucket.frame(frame = frame, header = page.header(), tab = "audit", level = level, content = @`
  @if(page.job() != null)
    @template.parts.job(frame, page.job())
    @if(page.job().result() instanceof Checks.Audited audited && audited.notStored() != null)
      <p class="note warn name">Other brokers may not show this audit: ${audited.notStored()}</p>
    @endif
  @endif
  <div id="live" class="stack" hx-get="${page.reading() ? frame.target() : null}" hx-trigger="${page.reading() ? "every 1s" : null}" hx-select="#live" hx-swap="outerHTML">
    @template.parts.problem(page.problem())
    @if(report != null)
      !{var summary = report.summary();}
      !{Instant ended = Instant.parse(summary.finishedAt());}
      !{Verdict verdict = Verdict.of(summary);}
      <div class="verdict row ${verdict.state()}">
        <div class="grow">
          <strong>${verdict.text()}</strong>
          <span class="muted">
            Level ${summary.level()}, ${Show.ago(ended, frame.now())} (${Show.time(ended)}).
            @if(summary.level().equals("names"))It opened no journal or segment.@elseif(summary.level().equals("indexes"))It read no records.@endif
          </span>
        </div>
        @if(summary.damage() > 0 && page.header().mayChange())
          <form method="post" action="/bucket/repair/preview">@template.parts.token(frame)<button class="primary" name="level" value="${summary.level()}">Preview a repair</button></form>
        @endif
      </div>
      @if(!page.header().url().equals(report.bucket()))
        <p class="note warn name">This audit was made at <span class="mono">${report.bucket()}</span>. If this bucket is a copy, run another one.</p>
      @endif
      <dl class="figures">
        @template.parts.figure("Lost", Show.count(summary.lost()), "records or state are missing")
        @template.parts.figure("Corrupt", Show.count(summary.corrupt()), "a needed object is damaged")
        @template.parts.figure("Warnings", Show.count(summary.warning()), "and " + Show.count(summary.info(), "note"))
        @template.parts.figure("Objects", Show.count(report.objects()), Show.bytes(report.bytes()))
        @template.parts.figure("Took", Show.duration(Duration.between(Instant.parse(report.startedAt()), ended).toMillis()), Show.count(report.requests(), "request"))
      </dl>
      @if(summary.unlisted() > 0)<p class="note">These are the worst findings. There are ${Show.count(summary.unlisted())} more; <code>varve audit</code> lists up to 10,000.</p>@endif
      @if(report.hidden() > 0)<p class="note">Not shown: ${Show.count(report.hidden(), "finding")} about topics that you may not describe.</p>@endif
      @if(report.findingCount() > 0)
        <section class="card">
          <header><h2>What to do</h2></header>
          <table class="top">
            <thead><tr><th>Severity</th><th>Kind</th><th class="num">Findings</th><th>Remedy</th></tr></thead>
            <tbody>
              @for(AuditPages.Advice advice : report.advice())
                <tr>
                  <td><span class="badge ${Verdict.stateOf(advice.severity())}">${Show.sentence(advice.severity())}</span></td>
                  <td class="nowrap">${advice.kind()}</td>
                  <td class="num">${Show.count(advice.findings())}</td>
                  <td>@template.bucket.words(advice.remedy())</td>
                </tr>
              @endfor
            </tbody>
          </table>
        </section>
        <section class="card">
          <header><h2>Findings</h2></header>
          <table class="top">
            <thead><tr><th>Severity</th><th>Kind</th><th>Records</th><th>Finding</th></tr></thead>
            <tbody>
              @for(var found : report.findings())
                <tr>
                  <td><span class="badge ${Verdict.stateOf(found.severity())}">${Show.sentence(found.severity())}</span></td>
                  <td class="nowrap">${found.kind()}</td>
                  <td class="name where">
                    ${found.topic() == null ? Show.NONE : found.topic() + (found.partition() == null ? "" : " / " + found.partition())}
                    @if(found.baseOffset() != null && found.endOffset() != null && found.endOffset() > found.baseOffset())<small>offsets ${Show.count(found.baseOffset())} to ${Show.count(found.endOffset() - 1)}</small>@endif
                  </td>
                  <td class="name">${Show.sentence(found.message())}@if(!found.message().contains(found.key()))<small class="mono">${found.key()}</small>@endif</td>
                </tr>
              @endfor
            </tbody>
          </table>
          @template.parts.pager(frame, page.paging())
        </section>
      @endif
    @elseif(page.reading())
      <div class="card">@template.parts.empty(title = "Reading the last audit", content = @`The bucket has not answered yet.`)</div>
    @elseif(page.problem() == null)
      <div class="card">@template.parts.empty(title = "No audit yet", content = @`An audit checks that the bucket has everything that a restore needs. Start one with “Run an audit”.`)</div>
    @endif
  </div>
`)
