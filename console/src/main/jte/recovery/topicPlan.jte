@import io.varve.admin.recovery.*
@import io.varve.broker.feature.restore.RestoreReview
@import io.varve.console.recovery.*
@import io.varve.console.site.*
@import java.util.List
@param TopicRestorePages.Page page
@param ReviewedRestore.Plan plan
!{
  RestoreReview review = plan.review();
  List<RestoreReview.Topic> topics = review.topics();
  boolean replaces = !plan.replaced().isEmpty();
  long back = topics.stream().mapToLong(each -> each.replacesItself() ? each.offsetsRegained() : each.offsets()).sum();
  long out = topics.stream().mapToLong(RestoreReview.Topic::offsetsReplaced).sum();
  long neither = topics.stream().filter(RestoreReview.Topic::replacesItself).mapToLong(RestoreReview.Topic::offsetsInNeither).sum();
  long open = topics.stream().flatMap(each -> each.partitions().stream()).mapToLong(RestoreReview.Partition::openTransactions).sum();
  int partitions = topics.stream().mapToInt(each -> each.partitions().size()).sum();
}
<div class="verdict ${!review.lost().isEmpty() ? "bad" : out > 0 || !plan.warnings().isEmpty() ? "warn" : "good"}">
  @if(!review.lost().isEmpty())
    <strong>This cannot be restored: something is lost or damaged.</strong>
  @else
    <strong>${Show.count(back, "offset")} ${back == 1 ? "comes" : "come"} back. @if(out > 0)${Show.count(out, "later offset")} ${out == 1 ? "is" : "are"} left out.@elseif(!plan.warnings().isEmpty())The newest records are not known.@elseif(replaces)Nothing is left out.@else Nothing is replaced.@endif</strong>
  @endif
  <span class="muted">
    @if(review.cut() != null)Records and settings are as at the cut of ${When.exact(review.cut())}. What was written after it is not in the restored ${topics.size() == 1 ? "topic" : "topics"}.
    @else A deleted topic comes back as it was at its deletion, any other as it is when the restore begins.@endif
  </span>
</div>
@template.recovery.findings(PlanView.Found.all(review.lost().stream()), "bad")
@if(neither > 0)
  <p class="note bad"><strong>${Show.count(neither, "offset")} ${neither == 1 ? "was" : "were"} written after the cut and ${neither == 1 ? "is" : "are"} deleted already.</strong> Neither the restored nor the replaced topic has them. A later moment may, unless they came and went between two cuts.</p>
@endif
@for(String warning : plan.warnings())<p class="note warn name">${Show.sentence(warning)}</p>@endfor
@if(!plan.groupsWithMembers().isEmpty())
  <p class="note name"><strong>The members of these groups join again: @template.recovery.names(plan.groupsWithMembers()).</strong> They go on at the offsets that their groups get.</p>
@endif
@template.recovery.retention(RetentionView.ofTopics(review.defaultsKnown(), review.retention()))
<section class="card" aria-label="Topics">
  <table>
    <thead><tr><th>Topic</th><th class="num">Partitions</th><th class="num">Size</th><th class="num">Offsets now</th><th class="num">Afterwards</th><th class="num">Come back</th><th class="num">Left out</th></tr></thead>
    <tbody>
    @for(var topic : topics)
      <tr>
        <td class="name">
          <strong>${topic.topic()}</strong>@if(!topic.topic().equals(topic.fromTopic())) <span class="muted">from ${topic.fromTopic()}</span>@endif
          @if(topic.replacesItself())<span class="badge warn">replaces the present one</span>@elseif(topic.replacesTopicId() != null)<span class="badge bad">replaces another of this name</span>@endif
        </td>
        <td class="num">${Show.count(topic.partitions().size())}</td>
        <td class="num">${Show.bytes(topic.bytes())}</td>
        <td class="num">${topic.replacesTopicId() == null ? Show.NONE : Show.count(topic.offsetsPresent())}</td>
        <td class="num">${Show.count(topic.offsets())}</td>
        <td class="num">${Show.count(topic.replacesItself() ? topic.offsetsRegained() : topic.offsets())}</td>
        <td class="num">${Show.count(topic.offsetsReplaced())}</td>
      </tr>
    @endfor
    </tbody>
  </table>
</section>
<section class="card" aria-labelledby="know">
  <header><h2 id="know">Before you restore</h2></header>
  <ul class="limits name">
    @if(replaces)
      <li>The present topic is deleted in the same step. It keeps the records that it has, and can be undeleted under another name.</li>
      <li>A transaction that is open on a replaced topic is aborted as a whole, and its producer is fenced.</li>
    @endif
    @if(replaces && review.recommendedOffsetGap() > page.request().offsetGap())
      <li><strong>New records will take offsets that clients may have read.</strong> Kafka's consumers notice that. For readers that store offsets elsewhere, set the offset gap to ${Show.count(review.recommendedOffsetGap())}.</li>
    @endif
    <li>
      @if(page.request().withGroups())Groups get the offsets that they had then, also groups that were deleted since.
      @elseif(replaces)Groups keep their present offsets, lowered to the restored end.
      @else No group gets offsets in the restored topic.@endif
      Producer state and share groups do not come back.
    </li>
    @if(open > 0)<li>${Show.count(open, "open transaction")} in these partitions ${open == 1 ? "ends" : "end"}: one that was being committed is committed, any other is aborted.</li>@endif
    <li>Nothing is copied: both topics share their objects. To erase records, erase them in each.</li>
    @for(String note : review.notes())<li>${Show.sentence(note)}</li>@endfor
  </ul>
</section>
@template.recovery.findings(PlanView.Found.all(review.findings().stream()), "warn")
<details class="card">
  <summary>${Show.count(partitions, "partition")} and the topics' own settings</summary>
  <table>
    <thead><tr><th>Topic</th><th class="num">Partition</th><th class="num">Start</th><th class="num">End</th></tr></thead>
    <tbody>
    !{int shown = Math.max(1, 500 / topics.size());}
    @for(var topic : topics)
      @for(var each : topic.partitions().subList(0, Math.min(shown, topic.partitions().size())))
        <tr><td class="name">${topic.topic()}</td><td class="num">${each.partition()}</td><td class="num">${Show.count(each.logStartOffset())}</td><td class="num">${Show.count(each.endOffset())}</td></tr>
      @endfor
      @if(topic.partitions().size() > shown)<tr><td colspan="4" class="muted">And ${Show.count(topic.partitions().size() - shown, "more partition")}. The API lists them all.</td></tr>@endif
      @if(!topic.configs().isEmpty())<tr><td colspan="4" class="name">@for(var config : topic.configs().entrySet())<code>${config.getKey()}=${config.getValue()}</code> @endfor</td></tr>@endif
    @endfor
    </tbody>
  </table>
</details>
@if(!review.groups().isEmpty())
  <details class="card">
    <summary>${Show.count(review.groups().size(), "offset")} of ${Show.count(review.groups().stream().map(RestoreReview.GroupOffset::group).distinct().count(), "group")}</summary>
    <table>
      <thead><tr><th>Group</th><th>Topic</th><th class="num">Partition</th><th class="num">Offset</th></tr></thead>
      <tbody>
      @for(var each : review.groups().subList(0, Math.min(500, review.groups().size())))
        <tr><td class="name">${each.group()}</td><td class="name">${each.topic()}</td><td class="num">${each.partition()}</td><td class="num">${Show.count(each.offset())}</td></tr>
      @endfor
      @if(review.groups().size() > 500)<tr><td colspan="4" class="muted">And ${Show.count(review.groups().size() - 500)} more. The API lists them all.</td></tr>@endif
      </tbody>
    </table>
  </details>
@endif
