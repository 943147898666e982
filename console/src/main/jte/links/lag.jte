@import io.varve.console.site.*
@param Long records
@param Long ms
<td class="num">${records == null ? Show.NONE : Show.count(records)}</td>
<td class="num">${ms == null ? Show.NONE : Show.duration(ms)}</td>
