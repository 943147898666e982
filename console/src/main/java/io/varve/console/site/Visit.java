// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import gg.jte.output.StringOutput;
import io.varve.admin.CommandFailure;
import io.varve.admin.inside.InnerCluster;
import io.varve.broker.http.Forms;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.HttpUser;
import io.varve.manifest.whole.Json;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One request to the console: what it asks for, the cluster as its user, and the ways to answer.
/// Owner: the request's thread.
public final class Visit implements AutoCloseable {
    private static final TemplateEngine TEMPLATES =
            TemplateEngine.createPrecompiled(ContentType.Html);

    private static final String HTML = "text/html; charset=utf-8";
    private static final String NOTICE = "varve-notice";
    private static final String NOTICE_COOKIE = "; Path=/; HttpOnly; SameSite=Strict; Max-Age=";

    /// Encoded, it still fits into a cookie.
    private static final int NOTICE_CHARS_MAX = 400;

    private final Site site;
    private final HttpQuery query;
    private @Nullable InnerCluster cluster;
    private @Nullable Map<String, List<String>> form;

    Visit(Site site, HttpQuery query) {
        this.site = site;
        this.query = query;
    }

    public HttpUser user() {
        return query.user();
    }

    public HttpQuery query() {
        return query;
    }

    /// The cluster as this request's user. It is closed when the handler returns.
    public InnerCluster cluster() throws CommandFailure, InterruptedException {
        if (cluster == null) {
            cluster = site.open(user());
        }
        return cluster;
    }

    /// What the route's `{...}` part of this index matched.
    public String variable(int index) {
        return query.variables().get(index);
    }

    /// A field of the form, else a parameter of the query, exactly as it was sent.
    public Optional<String> exact(String name) {
        return fields(name).stream()
                .reduce((_, last) -> last)
                .or(() -> Optional.ofNullable(query.parameters().get(name)));
    }

    /// As [#exact], without blanks around it; empty when nothing is left.
    public Optional<String> parameter(String name) {
        return exact(name).map(String::strip).filter(text -> !text.isEmpty());
    }

    public String required(String name) throws CommandFailure {
        return parameter(name)
                .orElseThrow(
                        () -> new CommandFailure(new Failure("no value for " + name, "give one")));
    }

    /// Whether a box is checked, or a parameter is `true`.
    public boolean flag(String name) {
        return parameter(name)
                .filter(text -> text.equalsIgnoreCase("true") || text.equals("on"))
                .isPresent();
    }

    /// A whole number. It may have commas between its thousands, as pages print it.
    public long number(String name, long min, long max, long otherwise) throws CommandFailure {
        Optional<String> text = parameter(name);
        if (text.isEmpty()) {
            return otherwise;
        }
        if (text.get().matches("-?(\\d{1,19}|\\d{1,3}(,\\d{3}){1,6})")) {
            BigInteger number = new BigInteger(text.get().replace(",", ""));
            if (number.bitLength() < Long.SIZE
                    && number.longValue() >= min
                    && number.longValue() <= max) {
                return number.longValue();
            }
        }
        throw new CommandFailure(
                new Failure(
                        "not a valid number: " + name + "=" + text.get(),
                        "give one from " + min + " to " + max));
    }

    /// All values of a field of the form.
    public List<String> fields(String name) {
        if (form == null) {
            boolean sent =
                    query.headers()
                            .getOrDefault("content-type", "")
                            .startsWith("application/x-www-form-urlencoded");
            form = sent ? Forms.parse(new String(query.body(), UTF_8)) : Map.of();
        }
        return form.getOrDefault(name, List.of());
    }

    /// The JSON body. An unknown field is refused.
    public <T> T body(Class<T> type) throws CommandFailure {
        try {
            T value = Json.STRICT.readValue(query.body(), type);
            if (value == null) {
                throw new CommandFailure(
                        new Failure("the body is null", "/api/v1/openapi.json describes it"));
            }
            return value;
        } catch (IOException e) {
            String why =
                    e instanceof JsonProcessingException json
                            ? json.getOriginalMessage()
                            : e.getMessage();
            throw new CommandFailure(
                    new Failure(
                            "the body is not what this route takes: " + why,
                            "/api/v1/openapi.json describes it"));
        }
    }

    /// For what destroys something: `confirm` must be its name.
    public void requireConfirmation(String name) throws CommandFailure {
        if (!parameter("confirm").orElse("").equals(name.strip())) {
            throw new CommandFailure(
                    new Failure(
                            "nothing was changed, because the name was not confirmed",
                            "give confirm=" + name));
        }
    }

    /// Whether htmx asks for a part of a page.
    public boolean isPart() {
        return query.headers().containsKey("hx-request");
    }

    /// Fills a template, whose parameters are `frame` and `page`.
    ///
    /// @param template its path below `src/main/jte`, without the ending
    public HttpAnswer render(String template, Object page) {
        return render(200, template, page);
    }

    /// The same with another status, as for a form that is shown again with its [Problem].
    public HttpAnswer render(int status, String template, Object page) {
        Optional<String> notice = isPart() ? Optional.empty() : notice();
        StringOutput html = new StringOutput();
        TEMPLATES.render(template + ".jte", Map.of("frame", frame(notice), "page", page), html);
        HttpAnswer answer = HttpAnswer.text(status, HTML, html.toString());
        return notice.isEmpty()
                ? answer
                : answer.with("Set-Cookie", NOTICE + "=" + NOTICE_COOKIE + 0);
    }

    private Optional<String> notice() {
        try {
            return query.cookie(NOTICE).map(Forms::decode).filter(text -> !text.isEmpty());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private Frame frame(Optional<String> notice) {
        HttpUser user = user();
        return new Frame(
                Arrays.stream(Section.values())
                        .filter(section ->
                                site.broker().isPresent() || section.needsOnlyTheBucket())
                        .toList(),
                Section.of(query.target()).orElse(null),
                site.broker()
                        .map(broker -> broker.info())
                        .map(info -> "Broker " + info.nodeId() + " · " + info.version())
                        .orElse("Bucket only, no broker"),
                user.login() == HttpUser.Login.NONE ? null : user.principal().getName(),
                user.login() == HttpUser.Login.SESSION,
                user.formToken(),
                notice.orElse(null),
                query.target(),
                site.clock().instant());
    }

    /// Ends a form: the browser loads a page, which shows the notice once.
    public HttpAnswer done(String target, String notice) {
        String shown =
                notice.length() > NOTICE_CHARS_MAX
                        ? notice.substring(0, NOTICE_CHARS_MAX) + "…"
                        : notice;
        return (isPart()
                        ? HttpAnswer.text(200, HTML, "").with("HX-Redirect", target)
                        : HttpAnswer.seeOther(target))
                .with("Set-Cookie", NOTICE + "=" + Forms.encode(shown) + NOTICE_COOKIE + 30);
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
