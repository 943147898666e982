// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.access;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// One ACL, in the words of commands and pages.
///
/// @param principal such as `User:alice`; `User:*` is everybody
/// @param host a client's IP address; `*` is any
/// @param permission `allow` or `deny`
/// @param operation such as `read` or `describe-configs`
/// @param resourceType such as `topic` or `transactional-id`
/// @param name of the resource; `*` is all of its type
/// @param prefixed for all resources whose names start so
public record Acl(
        String principal,
        String host,
        String permission,
        String operation,
        String resourceType,
        String name,
        boolean prefixed) {
    /// Any host, user or resource.
    public static final String ANY = "*";

    static final String EVERYBODY = "User:*";

    static final Comparator<Acl> ORDER =
            Comparator.comparing(Acl::principal)
                    .thenComparing(Acl::resourceType)
                    .thenComparing(Acl::name)
                    .thenComparing(Acl::prefixed)
                    .thenComparing(Acl::permission)
                    .thenComparing(Acl::host)
                    .thenComparing(Acl::operation);

    static Acl of(AclBinding acl) {
        return new Acl(
                acl.entry().principal(),
                acl.entry().host(),
                word(acl.entry().permissionType()),
                word(acl.entry().operation()),
                word(acl.pattern().resourceType()),
                acl.pattern().name(),
                acl.pattern().patternType() == PatternType.PREFIXED);
    }

    AclBinding binding() throws CommandFailure {
        return new AclBinding(
                new ResourcePattern(
                        constant(ResourceType.class, "resource type", resourceType),
                        name,
                        prefixed ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        principal,
                        host,
                        constant(AclOperation.class, "operation", operation),
                        constant(AclPermissionType.class, "permission", permission)));
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Takes `DescribeConfigs`, `DESCRIBE_CONFIGS` and `describe-configs`.
    static <E extends Enum<E>> E constant(Class<E> type, String kind, String text)
            throws CommandFailure {
        List<E> known =
                EnumSet.allOf(type).stream()
                        .filter(each -> !Set.of("UNKNOWN", "ANY").contains(each.name()))
                        .toList();
        String letters = text.strip().replaceAll("[-_]", "");
        for (E each : known) {
            if (each.name().replace("_", "").equalsIgnoreCase(letters)) {
                return each;
            }
        }
        throw new CommandFailure(
                new Failure(
                        "no such " + kind + ": " + text,
                        "use one of "
                                + known.stream().map(Acl::word).collect(Collectors.joining(", "))));
    }

    /// `User:alice` for `alice`. A name that has its type stays.
    public static String principalOf(String name) throws CommandFailure {
        String principal =
                name.regionMatches(true, 0, "User:", 0, 5)
                        ? "User:" + name.substring(5)
                        : name.matches("[A-Z]\\w*:.*") ? name : "User:" + name;
        if (principal.equals("User:")) {
            throw new CommandFailure(
                    new Failure("the user's name is empty", "give one, or * for everybody"));
        }
        return principal;
    }

    /// Whether it has a say about the resource of this name.
    boolean covers(String type, String resource) {
        return resourceType.equals(type)
                && (prefixed
                        ? resource.startsWith(name)
                        : name.equals(resource) || name.equals(ANY));
    }

    /// As `topic orders`, `topics that start with orders-` or `all topics`.
    public String resourceText() {
        if (resourceType.equals("cluster")) {
            return "the cluster";
        }
        String type = resourceType.replace('-', ' ');
        return prefixed
                ? type + "s that start with " + name
                : name.equals(ANY) ? "all " + type + "s" : type + " " + name;
    }

    public String text() {
        return permission
                + " "
                + principal
                + " "
                + operation
                + " on "
                + resourceText()
                + (host.equals(ANY) ? "" : " from " + host);
    }
}
