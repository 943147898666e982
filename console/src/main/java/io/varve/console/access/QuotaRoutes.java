// SPDX-License-Identifier: Apache-2.0
package io.varve.console.access;

import io.varve.admin.CommandFailure;
import io.varve.admin.access.QuotaOwner;
import io.varve.admin.access.Quotas;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Quotas, as a page and as JSON. Stateless.
public final class QuotaRoutes {
    private static final String PAGE = "/access/quotas";
    private static final String USER = "user: a name, or <default>";
    private static final String CLIENT_ID = "clientId: a client id, or <default>";
    private static final String IP = "ip: an address, or <default>";

    private QuotaRoutes() {}

    public record Page(
            List<Quotas.Quota> quotas, Paging paging, String search, boolean mayChange) {}

    public record Listed(List<Quotas.Quota> quotas) {}

    /// @param values by Kafka's keys; bytes may have a unit, as `10MiB`
    public record Wanted(QuotaOwner owner, Map<String, String> values) {}

    static List<Route> routes(Site site) {
        return List.of(
                AccessSection.tab(site, PAGE, AclOperation.DESCRIBE_CONFIGS, QuotaRoutes::page),
                site.form(PAGE + "/set", QuotaRoutes::setByForm),
                site.form(
                        PAGE + "/remove",
                        visit ->
                                visit.done(
                                        PAGE,
                                        "Removed the quota of "
                                                + remove(visit).quotas().getFirst().owner().text()
                                                + ".")),
                site.get("/api/v1/quotas", visit -> new Listed(quotas(visit).list(owner(visit))))
                        .describe(
                                "Quotas: all, or those whose owner has these names",
                                Listed.class,
                                USER,
                                CLIENT_ID,
                                IP),
                site.post("/api/v1/quotas", QuotaRoutes::set)
                        .describe(
                                "Sets quotas of one owner; its others stay",
                                Listed.class,
                                "dryRun: true to change nothing")
                        .taking(Wanted.class),
                site.post("/api/v1/quotas/remove", QuotaRoutes::remove)
                        .describe(
                                "Removes quotas of one owner",
                                Listed.class,
                                USER,
                                CLIENT_ID,
                                IP,
                                "key: which quota; all without it",
                                "confirm: the owner's user, else its client id, else its address"));
    }

    /// What a quota limits, for people.
    public static String label(String key) {
        return switch (key) {
            case "producer_byte_rate" -> "Bytes produced";
            case "consumer_byte_rate" -> "Bytes consumed";
            case "request_percentage" -> "Thread time";
            case "controller_mutation_rate" -> "Partitions made or removed";
            case "connection_creation_rate" -> "New connections";
            default -> key;
        };
    }

    /// The name that confirms a removal.
    public static String name(QuotaOwner owner) {
        return Stream.of(owner.user(), owner.clientId(), owner.ip())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
    }

    private static Quotas quotas(Visit visit) throws CommandFailure, InterruptedException {
        return new Quotas(visit.cluster(), visit.cluster().admin());
    }

    private static QuotaOwner owner(Visit visit) {
        return new QuotaOwner(
                visit.exact("user").orElse(null),
                visit.exact("clientId").orElse(null),
                visit.exact("ip").orElse(null));
    }

    private static HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        Predicate<String> wanted = AccessSection.search(visit);
        List<Quotas.Quota> quotas =
                quotas(visit).list(new QuotaOwner(null, null, null)).stream()
                        .filter(quota ->
                                wanted.test(
                                        quota.owner().text()
                                                + " "
                                                + quota.key()
                                                + " "
                                                + label(quota.key())))
                        .toList();
        Paging paging = Paging.of(visit, quotas.size());
        return visit.render(
                "access/quotas",
                new Page(
                        paging.rowsOf(quotas),
                        paging,
                        visit.parameter("search").orElse(""),
                        visit.user().mayOnCluster(AclOperation.ALTER_CONFIGS)));
    }

    private static HttpAnswer setByForm(Visit visit) throws CommandFailure, InterruptedException {
        // In the form, a star stands for the default.
        Function<String, @Nullable String> typed =
                field ->
                        visit.parameter(field)
                                .map(name -> name.equals("*") ? QuotaOwner.DEFAULT : name)
                                .orElse(null);
        QuotaOwner owner =
                new QuotaOwner(typed.apply("user"), typed.apply("clientId"), typed.apply("ip"));
        Quotas.Quota set =
                quotas(visit)
                        .set(owner, Map.of(visit.required("key"), visit.required("value")), false)
                        .getFirst();
        return visit.done(
                PAGE, label(set.key()) + ": " + set.text() + " for " + owner.text() + ".");
    }

    private static Listed set(Visit visit) throws CommandFailure, InterruptedException {
        Wanted wanted = visit.body(Wanted.class);
        if (wanted.owner() == null || wanted.values() == null) {
            throw new CommandFailure(
                    new Failure(
                            "the body needs owner and values",
                            "/api/v1/openapi.json describes it"));
        }
        return new Listed(quotas(visit).set(wanted.owner(), wanted.values(), visit.flag("dryRun")));
    }

    private static Listed remove(Visit visit) throws CommandFailure, InterruptedException {
        List<Quotas.Quota> found =
                quotas(visit).find(owner(visit), visit.parameter("key").stream().toList());
        visit.requireConfirmation(name(owner(visit)));
        quotas(visit).remove(found);
        return new Listed(found);
    }
}
