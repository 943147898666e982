@import io.varve.console.site.*
@import io.varve.console.topics.*
@param Frame frame
@param TopicPage.Page page
@template.topics.frame(frame = frame, heading = page.heading(), tab = "overview", undo = page.undo(), content = @`
  @if(page.mount() != null)@template.topics.mount(page.mount())@endif
  @template.topics.figures(frame, page.heading())
  <section class="card">
    <header>
      <h2>Partitions</h2>
      <div class="legend"><span class="tier-bucket">Bucket only</span><span class="tier-both">Both</span><span class="tier-disk">Disk only</span></div>
    </header>
    @template.topics.strips(frame, page.strips())
    @template.parts.pager(frame, page.strips().paging())
  </section>
  <section class="card">
    <header>
      <h2>Groups that read it</h2>
      @if(page.groups().counts().groups() > page.groups().groups().size())
        <a href="${Show.link("/groups", "topic", page.heading().name())}">All ${Show.count(page.groups().counts().groups())}</a>
      @endif
    </header>
    @if(!page.groups().gaps().isEmpty())<div class="padded">@template.topics.unknown(page.groups().gaps())</div>@endif
    @if(!page.groups().groups().isEmpty())
      <table>
        <thead><tr><th>Group</th><th>State</th><th class="num">Members</th><th class="num">Lag in offsets</th><th class="num">Lag in time</th></tr></thead>
        <tbody>
          @for(var group : page.groups().groups())
            <tr>
              <td class="name"><a href="${Show.link("/groups/detail", "group", group.group())}">${group.group().isBlank() ? "(no name)" : group.group()}</a></td>
              <td><span class="badge">${group.state()}</span></td>
              <td class="num">${group.members() == null ? Show.NONE : Show.count(group.members())}</td>
              <td class="num">${Values.count(group.lag().records())}</td>
              <td class="num">${Values.duration(group.lag().timeMs())}</td>
            </tr>
          @endfor
        </tbody>
      </table>
    @elseif(page.groups().gaps().isEmpty())
      @template.parts.empty(title = "No group has offsets in this topic", content = @`A group appears after its first commit, if you have Describe on it.`)
    @endif
  </section>
`)
