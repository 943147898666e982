@import io.varve.broker.feature.lag.*
@import io.varve.console.groups.*
@import io.varve.console.site.*
@param Frame frame
@param GroupPage page
!{var name = page.view().group(); var membership = page.view().membership(); var detail = page.view().detail();}
@template.layout(frame = frame, title = LagShow.name(name), actions = @`
  <a class="button" href="${LagShow.link("/groups/seek", name)}">Seek</a>
  <button type="button" class="risky" data-open="delete">Delete</button>
`, content = @`
  <div id="live" class="stack" hx-get="${frame.target()}" hx-trigger="every 10s" hx-select="#live" hx-swap="outerHTML">
    !{Lag lag = detail == null ? Lag.UNKNOWN : detail.group().lag();}
    @if(detail == null)
      <p class="note warn name" role="status"><strong>The lag is not known.</strong> The group's coordinator has just moved, or runs an older version. <code>varve group describe</code> shows it in records.</p>
    @elseif(lag.missedRecords() > 0)
      <p class="note bad" role="status"><strong>${Show.count(lag.missedRecords(), "record")} deleted before this group read them.</strong> Its members go on as their <code>auto.offset.reset</code> says. Within the restore window, <a href="/recovery">recovery</a> can bring the records back.</p>
    @elseif(LagShow.danger(lag) != null)
      <p class="note ${LagShow.danger(lag)}" role="status"><strong>Retention may delete unread records ${lag.retentionLeftMs() == 0 ? "now" : "in " + Show.duration(lag.retentionLeftMs())}.</strong> Let the group catch up, or raise the topic's retention.</p>
    @endif
    <dl class="figures">
      @template.parts.figure(label = "State", value = page.state(), hint = LagShow.type(membership.type(), membership.protocol()) + (membership.coordinator() == null ? "" : " · on broker " + membership.coordinator()))
      @template.parts.figure(label = "Members", value = membership.members() != null ? Show.count(membership.members().size()) : LagShow.count(detail == null ? null : detail.group().members()), hint = membership.assignor().isEmpty() ? null : "assignor: " + membership.assignor())
      @template.parts.figure(label = "Lag", value = LagShow.records(lag), hint = detail == null ? null : "records in " + Show.count(lag.partitions(), "partition"))
      @template.parts.figure(label = "Lag in time", value = LagShow.time(lag), hint = "age of the oldest unread record")
      @template.parts.figure(label = "Retention left", value = LagShow.retention(lag), hint = "if the group reads no more")
    </dl>
    @if(detail != null && lag.partitions() > 0)
      <div class="columns">
        @for(Chart chart : page.charts(detail, frame.now()))<div class="card">@template.parts.chart(chart)</div>@endfor
      </div>
    @endif
    @if(detail != null)
      <section class="card">
        <header><h2>Partitions</h2></header>
        @if(detail.partitions().isEmpty())
          @template.parts.empty(title = lag.retentionKnown() ? "No offsets" : "The offsets are not known now", content = @`A partition appears when the group commits an offset in it, and you may describe its topic.`)
        @else
          <table>
            <thead><tr>
              <th aria-sort="${page.ariaSort(GroupOrder.NAME)}"><a href="${page.sortLink(GroupOrder.NAME)}">Topic</a></th>
              <th class="num">Partition</th>
              <th>Read by</th>
              <th class="num">Committed</th>
              <th class="num">End</th>
              <th class="num" aria-sort="${page.ariaSort(GroupOrder.RECORDS)}"><a href="${page.sortLink(GroupOrder.RECORDS)}">Lag</a></th>
              <th class="num" aria-sort="${page.ariaSort(GroupOrder.TIME)}"><a href="${page.sortLink(GroupOrder.TIME)}">Lag in time</a></th>
              <th class="num" aria-sort="${page.ariaSort(GroupOrder.RETENTION)}"><a href="${page.sortLink(GroupOrder.RETENTION)}">Retention left</a></th>
            </tr></thead>
            <tbody>
              @for(PartitionLag row : detail.partitions())
                <tr>
                  <td class="name"><a href="/topics/${row.topic()}">${row.topic()}</a></td>
                  <td class="num">${row.partition()}</td>
                  <td class="muted name">${page.reader(row)}</td>
                  <td class="num"><a href="${Show.link("/records", "topic", row.topic(), "partition", row.partition(), "from", row.committedOffset())}" title="Show the records from here">${LagShow.count(row.committedOffset())}</a></td>
                  <td class="num">${LagShow.count(row.endOffset())}</td>
                  @template.groups.lag(row.lag())
                </tr>
              @endfor
            </tbody>
          </table>
          @template.parts.pager(frame, page.paging())
        @endif
      </section>
    @endif
    @template.groups.members(page)
  </div>
  @template.parts.dialog(frame = frame, id = "delete", title = "Delete " + name, action = "/groups/delete", submit = "Delete group", confirm = name, content = @`
    <input type="hidden" name="group" value="${name}">
    <p>The group's offsets are deleted with it. Stop its members first.@if(!membership.type().equals("Share")) Within the restore window, <code>varve group seek --as-of</code> brings the offsets back.@endif</p>
  `)
`)
