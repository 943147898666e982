// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.access;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.security.authorizer.AclEntry;
import org.jspecify.annotations.Nullable;

/// ACLs as a person asks for them: each principal gets each operation on each resource, from each
/// host.
///
/// @param permission `allow` or `deny`; a removal without it takes both
/// @param principals `alice` or `User:alice`
/// @param hosts IP addresses; any host without them
/// @param presets `producer`, `consumer`: the operations that such a client needs
public record AclRule(
        String permission,
        List<String> principals,
        @Nullable List<String> hosts,
        @Nullable List<String> operations,
        @Nullable List<String> presets,
        List<Target> resources) {
    /// Far below what the controller takes in one request.
    private static final int ACLS_MAX = 1_000;

    /// A resource, or all that start with a name.
    ///
    /// @param name not needed for the cluster
    public record Target(String type, @Nullable String name, @Nullable Boolean prefixed) {
        boolean isPrefix() {
            return Objects.requireNonNullElse(prefixed, false);
        }

        ResourceType resourceType() throws CommandFailure {
            return Acl.constant(
                    ResourceType.class, "resource type", Objects.requireNonNullElse(type, ""));
        }

        String resourceName() throws CommandFailure {
            return resourceType() == ResourceType.CLUSTER
                    ? Resource.CLUSTER_NAME
                    : Objects.requireNonNullElse(name, "");
        }
    }

    private enum Preset {
        PRODUCER,
        CONSUMER
    }

    /// JSON may leave out any list.
    static <T> List<T> given(@Nullable List<T> list) throws CommandFailure {
        if (list != null && list.stream().anyMatch(Objects::isNull)) {
            throw new CommandFailure(new Failure("a list has null in it", "leave that entry out"));
        }
        return list == null ? List.of() : list;
    }

    /// The ACLs to make. Refuses those that would never apply.
    public List<Acl> acls() throws CommandFailure {
        List<Acl> acls = expanded();
        for (Acl acl : acls) {
            requireEffect(acl);
        }
        for (Preset preset : chosenPresets()) {
            requireResource(preset, "topic", acls);
            if (preset == Preset.CONSUMER && acls.getFirst().permission().equals("allow")) {
                requireResource(preset, "group", acls);
            }
        }
        return acls;
    }

    /// Of these ACLs, the ones to remove. With operations or presets, those that [#acls] makes;
    /// otherwise all that fit what is given.
    ///
    /// @return sorted as given
    public List<Acl> select(List<Acl> existing) throws CommandFailure {
        if (!given(operations).isEmpty() || !given(presets).isEmpty()) {
            return existing.stream().filter(Set.copyOf(expanded())::contains).toList();
        }
        if (given(principals).isEmpty() && given(resources).isEmpty()) {
            throw new CommandFailure(
                    new Failure("nothing says which ACLs", "name a user, a resource, or both"));
        }
        boolean either = permission == null || permission.isEmpty();
        List<String> users = principalNames();
        List<String> addresses = addresses();
        List<Target> targets = new ArrayList<>();
        for (Target target : given(resources)) {
            targets.add(
                    new Target(
                            Acl.word(target.resourceType()),
                            target.resourceName(),
                            target.isPrefix()));
        }
        return existing.stream()
                .filter(acl -> either || acl.permission().equalsIgnoreCase(permission))
                .filter(acl -> users.isEmpty() || users.contains(acl.principal()))
                .filter(acl ->
                        addresses.isEmpty()
                                || addresses.contains(acl.host())
                                || Objects.requireNonNull(hosts).contains(acl.host()))
                .filter(acl ->
                        targets.isEmpty()
                                || targets.contains(
                                        new Target(acl.resourceType(), acl.name(), acl.prefixed())))
                .toList();
    }

    private List<Acl> expanded() throws CommandFailure {
        String allowOrDeny =
                Acl.word(
                        Acl.constant(
                                AclPermissionType.class,
                                "permission",
                                Objects.requireNonNullElse(permission, "")));
        if (given(principals).isEmpty()) {
            throw new CommandFailure(
                    new Failure("no user is named", "say who is allowed or denied"));
        }
        if (given(resources).isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "no resource is named",
                            "give a topic, a group, a transactional id, or the cluster"));
        }
        List<String> addresses = addresses().isEmpty() ? List.of(Acl.ANY) : addresses();
        SortedSet<Acl> acls = new TreeSet<>(Acl.ORDER);
        for (Target target : resources) {
            for (AclOperation operation :
                    operationsOn(target.resourceType(), allowOrDeny.equals("deny"))) {
                for (String principal : principalNames()) {
                    for (String host : addresses) {
                        acls.add(
                                new Acl(
                                        principal,
                                        host,
                                        allowOrDeny,
                                        Acl.word(operation),
                                        Acl.word(target.resourceType()),
                                        target.resourceName(),
                                        target.isPrefix()));
                        if (acls.size() > ACLS_MAX) {
                            throw new CommandFailure(
                                    new Failure(
                                            "more than " + ACLS_MAX + " ACLs at once",
                                            "use prefixes, or go in steps"));
                        }
                    }
                }
            }
        }
        return List.copyOf(acls);
    }

    private List<String> principalNames() throws CommandFailure {
        List<String> names = new ArrayList<>();
        for (String name : given(principals)) {
            names.add(Acl.principalOf(name));
        }
        return names;
    }

    /// The authorizer compares addresses as text, so each gets the form that Java gives a client's.
    private List<String> addresses() throws CommandFailure {
        return given(hosts).stream().map(host -> address(host).orElse(host)).toList();
    }

    static Optional<String> address(String host) {
        try {
            return host.matches("\\d+(\\.\\d+){3}|.*:.*")
                    ? Optional.of(InetAddress.ofLiteral(host).getHostAddress())
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private Set<Preset> chosenPresets() throws CommandFailure {
        Set<Preset> chosen = EnumSet.noneOf(Preset.class);
        for (String preset : given(presets)) {
            chosen.add(Acl.constant(Preset.class, "preset", preset));
        }
        return chosen;
    }

    /// Presets allow what Kafka's do. They deny only writing or reading, so that a denied producer
    /// can still consume.
    private Set<AclOperation> operationsOn(ResourceType type, boolean deny) throws CommandFailure {
        Set<AclOperation> wanted = EnumSet.noneOf(AclOperation.class);
        Set<Preset> chosen = chosenPresets();
        if (chosen.contains(Preset.PRODUCER)
                && (type == ResourceType.TOPIC || type == ResourceType.TRANSACTIONAL_ID)) {
            wanted.add(AclOperation.WRITE);
            if (!deny) {
                wanted.addAll(
                        type == ResourceType.TOPIC
                                ? Set.of(AclOperation.DESCRIBE, AclOperation.CREATE)
                                : Set.of(AclOperation.DESCRIBE));
            }
        }
        if (chosen.contains(Preset.CONSUMER)
                && (type == ResourceType.TOPIC || type == ResourceType.GROUP)) {
            wanted.add(AclOperation.READ);
            if (!deny && type == ResourceType.TOPIC) {
                wanted.add(AclOperation.DESCRIBE);
            }
        }
        for (String operation : given(operations)) {
            wanted.add(Acl.constant(AclOperation.class, "operation", operation));
        }
        if (wanted.isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "no operation on the " + Acl.word(type),
                            "name one, or choose a preset that uses it"));
        }
        return wanted;
    }

    private static void requireResource(Preset preset, String type, List<Acl> acls)
            throws CommandFailure {
        if (acls.stream().noneMatch(acl -> acl.resourceType().equals(type))) {
            throw new CommandFailure(
                    new Failure(
                            "a " + Acl.word(preset) + " needs a " + type,
                            "name one, or * for all"));
        }
    }

    /// The operations that mean something for a type of resource, in Kafka's order.
    private static List<String> operationsOf(ResourceType type) {
        return Stream.concat(
                        Stream.of(AclOperation.ALL),
                        AclEntry.supportedOperations(type).stream().sorted())
                .map(Acl::word)
                .toList();
    }

    private static void requireEffect(Acl acl) throws CommandFailure {
        ResourceType type = acl.binding().pattern().resourceType();
        if (!operationsOf(type).contains(acl.operation())) {
            throw new CommandFailure(
                    new Failure(
                            acl.operation() + " is no operation on a " + acl.resourceType(),
                            "use one of " + String.join(", ", operationsOf(type))));
        }
        if (!acl.host().equals(Acl.ANY) && address(acl.host()).isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "not an IP address: " + acl.host(),
                            "an ACL takes single addresses, no names or ranges"));
        }
        if (acl.name().isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "the name of the " + acl.resourceType() + " is empty",
                            "give one, or * for all"));
        }
        if (acl.name().endsWith("*") && (acl.prefixed() || acl.name().length() > 1)) {
            throw new CommandFailure(
                    new Failure(
                            "a star stands for all names only when it is alone: " + acl.name(),
                            "give the start of the names as a prefix, without the star"));
        }
        if (type == ResourceType.TOPIC && !acl.name().matches("\\*|[\\w.-]{1,249}")) {
            throw new CommandFailure(
                    new Failure(
                            "no topic can have this name: " + acl.name(),
                            "names have only letters, digits, dots, dashes and underscores"));
        }
    }
}
