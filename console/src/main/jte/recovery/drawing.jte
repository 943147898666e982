@import io.varve.console.recovery.*
@import io.varve.console.site.*
@param Frame frame
@param Drawing drawing
<form class="line" action="${Entry.choice(Tab.hasBroker(frame))}">
  <div class="lanes muted" aria-hidden="true">@for(Entry.Lane lane : Entry.Lane.values())<span>${lane.title()}</span>@endfor</div>
  <svg id="drawing" role="group" aria-label="Time line. Arrow keys move between events." width="100%" height="${Drawing.height() + 22}">
    <rect class="window" x="4%" y="0" width="92%" height="${Drawing.height()}" rx="4"></rect>
    @for(Entry.Lane lane : Entry.Lane.values())
      <line class="lane" x1="0" x2="96%" y1="${Drawing.middleOf(lane)}" y2="${Drawing.middleOf(lane)}"></line>
    @endfor
    @for(Drawing.Label label : drawing.labels())
      <line class="grid" x1="${label.x()}" x2="${label.x()}" y1="0" y2="${Drawing.height() + 4}"></line>
      <text class="axis" x="${label.x()}" y="${Drawing.height() + 17}" aria-hidden="true">${label.text()}</text>
    @endfor
    <line id="cursor" x1="96%" x2="96%" y1="0" y2="${Drawing.height()}"></line>
    @for(Drawing.Mark mark : drawing.marks())
      <a class="mark ${mark.tone()}" href="${mark.link()}" aria-label="${mark.summary()}">
        <title>${mark.summary()}</title>
        <svg x="${mark.x()}" y="${mark.y()}" overflow="visible">
          <circle class="reach" r="13"></circle>
          @if(mark.count() > 1)
            <circle r="10"></circle><text y="3.5">${mark.count() > 99 ? "99+" : String.valueOf(mark.count())}</text>
          @elseif(mark.lane() == Entry.Lane.POINTS)
            <path d="M0-8 8 0 0 8-8 0Z"></path>
          @else
            <circle r="6.5"></circle>
          @endif
        </svg>
      </a>
    @endfor
  </svg>
  <input id="slider" type="range" aria-label="Pick a moment" hidden min="${drawing.from().toEpochMilli()}" max="${drawing.until().toEpochMilli()}" step="${drawing.stepMs()}" value="${drawing.until().toEpochMilli()}">
  <div class="row pick">
    <span class="muted grow">Click an event to undo it, or pick any moment. Times are UTC.</span>
    <input id="at" name="at" aria-label="Moment" required placeholder="14:02 (UTC), or 20m ago" autocomplete="off" spellcheck="false" size="28">
    <button class="primary">Go back to this moment</button>
  </div>
</form>
