@import io.varve.admin.recovery.*
@import io.varve.console.recovery.*
@import io.varve.console.site.*
@import java.time.Instant
@param Frame frame
@param ClusterRestorePages.Page page
!{
  ClusterReview review = page.planned().review();
  PlanView plan = review.plan();
  boolean leftOut = plan.cut() == null && plan.notes().stream().anyMatch(PlanView.Found::leavesOut);
  String until = plan.restoredUntil() == null ? "an unknown time" : When.exact(plan.restoredUntil());
}
@template.recovery.frame(frame = frame, title = "Restore the cluster", content = @`
  <div class="plan">
    <div class="stack">
      <div class="verdict ${!plan.lost().isEmpty() ? "bad" : leftOut || !plan.consistent() || plan.cut() != null || review.living() != null ? "warn" : "good"}">
        <strong>
          @if(!plan.lost().isEmpty())Not everything comes back: ${Show.count(plan.lost().size(), "finding")} of loss or damage.
          @elseif(plan.prepared())This restore is ready. No broker has opened it yet.
          @elseif(plan.cut() != null)The cluster goes back to ${until}.
          @else Everything up to ${until} comes back.@endif
        </strong>
        <span class="muted">
          Cluster ${plan.clusterId()}, generation ${plan.generation()} from generation ${plan.restoredFrom()}, with ${Show.count(plan.groups().size(), "group")}.
          @if(!plan.lost().isEmpty() || plan.prepared())Restored until ${until}.@endif
          @if(leftOut)<strong>Records that the notes name are left out.</strong>@endif
        </span>
      </div>
      @if(review.living() != null)
        <p class="note bad"><strong>This may stop a running cluster.</strong> It wrote ${review.living().what()} to this bucket ${review.living().ageSeconds()} s ago.
          Brokers that still run stop within 10 s and cannot start again on their disks. Records that are not in the bucket by then are lost.
          @if(review.needsForce())Run <code>varve archive flush</code>, stop the brokers, wait 90 s, and plan again.@endif
          To try a restore, use <code>varve recover rehearse</code>.</p>
      @endif
      @template.recovery.findings(plan.lost(), "bad")
      @template.recovery.retention(review.retention())
      @if(plan.prepared())
        @template.recovery.nextSteps(review.files(), review.retention())
      @else
        <section class="card" aria-labelledby="know">
          <header><h2 id="know">Before you restore</h2></header>
          <ul class="limits">
            <li>The old brokers are shut out for ever. New ones start on empty data directories. Nothing in the bucket is deleted.</li>
            @if(plan.cut() != null)
              <li><strong>Users and ACLs go back too</strong>, as do records, topics, settings and groups. A password that was changed or a right that was taken away since is valid again.</li>
              <li>All later changes are left out@if(plan.cut().offsetsLeftOut() > 0), with ${Show.count(plan.cut().offsetsLeftOut(), "offset")} of these topics@endif. A restore to a later moment brings them back while they are in the window.</li>
            @else
              <li>${plan.rpo().text().strip()}.@if(plan.lastSignOfLife() != null) The last heartbeat is of @template.parts.time(frame, Instant.parse(plan.lastSignOfLife())).@endif</li>
            @endif
            <li>@if(plan.consistent())Each transaction is whole or absent. Transactional producers must be created again.@else<strong>There is no consistent cut.</strong> Each shard ends where its journals end, and the last transactions may be torn.@endif</li>
            @if(plan.recommendedOffsetGap() > page.offsetGap())
              <li><strong>Readers may be ahead of what is restored.</strong> An offset gap of ${Show.count(plan.recommendedOffsetGap())} keeps new records from taking offsets that were read before.</li>
            @endif
            @if(!plan.lost().isEmpty())<li>The run first repairs what other objects still tell. Consumers pass over the offsets that stay lost.</li>@endif
            @if(review.retention().hadAuthorizer())<li>The cluster had an authorizer. Brokers without one refuse to open it.</li>@endif
          </ul>
        </section>
      @endif
      @template.recovery.findings(plan.notes(), "warn")
      @template.recovery.clusterTopics(plan.topics(), plan.lowered(), true)
    </div>
    <aside class="card padded stack" aria-label="Options">
      <form class="stack" action="/recovery/cluster" data-options>
        @template.recovery.when(page.when())
        <p class="name"><strong>To ${page.when().text()}</strong><br><a href="/recovery">Pick another moment</a></p>
        <label>Offset gap<input name="gap" inputmode="numeric" value="${Show.count(page.offsetGap())}"><small>Unused offsets after each restored end.</small></label>
        <button>Plan again</button>
      </form>
      @if(page.planned().offer() != null)
        @template.recovery.offer(frame = frame, offer = page.planned().offer(), submit = "Restore the cluster", label = "Cluster id to confirm")
      @elseif(!plan.prepared())
        <p class="note warn">A bucket with <code>as-of</code> can only be read. Copy it with <code>varve bucket copy</code>, and restore the copy.</p>
      @endif
    </aside>
  </div>
`)
