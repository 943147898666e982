// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.manifest.metadata.LinkAccidents;
import io.varve.manifest.metadata.LinkLeftovers;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.LinkedTopic.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAclWithId;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// The controller's changes to links. Each is one batch, so another controller finds all of it or
/// nothing. Thread-safe; nothing blocks.
public record LinkChanges(Controller controller) {
    /// Each link has threads and connections on every broker.
    static final int LINKS_MAX = 32;

    /// A restore and every broker read all rows.
    private static final int MOVED_GROUPS_MAX = 100_000;

    /// In one batch. The rest follows with the next call.
    private static final int ACL_CHANGES_MAX = 2_000;

    public CompletableFuture<ApiError> create(LinkRow link) {
        return controller.change(
                image -> {
                    ApiError error = checkNew(image, link.name());
                    return new Plan<>(
                            error.isSuccess() ? link.records(image.configs()) : List.of(), error);
                },
                Function.identity());
    }

    /// Whether a link of this name may be created.
    public static ApiError checkNew(MetadataImage image, String name) {
        List<String> names = LinkRow.names(image.configs());
        if (names.contains(name)) {
            return conflict(
                    "link exists already: link="
                            + name
                            + "; `varve link status "
                            + name
                            + "` shows it");
        } else if (!LinkedTopic.ofLink(image.configs(), name).isEmpty()) {
            return conflict(
                    "a link of this name is still being deleted: link="
                            + name
                            + "; try again in some seconds");
        } else if (names.size() >= LINKS_MAX) {
            return conflict("too many links: max=" + LINKS_MAX + "; delete one");
        }
        return Capabilities.LINKS.checkCluster(image);
    }

    private static ApiError conflict(String message) {
        return new ApiError(Errors.INVALID_REQUEST, message);
    }

    public static ApiError unknown(String name) {
        return new ApiError(
                Errors.RESOURCE_NOT_FOUND,
                "no such link: link=" + name + "; `varve link list` shows what there is");
    }

    private CompletableFuture<ApiError> change(
            String name, BiFunction<MetadataImage, LinkRow, Plan<ApiError>> planner) {
        return controller.change(
                image ->
                        LinkRow.of(image.configs(), name)
                                .map(link -> planner.apply(image, link))
                                .orElseGet(() -> new Plan<>(List.of(), unknown(name))),
                Function.identity());
    }

    /// Also gives up a promotion that waits.
    public CompletableFuture<ApiError> pause(String name) {
        return change(
                name,
                (image, link) -> {
                    Map<Uuid, LinkedTopic> topics = LinkedTopic.ofLink(image.configs(), name);
                    if (link.promoted()
                            && topics.values().stream()
                                    .allMatch(topic -> topic.state() == State.DETACHING)) {
                        return new Plan<>(List.of(), finished(name));
                    }
                    List<ApiMessageAndVersion> records =
                            new ArrayList<>(
                                    link.withPaused(true)
                                            .withPromoted(false)
                                            .records(image.configs()));
                    topics.forEach((id, topic) -> {
                        if (topic.state() == State.PROMOTING) {
                            records.add(topic.in(State.FOLLOWING, "").record(id));
                        }
                    });
                    return new Plan<>(records, ApiError.NONE);
                });
    }

    private static ApiError finished(String name) {
        return conflict(
                "link is promoted, and follows nothing any more: link="
                        + name
                        + "; `varve link delete "
                        + name
                        + "` removes it");
    }

    /// Also has stopped partitions checked again.
    ///
    /// @param source replaces the link's
    public CompletableFuture<ApiError> resume(
            String name, UnaryOperator<LinkRow.Source> source, boolean acceptLoss) {
        return change(
                name,
                (image, link) -> {
                    Set<Uuid> topics = LinkedTopic.ofLink(image.configs(), name).keySet();
                    if (link.promoted() && topics.isEmpty()) {
                        return new Plan<>(List.of(), finished(name));
                    }
                    List<ApiMessageAndVersion> records =
                            new ArrayList<>(
                                    link.withPaused(false)
                                            .withSource(source.apply(link.source()))
                                            .records(image.configs()));
                    topics.forEach(id ->
                            records.addAll(LinkAccidents.resumed(image.configs(), id, acceptLoss)));
                    return new Plan<>(records, ApiError.NONE);
                });
    }

    /// Replaces the wrapped keys, unless the link has other secrets by now.
    public CompletableFuture<ApiError> rewrap(String name, LinkRow.Sealed sealed) {
        return change(
                name,
                (image, link) -> {
                    LinkRow.Source old = link.source();
                    boolean same =
                            old.secrets()
                                    .filter(each -> each.keyId().equals(sealed.keyId()))
                                    .isPresent();
                    var next =
                            new LinkRow.Source(
                                    old.bootstrap(),
                                    old.clusterId(),
                                    old.settings(),
                                    Optional.of(sealed));
                    return new Plan<>(
                            same ? link.withSource(next).records(image.configs()) : List.of(),
                            ApiError.NONE);
                });
    }

    /// Begins to promote.
    ///
    /// @param names empty: the whole link
    public CompletableFuture<ApiError> promote(
            String name, Optional<Pattern> names, boolean force) {
        return change(
                name,
                (image, link) -> {
                    Predicate<String> chosen =
                            names.map(Pattern::asMatchPredicate).orElse(_ -> true);
                    Map<Uuid, LinkedTopic> topics = LinkedTopic.ofLink(image.configs(), name);
                    topics.values().removeIf(topic -> !chosen.test(topic.sourceTopic()));
                    if (names.isPresent()
                            && topics.isEmpty()
                            && LinkLeftovers.TOPICS.of(image.configs(), name).stream()
                                    .noneMatch(chosen)) {
                        return new Plan<>(
                                List.of(),
                                new ApiError(
                                        Errors.RESOURCE_NOT_FOUND,
                                        "no topic of the link matches: link="
                                                + name
                                                + ", pattern="
                                                + names.get()
                                                + "; the pattern must match whole names"));
                    }
                    topics.values().removeIf(topic -> topic.state() == State.DETACHING);
                    ApiError obstacle =
                            force || topics.isEmpty()
                                    ? ApiError.NONE
                                    : obstacle(image, link, topics);
                    if (obstacle.isFailure()) {
                        return new Plan<>(List.of(), obstacle);
                    }
                    List<ApiMessageAndVersion> records = new ArrayList<>();
                    if (names.isEmpty() && !link.promoted()) {
                        records.addAll(link.withPromoted(true).records(image.configs()));
                    }
                    topics.forEach((id, topic) ->
                            records.add(
                                    topic.in(force ? State.DETACHING : State.PROMOTING, "")
                                            .record(id)));
                    return new Plan<>(records, ApiError.NONE);
                });
    }

    private static ApiError obstacle(
            MetadataImage image, LinkRow link, Map<Uuid, LinkedTopic> topics) {
        if (link.paused()) {
            return conflict(
                    "link is paused, so nobody knows what is missing: link="
                            + link.name()
                            + "; resume it, or give --force");
        }
        return topics.entrySet().stream()
                .filter(topic ->
                        topic.getValue().state() == State.STOPPED
                                || !LinkAccidents.resumed(image.configs(), topic.getKey(), false)
                                        .isEmpty())
                .map(topic -> topic.getValue().sourceTopic())
                .sorted()
                .findFirst()
                .map(topic ->
                        conflict(
                                "a topic has stopped following: topic="
                                        + topic
                                        + "; `varve link status "
                                        + link.name()
                                        + "` says why. Promote it as it is with --topic and --force, or delete it here"))
                .orElse(ApiError.NONE);
    }

    /// The topics stay, and become writable when their open transactions are aborted.
    public CompletableFuture<ApiError> delete(String name) {
        return change(
                name,
                (image, _) -> {
                    List<ApiMessageAndVersion> records =
                            new ArrayList<>(LinkRow.forgotten(image.configs(), name));
                    records.addAll(LinkLeftovers.TOPICS.forgotten(image.configs(), name));
                    records.addAll(LinkLeftovers.GROUPS.forgotten(image.configs(), name));
                    LinkedTopic.ofLink(image.configs(), name)
                            .forEach((id, topic) ->
                                    records.add(topic.in(State.DETACHING, "").record(id)));
                    return new Plan<>(records, ApiError.NONE);
                });
    }

    /// Notes which groups have moved here, and which follow the source again.
    public CompletableFuture<ApiError> moveGroups(
            String name, Set<String> moved, Set<String> back) {
        return change(
                name,
                (image, _) -> {
                    if (LinkLeftovers.GROUPS.of(image.configs(), name).size()
                                    + moved.size()
                                    - back.size()
                            > MOVED_GROUPS_MAX) {
                        return new Plan<>(
                                List.of(),
                                conflict(
                                        "too many groups have moved here: max="
                                                + MOVED_GROUPS_MAX
                                                + "; promote the link"));
                    }
                    return new Plan<>(
                            Stream.concat(
                                            moved.stream()
                                                    .map(group ->
                                                            LinkLeftovers.GROUPS.added(
                                                                    name, group)),
                                            back.stream()
                                                    .map(group ->
                                                            LinkLeftovers.GROUPS.removed(
                                                                    name, group)))
                                    .toList(),
                            ApiError.NONE);
                });
    }

    /// Makes these the link's ACLs. The id of an ACL tells that the link made it, so those made
    /// here are never removed.
    public CompletableFuture<ApiError> followAcls(String name, Set<StandardAcl> wanted) {
        return change(
                name,
                (image, _) -> {
                    Map<Uuid, StandardAcl> present = image.acls().acls();
                    Set<StandardAcl> known = new HashSet<>(present.values());
                    Stream<ApiMessageAndVersion> removed =
                            present.entrySet().stream()
                                    .filter(acl ->
                                            !wanted.contains(acl.getValue())
                                                    && acl.getKey()
                                                            .equals(idOf(name, acl.getValue())))
                                    .map(acl ->
                                            Records.of(
                                                    new RemoveAccessControlEntryRecord()
                                                            .setId(acl.getKey())));
                    // Denials first: a part of the ACLs must not allow more than all of them.
                    Stream<ApiMessageAndVersion> added =
                            wanted.stream()
                                    .filter(acl -> !known.contains(acl))
                                    .sorted(
                                            Comparator.comparing(acl ->
                                                    acl.permissionType()
                                                            == AclPermissionType.ALLOW))
                                    .map(acl ->
                                            Records.of(
                                                    new StandardAclWithId(idOf(name, acl), acl)
                                                            .toRecord()));
                    return new Plan<>(
                            Stream.concat(added, removed).limit(ACL_CHANGES_MAX).toList(),
                            ApiError.NONE);
                });
    }

    private static Uuid idOf(String link, StandardAcl acl) {
        String all =
                String.join(
                        "\0",
                        link,
                        acl.resourceType().name(),
                        acl.patternType().name(),
                        acl.resourceName(),
                        acl.principal(),
                        acl.host(),
                        acl.operation().name(),
                        acl.permissionType().name());
        UUID id = UUID.nameUUIDFromBytes(all.getBytes(UTF_8));
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
