// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.mount;

import io.varve.broker.metadata.MountChanges;
import io.varve.broker.mount.MountCommands.Outcome;
import io.varve.broker.mount.MountCommands.Wish;
import io.varve.broker.mount.MountStatus.State;
import io.varve.broker.peers.PeerJson;
import io.varve.broker.peers.PeerView;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.security.Causes;
import io.varve.manifest.metadata.MountRow;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Takes commands and questions about mounts to the brokers that they concern. Thread-safe; blocks,
/// except for the handlers.
public record MountCalls(
        MountCommands commands,
        BucketFollowers followers,
        PeerView view,
        PeerClient peers,
        Executor background) {
    private static final String TRY = "mount-try";
    private static final String MOUNT = "mount-create";
    private static final String UNMOUNT = "mount-remove";
    private static final String REPORTS = "mount-reports";
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(40);
    private static final Duration REPORT_LIMIT = Duration.ofSeconds(1);

    private record Reports(List<MountReport> reports) {}

    /// Every live broker tries the bucket first: a missing file must not show only at a failover.
    public Outcome mount(Wish wish) {
        Outcome supported = Outcome.of(MountChanges.checkCluster(view.metadata().image()));
        if (!supported.done()) {
            return supported;
        }
        return live()
                .map(broker ->
                        command(broker, TRY, wish)
                                .thenApply(tried ->
                                        new Outcome(
                                                tried.status(),
                                                "broker " + broker + ": " + tried.message())))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .filter(tried -> !tried.done())
                .findFirst()
                .orElseGet(() -> onController(MOUNT, wish));
    }

    public Outcome unmount(String name) {
        return onController(UNMOUNT, name);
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
                live()
                        .map(broker ->
                                ask(broker, REPORTS, "", REPORT_LIMIT)
                                        .thenApply(answer ->
                                                PeerJson.read(answer, Reports.class).reports())
                                        .exceptionally(_ -> List.of()))
                        .toList()
                        .stream()
                        .flatMap(answer -> answer.join().stream())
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

    /// What brokers may ask, by name.
    public Map<String, PeerHandler> handlers() {
        return Map.of(
                TRY,
                handler(Wish.class, commands::tryBucket),
                MOUNT,
                handler(Wish.class, commands::mount),
                UNMOUNT,
                handler(String.class, commands::unmount),
                REPORTS,
                handler(String.class, _ -> new Reports(followers.reports())));
    }

    private <T> PeerHandler handler(Class<T> type, Function<T, Object> answer) {
        return question ->
                CompletableFuture.supplyAsync(
                        () -> PeerJson.write(answer.apply(PeerJson.read(question, type))),
                        background);
    }

    private Stream<Integer> live() {
        return view.metadata().image().cluster().brokers().keySet().stream()
                .filter(broker -> view.aliveAt(broker).isPresent())
                .sorted();
    }

    private Outcome onController(String method, Object question) {
        return command(view.controller().get().orElse(view.nodeId()), method, question).join();
    }

    private CompletableFuture<Outcome> command(int broker, String method, Object question) {
        return ask(broker, method, question, COMMAND_LIMIT)
                .thenApply(answer -> PeerJson.read(answer, Outcome.class))
                .exceptionally(failure ->
                        new Outcome(
                                HttpURLConnection.HTTP_UNAVAILABLE,
                                "a broker or the bucket does not answer: error="
                                        + Causes.of(failure)
                                        + "; see `varve cluster health` and `varve mounts`, then try again"));
    }

    private CompletableFuture<byte[]> ask(
            int broker, String method, Object question, Duration limit) {
        byte[] json = PeerJson.write(question);
        return broker == view.nodeId()
                ? Objects.requireNonNull(handlers().get(method))
                        .answer(json)
                        .toCompletableFuture()
                        .orTimeout(COMMAND_LIMIT.toSeconds(), TimeUnit.SECONDS)
                : peers.ask(view.address(broker).orElseThrow().toString(), method, json, limit);
    }
}
