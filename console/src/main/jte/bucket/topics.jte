@import java.time.Instant
@import io.varve.admin.bucket.BucketCost
@import io.varve.console.bucket.*
@import io.varve.console.site.*
@import io.varve.console.topics.Values
@param Frame frame
@param OverviewPages.Page page
!{BucketCost cost = page.usage().cost();}
<section class="card">
  <header>
    <h2>Bytes and dollars by topic</h2>
    <form method="get" action="/bucket"><input type="search" name="search" value="${page.search()}" placeholder="Find a topic" aria-label="Find a topic"></form>
  </header>
  @if(cost == null)
    @if(page.usage().listedSoFar() != null)
      @template.parts.empty(title = "Listing the bucket", content = @`${Show.count(page.usage().listedSoFar(), "object")} so far.`)
    @else
      @template.parts.empty(title = "Not known", content = @`The bucket could not be listed. Load the page again to retry.`)
    @endif
  @else
    @if(cost.topics().isEmpty() && !page.search().isEmpty())
      @template.parts.empty(title = "No topic matches", content = @`<a href="/bucket">Show all topics</a>`)
    @elseif(cost.topics().isEmpty() && cost.otherTopics().topics() == 0)
      @template.parts.empty(title = "No topic has objects yet", content = @`New records reach the bucket in journals. Each topic gets its segments later, or by a flush with segments.`)
    @else
      !{long largest = cost.topics().isEmpty() ? 1 : Math.max(1, cost.topics().getFirst().bytes());}
      <table>
        <thead><tr><th>Topic</th><th class="share">Share</th>@if(page.header().hasBroker())<th class="num">In the bucket</th>@endif<th class="num">Its own objects</th><th class="num">For the window</th><th class="num">A month</th></tr></thead>
        <tbody>
          @for(BucketCost.TopicRow row : cost.topics())
            <tr>
              <td class="name"><a href="${Show.link("/recovery", "topic", row.topic())}" title="Its time line">${row.topic()}</a></td>
              <td><svg class="bar" viewBox="0 0 1000 1" preserveAspectRatio="none" aria-hidden="true"><rect class="tier-bucket" height="1" width="${Math.max(4, Math.round(1000.0 * row.bytes() / largest))}"></rect><rect class="tier-both" height="1" x="${Math.round(1000.0 * (row.bytes() - row.windowBytes()) / largest)}" width="${Math.round(1000.0 * row.windowBytes() / largest)}"></rect></svg></td>
              @if(page.header().hasBroker())<td class="num">${page.records().containsKey(row.topic()) ? Values.bytes(page.records().get(row.topic()).bucketBytes()) : Show.NONE}</td>@endif
              <td class="num" title="${Show.count(row.bytes(), "byte")} in ${Show.count(row.objects(), "object")}">${Show.bytes(row.bytes())}</td>
              <td class="num muted">${row.windowBytes() == 0 ? Show.NONE : Show.bytes(row.windowBytes())}</td>
              <td class="num">${Show.dollars(row.monthlyUsd())}</td>
            </tr>
          @endfor
          @if(cost.otherTopics().topics() > 0 && page.search().isEmpty())
            <tr class="muted"><td colspan="${page.header().hasBroker() ? 3 : 2}">${Show.count(cost.otherTopics().topics(), "other topic")}</td><td class="num">${Show.bytes(cost.otherTopics().bytes())}</td><td></td><td></td></tr>
          @endif
        </tbody>
      </table>
      @template.parts.pager(frame, page.paging())
    @endif
    <div class="foot">
      @for(String note : cost.notes())<p class="note warn name">${Show.sentence(note)}</p>@endfor
      <div class="row">
        <div class="legend grow"><span class="tier-bucket">Current</span><span class="tier-both">Deleted or replaced, kept for the restore window</span></div>
        @if(page.usage().listedSoFar() != null)
          <span>Listing again: ${Show.count(page.usage().listedSoFar(), "object")}</span>
        @else
          <span>Listed ${Show.ago(Instant.parse(page.usage().measuredAt()), frame.now())}</span>
          @if(page.header().mayChange())<form method="post" action="/bucket/usage">@template.parts.token(frame)<button class="small">List again</button></form>@endif
        @endif
      </div>
      <p>
        @if(page.usage().usdPerGibMonth() == 0)
          This store has no list price: set <code>${page.header().hasBroker() ? "object-store.price.gb-month" : "VARVE_OBJECT_STORE_PRICE_GB_MONTH"}</code> to see dollars.
        @else
          Dollars are bytes times ${"$" + java.math.BigDecimal.valueOf(page.usage().usdPerGibMonth()).stripTrailingZeros().toPlainString()} for each GiB and month, without requests and old versions of objects.
        @endif
        The newest records of all topics share journals, so they are no topic's own objects yet. A deleted topic is listed while it can be brought back.
      </p>
    </div>
  @endif
</section>
