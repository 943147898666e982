@import io.varve.broker.feature.lag.Lag
@import io.varve.console.groups.*
@param Lag lag
<%-- The last three cells of a row. --%>
<td class="num">${LagShow.records(lag)}</td>
<td class="num">${LagShow.time(lag)}</td>
<td class="num"><span class="${LagShow.danger(lag) == null ? null : "badge " + LagShow.danger(lag)}">${LagShow.retention(lag)}</span></td>
