// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.access;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.config.ConfigScope;
import io.varve.admin.config.Configs;
import io.varve.recovery.Failure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.Resource;
import org.jspecify.annotations.Nullable;

/// Lists, adds and removes ACLs. Owner: one command or one request.
public final class Acls {
    private final Cluster cluster;
    private final Admin admin;

    public Acls(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /// Who makes a change.
    ///
    /// @param host null when it is not known from which address the broker sees the user
    public record Actor(String principal, @Nullable String host) {}

    /// ACLs that are about to be added or removed.
    ///
    /// @param acls without those that an addition finds there already
    /// @param lockOut why the actor could not change ACLs afterwards; null when it could
    public record Change(List<Acl> acls, @Nullable String lockOut) {}

    /// Sorted by principal and resource.
    ///
    /// @throws CommandFailure of the kind CONFLICT when the cluster has no authorizer
    public List<Acl> list() throws CommandFailure {
        try {
            return cluster
                    .ask("cannot list ACLs", admin.describeAcls(AclBindingFilter.ANY).values())
                    .stream()
                    .map(Acl::of)
                    .sorted(Acl.ORDER)
                    .toList();
        } catch (CommandFailure e) {
            if (e.getCause() instanceof SecurityDisabledException) {
                throw new CommandFailure(
                        CommandFailure.Kind.CONFLICT,
                        new Failure(
                                "the cluster has no authorizer, so everybody may do everything and there are no ACLs",
                                "set authorizer.class.name and super.users on all brokers"));
            }
            throw Rights.explained(e, "Describe");
        }
    }

    /// Those that have a say about any of these principals and any of these resources, also by a
    /// star or a prefix.
    ///
    /// @param principals none: all
    /// @param resources none: all. A prefix asks for the ACLs whose names start so too
    public List<Acl> list(List<String> principals, List<AclRule.Target> resources)
            throws CommandFailure {
        Set<String> users = new HashSet<>(Set.of(Acl.EVERYBODY));
        for (String name : principals) {
            users.add(Acl.principalOf(name));
        }
        Predicate<Acl> about = _ -> resources.isEmpty();
        for (AclRule.Target target : resources) {
            String type = Acl.word(target.resourceType());
            String name = target.resourceName();
            about =
                    about.or(acl ->
                            acl.covers(type, name)
                                    || (target.isPrefix()
                                            && acl.resourceType().equals(type)
                                            && acl.name().startsWith(name)));
        }
        return list().stream()
                .filter(acl -> principals.isEmpty() || users.contains(acl.principal()))
                .filter(about)
                .toList();
    }

    /// @param actor null when it is not known
    public Change planAdding(AclRule rule, @Nullable Actor actor) throws CommandFailure {
        List<Acl> wanted = rule.acls();
        List<Acl> before = list();
        Set<Acl> known = Set.copyOf(before);
        List<Acl> added = wanted.stream().filter(acl -> !known.contains(acl)).toList();
        return new Change(
                added,
                lockOut(actor, before, Stream.concat(before.stream(), added.stream()).toList()));
    }

    /// @param actor null when it is not known
    /// @throws CommandFailure also when no ACL fits
    public Change planRemoving(AclRule rule, @Nullable Actor actor) throws CommandFailure {
        List<Acl> before = list();
        return removal(before, rule.select(before), actor);
    }

    /// The same for exactly these.
    public Change planRemoving(List<Acl> acls, @Nullable Actor actor) throws CommandFailure {
        List<Acl> before = list();
        return removal(before, before.stream().filter(Set.copyOf(acls)::contains).toList(), actor);
    }

    private Change removal(List<Acl> before, List<Acl> removed, @Nullable Actor actor)
            throws CommandFailure {
        if (removed.isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.NOT_FOUND,
                    new Failure(
                            "no ACL fits, and nothing was removed",
                            "the list of ACLs shows their names, prefixes and hosts"));
        }
        Set<Acl> gone = Set.copyOf(removed);
        return new Change(
                removed,
                lockOut(
                        actor,
                        before,
                        before.stream().filter(acl -> !gone.contains(acl)).toList()));
    }

    public void add(Change change) throws CommandFailure {
        if (!change.acls().isEmpty()) {
            var _ =
                    Rights.ask(
                            cluster,
                            "cannot add ACLs",
                            "Alter",
                            admin.createAcls(bindings(change)).all().thenApply(_ -> true));
        }
    }

    public void remove(Change change) throws CommandFailure {
        var _ =
                Rights.ask(
                        cluster,
                        "cannot remove ACLs",
                        "Alter",
                        admin.deleteAcls(
                                        bindings(change).stream()
                                                .map(AclBinding::toFilter)
                                                .toList())
                                .all());
    }

    private static List<AclBinding> bindings(Change change) throws CommandFailure {
        List<AclBinding> bindings = new ArrayList<>();
        for (Acl acl : change.acls()) {
            bindings.add(acl.binding());
        }
        return bindings;
    }

    private @Nullable String lockOut(@Nullable Actor actor, List<Acl> before, List<Acl> after)
            throws CommandFailure {
        if (actor == null) {
            return null;
        }
        // With no ACL on the cluster, only super users or allow.everyone.if.no.acl.found let the
        // actor get here.
        boolean openBefore = onCluster(before).isEmpty();
        boolean loses =
                !onCluster(before).equals(onCluster(after))
                        && (openBefore || mayAlter(actor, before))
                        && !mayAlter(actor, after);
        if (!loses) {
            return null;
        }
        Map<String, String> settings = authorizerSettings();
        boolean superUser =
                Arrays.stream(settings.getOrDefault("super.users", "").split(";", -1))
                        .map(String::strip)
                        .anyMatch(actor.principal()::equals);
        boolean openAfter =
                onCluster(after).isEmpty()
                        && Boolean.parseBoolean(settings.get("allow.everyone.if.no.acl.found"));
        return superUser || openAfter
                ? null
                : "this takes Alter on the cluster from "
                        + actor.principal()
                        + ", which is you: you could not change ACLs or users any more, and could not undo it";
    }

    private static List<Acl> onCluster(List<Acl> acls) {
        return acls.stream().filter(acl -> acl.covers("cluster", Resource.CLUSTER_NAME)).toList();
    }

    private static boolean mayAlter(Actor actor, List<Acl> acls) {
        Set<String> permissions =
                onCluster(acls).stream()
                        .filter(acl ->
                                acl.principal().equals(actor.principal())
                                        || acl.principal().equals(Acl.EVERYBODY))
                        .filter(acl ->
                                actor.host() == null
                                        || acl.host().equals(Acl.ANY)
                                        || acl.host().equals(actor.host()))
                        .filter(acl ->
                                acl.operation().equals("alter") || acl.operation().equals("all"))
                        .map(Acl::permission)
                        .collect(Collectors.toSet());
        return permissions.equals(Set.of("allow"));
    }

    /// Empty for a user who may not read them, and so is no super user.
    private Map<String, String> authorizerSettings() throws CommandFailure {
        try {
            Map<String, String> settings = new HashMap<>();
            Configs configs = new Configs(cluster, admin);
            for (Configs.Value each :
                    configs.get(
                            ConfigScope.CLUSTER,
                            List.of("super.users", "allow.everyone.if.no.acl.found"))) {
                settings.put(each.key(), Objects.requireNonNullElse(each.value(), ""));
            }
            return settings;
        } catch (CommandFailure e) {
            if (e.kind() == CommandFailure.Kind.DENIED) {
                return Map.of();
            }
            throw e;
        }
    }
}
