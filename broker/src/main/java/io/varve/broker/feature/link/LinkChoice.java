// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.manifest.metadata.LinkRow;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;

/// Which topics, groups and ACLs of the source a link follows. Immutable.
final class LinkChoice {
    private final List<Pattern> topics;
    private final List<Pattern> groups;

    /// @throws java.util.regex.PatternSyntaxException a pattern is no regular expression
    LinkChoice(LinkRow.Options options) {
        topics = compile(options.topics());
        groups = compile(options.groups());
    }

    /// `a,b` also means each of its parts, unless the comma may belong to a regular expression.
    private static List<Pattern> compile(List<String> patterns) {
        return patterns.stream()
                .flatMap(text ->
                        text.matches("[^(\\[{\\\\]*,[^(\\[{\\\\]*")
                                ? Stream.concat(
                                        Stream.of(text),
                                        Stream.of(text.split(",", -1))
                                                .map(String::strip)
                                                .filter(part -> part.matches("[^*+?].*")))
                                : Stream.of(text))
                .map(Pattern::compile)
                .toList();
    }

    /// Whether only its underscores keep a topic from following.
    boolean leavesOut(String name) {
        return !Topic.isInternal(name) && matches(topics, name) && !hasTopic(name);
    }

    /// A name with two underscores in front belongs to the source's brokers, unless a pattern
    /// begins so too.
    boolean hasTopic(String name) {
        if (name.startsWith("__")) {
            return !Topic.isInternal(name)
                    && topics.stream()
                            .anyMatch(each ->
                                    each.pattern().startsWith("__")
                                            && each.matcher(name).matches());
        }
        return matches(topics, name);
    }

    boolean hasGroup(String name) {
        return matches(groups, name);
    }

    private static boolean matches(List<Pattern> patterns, String name) {
        return patterns.isEmpty()
                || patterns.stream().anyMatch(each -> each.matcher(name).matches());
    }

    /// The source's administrators get no rights on this cluster. Prefixes and wildcards follow
    /// whatever they match.
    boolean hasAcl(AclBinding acl) {
        String name = acl.pattern().name();
        boolean many =
                acl.pattern().patternType() == PatternType.PREFIXED
                        || name.equals(ResourcePattern.WILDCARD_RESOURCE);
        return !acl.isUnknown()
                && switch (acl.pattern().resourceType()) {
                    case TOPIC -> many || hasTopic(name);
                    case GROUP -> many || hasGroup(name);
                    case TRANSACTIONAL_ID -> true;
                    case CLUSTER -> acl.entry().operation() == AclOperation.IDEMPOTENT_WRITE;
                    default -> false;
                };
    }
}
