// SPDX-License-Identifier: Apache-2.0
package io.varve.console.access;

import io.varve.admin.CommandFailure;
import io.varve.admin.access.Acl;
import io.varve.admin.access.AclRule;
import io.varve.admin.access.Acls;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// ACLs, as a page and as JSON. Immutable.
public record AclRoutes(BrokerConfig.Authorization authorization) {
    private static final String PAGE = "/access/acls";
    private static final String DRY_RUN = "dryRun: true to change nothing";
    private static final String LOCK_OUT = "lockOut: true to take one's own right to change ACLs";

    /// ACLs that differ only in their operation.
    public record Row(Acl first, List<String> operations) {}

    /// @param principal empty when the ACLs of all are shown
    public record Page(
            List<Row> rows,
            Paging paging,
            String search,
            String principal,
            boolean authorizer,
            boolean mayChange) {}

    public record Listed(List<Acl> acls) {}

    /// @param lockOut why the user could not change ACLs afterwards; null when it could
    public record Changed(List<Acl> acls, @Nullable String lockOut, boolean done) {}

    List<Route> routes(Site site) {
        return List.of(
                AccessSection.tab(site, PAGE, AclOperation.DESCRIBE, this::page),
                site.form(PAGE + "/preset", visit -> addByForm(visit, preset(visit))),
                site.form(
                        PAGE + "/add",
                        visit ->
                                addByForm(
                                        visit,
                                        rule(
                                                visit,
                                                target(
                                                        visit.required("type"),
                                                        visit.parameter("name").orElse(""))))),
                site.form(PAGE + "/remove", AclRoutes::removeByForm),
                site.get("/api/v1/acls", AclRoutes::list)
                        .describe(
                                "ACLs: all, or those that have a say about a user or a resource",
                                Listed.class,
                                "principal: a user",
                                "type: of the resource, such as topic",
                                "name: of the resource"),
                site.post("/api/v1/acls", AclRoutes::add)
                        .describe(
                                "Adds ACLs; answers with those that are new",
                                Changed.class,
                                DRY_RUN,
                                LOCK_OUT)
                        .taking(AclRule.class),
                site.post("/api/v1/acls/remove", AclRoutes::remove)
                        .describe(
                                "Removes the ACLs that the same body adds; without operations and presets, all of these users on these resources",
                                Changed.class,
                                "confirm: the principals of the ACLs, sorted, with commas between them",
                                DRY_RUN,
                                LOCK_OUT)
                        .taking(AclRule.class));
    }

    private static Acls acls(Visit visit) throws CommandFailure, InterruptedException {
        return new Acls(visit.cluster(), visit.cluster().admin());
    }

    private HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        Optional<String> principal = visit.parameter("principal");
        Predicate<String> wanted = AccessSection.search(visit);
        Map<Acl, List<String>> operations = new LinkedHashMap<>();
        for (Acl acl :
                authorization.enabled()
                        ? acls(visit).list(principal.stream().toList(), List.of())
                        : List.<Acl>of()) {
            operations
                    .computeIfAbsent(
                            new Acl(
                                    acl.principal(),
                                    acl.host(),
                                    acl.permission(),
                                    "",
                                    acl.resourceType(),
                                    acl.name(),
                                    acl.prefixed()),
                            _ -> new ArrayList<>())
                    .add(acl.operation());
        }
        List<Row> rows =
                operations.entrySet().stream()
                        .filter(row ->
                                wanted.test(
                                        row.getKey().text()
                                                + " "
                                                + String.join(" ", row.getValue())))
                        .map(row -> new Row(row.getKey(), row.getValue()))
                        .toList();
        Paging paging = Paging.of(visit, rows.size());
        return visit.render(
                "access/acls",
                new Page(
                        paging.rowsOf(rows),
                        paging,
                        visit.parameter("search").orElse(""),
                        principal.orElse(""),
                        authorization.enabled(),
                        visit.user().mayOnCluster(AclOperation.ALTER)));
    }

    private static AclRule preset(Visit visit) throws CommandFailure {
        List<AclRule.Target> targets =
                Stream.of("topic", "group", "transactional-id")
                        .flatMap(type ->
                                visit.parameter(type).map(name -> target(type, name)).stream())
                        .toList();
        if (visit.fields("preset").isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "the client would be allowed nothing",
                            "choose producing, consuming, or both"));
        }
        return new AclRule(
                "allow",
                List.of(visit.required("principal")),
                null,
                null,
                visit.fields("preset"),
                targets);
    }

    /// In a form, a star at the end makes a prefix.
    private static AclRule.Target target(String type, String name) {
        boolean prefixed = name.length() > 1 && name.endsWith("*");
        return new AclRule.Target(
                type, prefixed ? name.substring(0, name.length() - 1) : name, prefixed);
    }

    private static AclRule rule(Visit visit, AclRule.Target target) throws CommandFailure {
        return new AclRule(
                visit.required("permission"),
                List.of(visit.required("principal")),
                visit.parameter("host").stream().toList(),
                visit.fields("operation"),
                null,
                List.of(target));
    }

    private static HttpAnswer addByForm(Visit visit, AclRule rule)
            throws CommandFailure, InterruptedException {
        Acls.Change change = acls(visit).planAdding(rule, AccessSection.actor(visit));
        Optional<HttpAnswer> warning = AccessSection.warning(visit, change.lockOut());
        if (warning.isPresent()) {
            return warning.get();
        }
        acls(visit).add(change);
        return visit.done(
                PAGE,
                change.acls().isEmpty()
                        ? "Nothing added: these ACLs exist."
                        : "Added "
                                + Show.count(change.acls().size(), "ACL")
                                + " for "
                                + change.acls().getFirst().principal()
                                + ".");
    }

    /// The row names its ACLs exactly, however odd they are.
    private static HttpAnswer removeByForm(Visit visit)
            throws CommandFailure, InterruptedException {
        List<Acl> row = new ArrayList<>();
        for (String operation : visit.fields("operation")) {
            row.add(
                    new Acl(
                            visit.exact("principal").orElse(""),
                            visit.exact("host").orElse(""),
                            visit.required("permission"),
                            operation,
                            visit.required("type"),
                            visit.exact("name").orElse(""),
                            visit.flag("prefixed")));
        }
        visit.requireConfirmation(visit.required("principal"));
        Acls.Change change = acls(visit).planRemoving(row, AccessSection.actor(visit));
        Optional<HttpAnswer> warning = AccessSection.warning(visit, change.lockOut());
        if (warning.isPresent()) {
            return warning.get();
        }
        acls(visit).remove(change);
        return visit.done(
                PAGE,
                "Removed "
                        + Show.count(change.acls().size(), "ACL")
                        + " of "
                        + visit.required("principal")
                        + ".");
    }

    private static Listed list(Visit visit) throws CommandFailure, InterruptedException {
        boolean ofResource =
                visit.parameter("type").isPresent() || visit.parameter("name").isPresent();
        return new Listed(
                acls(visit)
                        .list(
                                visit.parameter("principal").stream().toList(),
                                ofResource
                                        ? List.of(
                                                new AclRule.Target(
                                                        visit.required("type"),
                                                        visit.exact("name").orElse(null),
                                                        visit.exact("name").isEmpty()))
                                        : List.of()));
    }

    private static Changed add(Visit visit) throws CommandFailure, InterruptedException {
        Acls.Change change =
                acls(visit).planAdding(visit.body(AclRule.class), AccessSection.actor(visit));
        boolean real = !visit.flag("dryRun");
        if (real) {
            AccessSection.requireIntent(visit, change.lockOut());
            acls(visit).add(change);
        }
        return new Changed(change.acls(), change.lockOut(), real);
    }

    private static Changed remove(Visit visit) throws CommandFailure, InterruptedException {
        Acls.Change change =
                acls(visit).planRemoving(visit.body(AclRule.class), AccessSection.actor(visit));
        boolean real = !visit.flag("dryRun");
        if (real) {
            visit.requireConfirmation(
                    change.acls().stream()
                            .map(Acl::principal)
                            .distinct()
                            .collect(Collectors.joining(",")));
            AccessSection.requireIntent(visit, change.lockOut());
            acls(visit).remove(change);
        }
        return new Changed(change.acls(), change.lockOut(), real);
    }
}
