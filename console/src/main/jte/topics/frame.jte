@import io.varve.console.site.*
@import io.varve.console.topics.*
@import org.apache.kafka.common.acl.AclOperation
@import gg.jte.Content
@import io.varve.broker.feature.figures.TopicFiguresView.UndoTimes
@param Frame frame
@param Heading heading
@param String tab
@param UndoTimes undo
@param Content content
<%-- The pages of one topic. --%>
!{String noGrowth = heading.hinders(AclOperation.ALTER);}
!{String noDeletion = heading.hinders(AclOperation.DELETE);}
@template.layout(frame = frame, title = heading.name(), styles = "topics.css", lead = @`
  ${Show.count(heading.row().partitions(), "partition")}, ${Show.count(heading.row().replication(), "replica")}@if(heading.row().internal()), internal@endif
`, actions = @`
  <a class="button primary" href="${Show.link("/records", "topic", heading.name())}">Show records</a>
  <button type="button" data-open="grow" disabled="${noGrowth != null}" title="${noGrowth}">Add partitions</button>
  @if(heading.user().mayOnCluster(AclOperation.DESCRIBE) && !heading.row().internal())
    <a class="button" href="${Show.link("/recovery", "topic", heading.name())}">Go back in time</a>
  @endif
  @if(noDeletion == null)
    <a class="button risky" href="${heading.path()}/trim">Trim</a>
  @else
    <button type="button" class="risky" disabled title="${noDeletion}">Trim</button>
  @endif
  <button type="button" class="risky" data-open="delete" disabled="${noDeletion != null}" title="${noDeletion}">Delete</button>
`, content = @`
  <nav class="tabs" aria-label="Topic">
    <a href="${heading.path()}" aria-current="${tab.equals("overview") ? "page" : null}">Overview</a>
    <a href="${heading.path()}/settings" aria-current="${tab.equals("settings") ? "page" : null}">Settings</a>
  </nav>
  ${content}
  @if(noGrowth == null)
    @template.parts.dialog(frame = frame, id = "grow", title = "Add partitions to " + heading.name(), action = heading.path() + "/partitions", submit = "Add", content = @`
      <label>Partitions in all<input type="number" name="partitions" required min="${heading.row().partitions() + 1}" value="${heading.row().partitions() + 1}"><small>It has ${Show.count(heading.row().partitions())} now</small></label>
      <p class="note warn">Producers then send most keys to another partition than before, so their order is not kept across the change. Partitions cannot be taken away.</p>
    `)
  @endif
  @if(noDeletion == null)
    @template.parts.dialog(frame = frame, id = "delete", title = "Delete " + heading.name(), action = heading.path() + "/delete", submit = "Delete topic", confirm = heading.name(), content = @`
      <p>Its records go, and the offsets that groups have in it. ${TopicChanges.undelete(undo)}</p>
    `)
  @endif
`)
