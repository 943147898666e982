// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.feature.mount.MountCommands.Outcome;
import io.varve.broker.feature.mount.MountCommands.Wish;
import io.varve.broker.feature.mount.MountStatus.State;
import io.varve.broker.metadata.Capabilities;
import io.varve.broker.metadata.MountChanges;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.peers.PeerView;
import io.varve.manifest.metadata.MountRow;
import io.varve.objectstore.Causes;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Takes commands and questions about mounts to the brokers that they concern. Thread-safe; blocks.
final class MountCalls {

    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(40);
    private static final Duration REPORT_LIMIT = Duration.ofSeconds(1);

    private final PeerView view;
    private final PeerCall<Wish, Outcome> tryBucket;
    private final PeerCall<Wish, Outcome> mount;
    private final PeerCall<String, Outcome> unmount;
    private final PeerCall<String, Reports> report;

    private record Reports(List<MountReport> reports) {}

    MountCalls(MountCommands commands, BucketFollowers followers, PeerRouter router) {
        view = router.view();
        Codec<Wish> wish = Codec.json(Wish.class);
        Codec<String> name = Codec.json(String.class);
        Codec<Outcome> outcome = Codec.json(Outcome.class);
        tryBucket =
                router.call(
                        "mount-try",
                        wish,
                        outcome,
                        COMMAND_LIMIT,
                        router.blocking(commands::tryBucket));
        mount =
                router.call(
                        "mount-create",
                        wish,
                        outcome,
                        COMMAND_LIMIT,
                        router.blocking(commands::mount));
        unmount =
                router.call(
                        "mount-remove",
                        name,
                        outcome,
                        COMMAND_LIMIT,
                        router.blocking(commands::unmount));
        report =
                router.call(
                        "mount-reports",
                        name,
                        Codec.json(Reports.class),
                        REPORT_LIMIT,
                        router.blocking(_ -> new Reports(followers.reports())));
    }

    /// Every live broker tries the bucket first: a missing file must not show only at a failover.
    public Outcome mount(Wish wish) {
        Outcome supported = Outcome.of(Capabilities.MOUNTS.checkCluster(view.metadata().image()));
        if (!supported.done()) {
            return supported;
        }
        for (var tried : tryBucket.toLiveBrokers(wish).entrySet()) {
            Outcome outcome = outcome(tried.getValue());
            if (!outcome.done()) {
                return new Outcome(
                        outcome.status(), "broker " + tried.getKey() + ": " + outcome.message());
            }
        }
        return onController(mount, wish);
    }

    public Outcome unmount(String name) {
        return onController(unmount, name);
    }

    /// By name.
    public List<MountStatus> statuses(Predicate<String> wanted) {
        MetadataImage image = view.metadata().image();
        List<TopicImage> topics =
                MountRow.all(image.configs()).keySet().stream()
                        .map(image.topics()::getTopic)
                        .filter(topic -> wanted.test(topic.name()))
                        .sorted(Comparator.comparing(TopicImage::name))
                        .toList();
        if (topics.isEmpty()) {
            return List.of();
        }
        Map<String, List<MountReport>> reports =
                report.toLiveBrokers("").values().stream()
                        .flatMap(answer ->
                                answer
                                        .exceptionally(_ -> new Reports(List.of()))
                                        .join()
                                        .reports()
                                        .stream())
                        .collect(Collectors.groupingBy(MountReport::topic));
        return topics.stream()
                .map(topic ->
                        status(
                                topic.name(),
                                MountChanges.Mount.of(image, topic.id()).orElseThrow(),
                                reports.getOrDefault(topic.name(), List.of())))
                .toList();
    }

    private static MountStatus status(
            String name, MountChanges.Mount mount, List<MountReport> reports) {
        MountRow row = mount.row();
        SortedMap<Integer, MountStatus.Partition> readable = new TreeMap<>();
        Set<String> problems = new LinkedHashSet<>();
        List<String> notes = new ArrayList<>();
        for (MountReport report : reports) {
            report.readable().forEach(partition -> readable.put(partition.partition(), partition));
            problems.addAll(report.problems());
            notes.addAll(report.notes());
        }
        long atWriter = mount.places().stream().filter(place -> place.shard() != null).count();
        if (atWriter < mount.places().size()) {
            notes.add(
                    "a restore has left the writer with fewer partitions, so the others are empty: partitions="
                            + atWriter);
        }

        State state = readable.size() < mount.places().size() ? State.starting : State.following;
        if (!row.stopped().isEmpty()) {
            state = State.stopped;
            problems.add(row.stopped());
        } else if (!problems.isEmpty()) {
            state = State.stale;
        }
        return new MountStatus(
                name,
                row.bucket().url(),
                row.topic(),
                row.topicId().toString(),
                row.bucket().clusterId(),
                state,
                state == State.starting || state == State.stopped
                        ? null
                        : reports.stream().map(MountReport::staleMs).reduce(0L, Math::max),
                reports.stream()
                        .flatMap(report -> Stream.ofNullable(report.writerSeenAt()))
                        .findFirst()
                        .orElse(null),
                mount.places().size(),
                List.copyOf(readable.values()),
                List.copyOf(problems),
                notes);
    }

    private <Q> Outcome onController(PeerCall<Q, Outcome> call, Q question) {
        return outcome(call.toBroker(view.controller().get().orElse(view.nodeId()), question));
    }

    private static Outcome outcome(CompletableFuture<Outcome> asked) {
        return asked.orTimeout(COMMAND_LIMIT.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(failure ->
                        new Outcome(
                                HttpURLConnection.HTTP_UNAVAILABLE,
                                "a broker or the bucket does not answer: error="
                                        + Causes.of(failure)
                                        + "; see `varve cluster health` and `varve mounts`, then try again"))
                .join();
    }
}
