// SPDX-License-Identifier: Apache-2.0
package io.varve.console.access;

import io.varve.admin.CommandFailure;
import io.varve.admin.access.Accounts;
import io.varve.admin.access.Acl;
import io.varve.admin.access.Acls;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Users, as a page and as JSON. Immutable.
public record UserRoutes(BrokerConfig.Authorization authorization) {
    private static final String PAGE = "/access";

    /// @param superUsers empty for who may not read the brokers' settings
    /// @param aclCounts by principal
    public record Page(
            List<Accounts.Account> users,
            Paging paging,
            String search,
            boolean authorizer,
            Set<String> superUsers,
            Map<String, Long> aclCounts,
            boolean mayChange) {}

    public record Listed(List<Accounts.Account> users) {}

    public record Login(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    List<Route> routes(Site site) {
        return List.of(
                AccessSection.tab(site, PAGE, AclOperation.DESCRIBE, this::page),
                site.form(
                        PAGE + "/users/create",
                        visit ->
                                visit.done(
                                        PAGE,
                                        "Created "
                                                + create(
                                                                visit,
                                                                visit.required("user"),
                                                                () -> typedPassword(visit))
                                                        .user()
                                                + ".")),
                site.form(
                        PAGE + "/users/password",
                        visit ->
                                visit.done(
                                        PAGE,
                                        accounts(visit)
                                                        .setPassword(
                                                                name(visit),
                                                                () -> typedPassword(visit))
                                                        .user()
                                                + " has a new password.")),
                site.form(PAGE + "/users/delete", this::deleteByForm),
                site.get("/api/v1/users", visit -> new Listed(accounts(visit).list()))
                        .describe("The users who log in with a password", Listed.class),
                site.post(
                                "/api/v1/users",
                                visit -> {
                                    Login login = login(visit);
                                    return create(visit, login.user(), login::password);
                                })
                        .describe("Creates a user", Accounts.Account.class)
                        .taking(Login.class),
                site.post(
                                "/api/v1/users/password",
                                visit -> {
                                    Login login = login(visit);
                                    return accounts(visit)
                                            .setPassword(login.user(), login::password);
                                })
                        .describe("Gives a user a new password", Accounts.Account.class)
                        .taking(Login.class),
                site.post(
                                "/api/v1/users/delete",
                                visit -> {
                                    Accounts.Account account = confirmed(visit);
                                    AccessSection.requireIntent(visit, lockOut(visit));
                                    accounts(visit).delete(account);
                                    return account;
                                })
                        .describe(
                                "Deletes a user; its ACLs and quotas stay",
                                Accounts.Account.class,
                                "user: its name",
                                "confirm: the name again",
                                "lockOut: true to delete oneself"));
    }

    private static Accounts accounts(Visit visit) throws CommandFailure, InterruptedException {
        return new Accounts(visit.cluster(), visit.cluster().admin());
    }

    private HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        Predicate<String> wanted = AccessSection.search(visit);
        List<Accounts.Account> users =
                accounts(visit).list().stream()
                        .filter(account -> wanted.test(account.user()))
                        .toList();
        Paging paging = Paging.of(visit, users.size());
        List<Acl> acls =
                authorization.enabled()
                        ? new Acls(visit.cluster(), visit.cluster().admin()).list()
                        : List.of();
        String superUsers =
                visit.user().mayOnCluster(AclOperation.DESCRIBE_CONFIGS)
                        ? authorization.settings().getOrDefault("super.users", "")
                        : "";
        return visit.render(
                "access/users",
                new Page(
                        paging.rowsOf(users),
                        paging,
                        visit.parameter("search").orElse(""),
                        authorization.enabled(),
                        Arrays.stream(superUsers.split(";", -1))
                                .map(String::strip)
                                .collect(Collectors.toSet()),
                        acls.stream()
                                .collect(
                                        Collectors.groupingBy(
                                                Acl::principal, Collectors.counting())),
                        visit.user().mayOnCluster(AclOperation.ALTER)));
    }

    private static Accounts.Account create(Visit visit, String name, Accounts.Password password)
            throws CommandFailure, InterruptedException {
        return accounts(visit)
                .create(name, "choose another name, or give that user a new password", password);
    }

    private HttpAnswer deleteByForm(Visit visit) throws CommandFailure, InterruptedException {
        Accounts.Account account = confirmed(visit);
        Optional<HttpAnswer> warning = AccessSection.warning(visit, lockOut(visit));
        if (warning.isPresent()) {
            return warning.get();
        }
        accounts(visit).delete(account);
        return visit.done(PAGE, "Deleted " + account.user() + ".");
    }

    private static Accounts.Account confirmed(Visit visit)
            throws CommandFailure, InterruptedException {
        visit.requireConfirmation(name(visit));
        return accounts(visit).find(List.of(name(visit))).getFirst();
    }

    private static @Nullable String lockOut(Visit visit) throws CommandFailure {
        return Accounts.lockOut(List.of(name(visit)), AccessSection.actor(visit));
    }

    private static String name(Visit visit) throws CommandFailure {
        return visit.exact("user")
                .orElseThrow(
                        () -> new CommandFailure(new Failure("no value for user", "give one")));
    }

    /// Only from the body: an address is written into logs.
    private static String typedPassword(Visit visit) throws CommandFailure {
        List<String> typed = visit.fields("password");
        if (typed.size() != 1 || !typed.equals(visit.fields("again"))) {
            throw new CommandFailure(new Failure("the two passwords differ", "type both again"));
        }
        return typed.getFirst();
    }

    /// The parser's own message would quote the body.
    private static Login login(Visit visit) throws CommandFailure {
        var malformed =
                new CommandFailure(
                        new Failure(
                                "the body is not what this route takes",
                                "send {\"user\": \"NAME\", \"password\": \"PASSWORD\"}"));
        Login login;
        try {
            login = visit.body(Login.class);
        } catch (CommandFailure _) {
            throw malformed;
        }
        if (login.user() == null || login.password() == null) {
            throw malformed;
        }
        return login;
    }
}
