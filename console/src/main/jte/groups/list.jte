@import io.varve.broker.feature.lag.*
@import io.varve.console.groups.*
@import io.varve.console.site.*
@param Frame frame
@param GroupListPage page
!{var counts = page.groups().counts(); var query = page.query();}
@template.layout(frame = frame, title = "Groups", content = @`
  <div id="summary" class="stack">
    @if(!page.groups().gaps().isEmpty())
      <div class="note warn name" role="status"><strong>Some groups may be missing.</strong> @for(String gap : page.groups().gaps())<div>${Show.sentence(gap)}</div>@endfor</div>
    @endif
    <dl class="figures">
      @template.parts.figure(label = page.filtered() ? "Groups that match" : "Groups", value = Show.count(counts.groups()))
      @template.parts.figure(label = "With members", value = Show.count(counts.active()))
      @template.parts.figure(label = "Behind", value = Show.count(counts.behind()), hint = counts.unknown() == 0 ? null : "not known of " + Show.count(counts.unknown()))
      @template.parts.figure(label = "Overtaken by retention", value = Show.count(counts.overtaken()))
    </dl>
  </div>
  <section class="card">
    <header>
      <form class="row" action="/groups" role="search">
        <input type="search" name="search" value="${query.search()}" aria-label="Search groups" placeholder="Search by name" size="32" spellcheck="false">
        <input name="topic" value="${query.topic()}" aria-label="Only groups of this topic" placeholder="Topic" size="18" spellcheck="false">
        <select name="state" aria-label="State">
          <option value="">Any state</option>
          @for(String state : GroupListPage.STATES)<option selected="${state.equalsIgnoreCase(query.state())}">${state}</option>@endfor
        </select>
        <input type="hidden" name="sort" value="${query.order().label()}">
        @if(query.reversed())<input type="hidden" name="reverse" value="true">@endif
        <button>Search</button>
      </form>
    </header>
    <div id="rows" hx-get="${frame.target()}" hx-trigger="every 10s" hx-select="#rows" hx-select-oob="#summary" hx-swap="outerHTML">
      @if(!page.groups().groups().isEmpty())
        <table class="data">
          <thead><tr>
            <th aria-sort="${page.ariaSort(GroupOrder.NAME)}"><a href="${page.sortLink(GroupOrder.NAME)}">Group</a></th>
            <th>State</th>
            <th>Type</th>
            <th>Topics</th>
            <th class="num" aria-sort="${page.ariaSort(GroupOrder.MEMBERS)}"><a href="${page.sortLink(GroupOrder.MEMBERS)}">Members</a></th>
            <th class="num" aria-sort="${page.ariaSort(GroupOrder.RECORDS)}"><a href="${page.sortLink(GroupOrder.RECORDS)}">Lag</a></th>
            <th class="num" aria-sort="${page.ariaSort(GroupOrder.TIME)}"><a href="${page.sortLink(GroupOrder.TIME)}">Lag in time</a></th>
            <th class="num" aria-sort="${page.ariaSort(GroupOrder.RETENTION)}"><a href="${page.sortLink(GroupOrder.RETENTION)}">Retention left</a></th>
          </tr></thead>
          <tbody>
            @for(GroupRow row : page.groups().groups())
              <tr>
                <td class="name"><a href="${LagShow.link("/groups/detail", row.group())}">${LagShow.name(row.group())}</a></td>
                <td><span class="${LagShow.stateClass(row.state())}">${row.state()}</span></td>
                <td class="muted name">${LagShow.type(row.type(), row.protocol())}</td>
                <td class="name">@if(row.topics().isEmpty())${Show.NONE}@else${row.topics().getFirst()}@endif@if(row.topicCount() > 1) <small>and ${Show.count(row.topicCount() - 1)} more</small>@endif</td>
                <td class="num">${LagShow.count(row.members())}</td>
                @template.groups.lag(row.lag())
              </tr>
            @endfor
          </tbody>
        </table>
        @template.parts.pager(frame, page.paging())
      @elseif(!page.groups().gaps().isEmpty())
        @template.parts.empty(title = "The groups are not known now", content = @`This page tries again every 10 seconds.`)
      @elseif(page.filtered())
        @template.parts.empty(title = "No group matches", content = @`<a href="/groups">Show all groups</a>`)
      @else
        @template.parts.empty(title = "No groups yet", content = @`A group appears when a consumer with a <code>group.id</code> joins or commits. Groups on which you lack Describe are not shown.`)
      @endif
    </div>
  </section>
`)
