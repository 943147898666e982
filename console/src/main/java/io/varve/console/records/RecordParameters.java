// SPDX-License-Identifier: Apache-2.0
package io.varve.console.records;

import io.varve.admin.CommandFailure;
import io.varve.admin.records.From;
import io.varve.admin.records.RecordQuery;
import io.varve.admin.records.Search;
import io.varve.console.site.Show;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The parameters that pages, JSON routes and downloads have in common, as they were sent. Empty
/// where one is absent.
public record RecordParameters(
        String topic,
        String partition,
        String from,
        String in,
        String search,
        boolean uncommitted) {
    static final List<String> MEANINGS =
            List.of(
                    "partition: only this one",
                    "from: newest (default), oldest, live, an offset or a time",
                    "search: what a record must have",
                    "in: where: text (default), key, header (NAME or NAME=VALUE) or field (as `customer.id = 42`)",
                    "uncommitted: true for the records of aborted and open transactions too");

    private static final List<String> PLACES = List.of("newest", "oldest", "live");

    /// The page's form sends `start` too, and `from` counts only when that is no place of its own.
    static RecordParameters of(Visit visit, String topic) {
        return new RecordParameters(
                topic,
                visit.parameter("partition").orElse(""),
                visit.parameter("start")
                        .filter(PLACES::contains)
                        .or(() -> visit.parameter("from"))
                        .orElse(""),
                visit.parameter("in").orElse(""),
                visit.exact("search").orElse(""),
                visit.flag("uncommitted"));
    }

    /// Checks the right first, so that no error tells of a topic that the user may not see.
    RecordQuery query(Visit visit) throws CommandFailure {
        visit.user().require(AclOperation.READ, ResourceType.TOPIC, topic);
        if (from.isEmpty() && visit.parameter("start").isPresent()) {
            throw new CommandFailure(
                    new Failure(
                            "the start is missing",
                            "give an offset, or a time such as 2026-01-31 12:00"));
        }
        return new RecordQuery(
                topic,
                partition(visit),
                From.parse(from.isEmpty() ? "newest" : from),
                search.isEmpty() ? null : Search.of(choice("in", in, Search.In.TEXT), search),
                uncommitted);
    }

    /// Null for all, or any.
    static @Nullable Integer partition(Visit visit) throws CommandFailure {
        return visit.parameter("partition").isEmpty()
                ? null
                : (int) visit.number("partition", 0, Integer.MAX_VALUE, 0);
    }

    static <T extends Enum<T>> T choice(String name, String text, T otherwise)
            throws CommandFailure {
        List<T> all = List.of(otherwise.getDeclaringClass().getEnumConstants());
        return text.isEmpty()
                ? otherwise
                : all.stream()
                        .filter(each -> each.name().equalsIgnoreCase(text))
                        .findFirst()
                        .orElseThrow(() ->
                                new CommandFailure(
                                        new Failure(
                                                "not a valid choice: " + name + "=" + text,
                                                "give one of "
                                                        + all.stream()
                                                                .map(each ->
                                                                        each.name()
                                                                                .toLowerCase(
                                                                                        Locale
                                                                                                .ROOT))
                                                                .collect(
                                                                        Collectors.joining(
                                                                                ", ")))));
    }

    /// The choice in the form: a place, or `at`.
    public String start() {
        return from.isEmpty() ? "newest" : PLACES.contains(from) ? from : "at";
    }

    String pageLink() {
        return link(Show.link("/records", "topic", topic), from);
    }

    public String downloadLink() {
        return link(RecordRoutes.path(topic) + "/download", from.equals("live") ? "" : from);
    }

    private String link(String path, String start) {
        return Show.link(
                path,
                "partition",
                partition,
                "from",
                start,
                "in",
                search.isEmpty() ? "" : in,
                "search",
                search,
                "uncommitted",
                uncommitted ? "true" : "");
    }
}
