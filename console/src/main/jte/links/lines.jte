@import java.util.List
@import io.varve.console.site.*
@param String title
@param String tone
@param List<String> lines
@if(!lines.isEmpty())
  <section class="card padded stack">
    <h2>${title}</h2>
    @for(String line : lines.stream().limit(Paging.ROWS).toList())<p class="note name ${tone}">@template.brokers.commands(Show.sentence(line))</p>@endfor
    @if(lines.size() > Paging.ROWS)<p class="muted">And ${Show.count(lines.size() - Paging.ROWS)} more, which <code>varve link status -o json</code> shows.</p>@endif
  </section>
@endif
