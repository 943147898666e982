@import io.varve.broker.feature.link.LinkStatus.State
@param State state
<span class="badge ${state == State.stopped ? "bad" : state == State.paused || state == State.promoting ? "warn" : "good"}">${state.name()}</span>
