// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.broker.coordinator.CoordinatorLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/// Samples the lag of the groups that this broker coordinates: on a schedule, and for a request
/// where that is cheap. Thread-safe.
public final class LagSampler {
    private static final long PAUSE_MIN_MS = 10_000;
    private static final long PAUSE_MAX_MS = 60_000;
    private static final long LOADING_MS = 1_000;

    /// Sampling takes at most this fraction of the time, up to the longest pause.
    private static final int DUTY = 50;

    /// The same while nothing changes and nobody asks.
    private static final int IDLE_DUTY = 1_000;

    /// Up to this many groups and partitions, every request gets a sample of its own.
    private static final int SMALL = 2_000;

    /// Above, it does if the last one was this quick and is older than [#YOUNG_MS].
    private static final Duration QUICK = Duration.ofMillis(50);

    private static final long YOUNG_MS = 2_000;

    private final GroupQuestions questions;
    private final CoordinatedGroups groups;
    private final PositionCalls calls;
    private final InstantSource clock;
    private final LagHistory history = new LagHistory();
    private final ReentrantLock taking = new ReentrantLock(true);
    private final AtomicLong begun = new AtomicLong();
    private final AtomicBoolean asked = new AtomicBoolean();
    private long recordsBefore; // under taking, as the next
    private boolean sameAsBefore;
    private volatile LagSample latest =
            new LagSample(
                    0, new CoordinatedGroups.Led(Map.of(), 0), false, List.of(), 0, Duration.ZERO);

    /// @param log `__consumer_offsets`
    LagSampler(
            GroupCoordinator coordinator,
            CoordinatorLog log,
            PositionCalls calls,
            InstantSource clock) {
        this.questions = new GroupQuestions(coordinator);
        this.groups = new CoordinatedGroups(questions, log);
        this.calls = calls;
        this.clock = clock;
    }

    /// Takes the scheduled sample. Blocks.
    ///
    /// @return the pause before the next one, in milliseconds
    public long step() {
        if (!asked.getAndSet(false) && rests()) {
            return PAUSE_MIN_MS;
        }
        LagSample sample = take(false);
        if (!sample.loaded()) {
            return LOADING_MS;
        }
        history.add(sample.timeMs(), sample.groups());
        return Math.clamp(DUTY * sample.took().toMillis(), PAUSE_MIN_MS, PAUSE_MAX_MS);
    }

    private boolean rests() {
        taking.lock();
        try {
            long restMs =
                    Math.min(PAUSE_MAX_MS - PAUSE_MIN_MS, IDLE_DUTY * latest.took().toMillis());
            return sameAsBefore
                    && latest.size() > SMALL
                    && clock.millis() - latest.timeMs() < restMs
                    && groups.settled();
        } finally {
            taking.unlock();
        }
    }

    /// The groups of the latest sample that this broker still coordinates, with all their topics.
    public List<GroupRow> latest() {
        Set<Integer> led = groups.led().epochs().keySet();
        return latest.groups().stream()
                .filter(group -> led.contains(group.partition()))
                .map(group -> group.row(_ -> true))
                .toList();
    }

    /// May block.
    ///
    /// @param fresh whether it must begin after this call, and may wait for the bucket
    LagSample current(boolean fresh) {
        asked.set(true);
        LagSample last = latest;
        boolean serves =
                !fresh
                        && last.loaded()
                        && last.size() > SMALL
                        && last.led().equals(groups.led())
                        && (last.took().compareTo(QUICK) > 0
                                || clock.millis() - last.timeMs() < YOUNG_MS);
        return serves ? last : take(fresh);
    }

    private LagSample take(boolean patient) {
        long before = begun.get();
        taking.lock();
        try {
            // Callers that waited together share the next sample.
            if (patient || begun.get() == before) {
                begun.incrementAndGet();
                latest = sample(patient);
                long records =
                        latest.groups().stream()
                                .flatMap(group -> group.knownTopics().stream())
                                .mapToLong(each ->
                                        Objects.requireNonNullElse(each.lag().records(), -1L))
                                .sum();
                sameAsBefore = records == recordsBefore;
                recordsBefore = records;
            }
            return latest;
        } finally {
            taking.unlock();
        }
    }

    private LagSample sample(boolean patient) {
        long beganNs = System.nanoTime();
        long timeMs = clock.millis();
        CoordinatedGroups.Led led = groups.led();
        Optional<Collection<ReadGroup>> read = groups.read(led);
        LagMeasurement measurement = new LagMeasurement(calls, patient);
        List<SampledGroup> sampled = new ArrayList<>();
        for (ReadGroup group : read.orElse(List.of())) {
            sampled.add(measure(group, measurement, _ -> {}));
        }
        int size = sampled.size() + measurement.finish();
        return new LagSample(
                timeMs,
                led,
                read.isPresent(),
                sampled,
                size,
                Duration.ofNanos(System.nanoTime() - beganNs));
    }

    /// The group's topics are filled in when the measurement finishes.
    private SampledGroup measure(
            ReadGroup group, LagMeasurement measurement, Consumer<PartitionLag> each) {
        List<SampledGroup.InTopic> topics = new ArrayList<>(1);
        List<ReadGroup.Offsets> offsets = group.offsets();
        if (offsets != null) {
            for (ReadGroup.Offsets topic :
                    offsets.stream()
                            .sorted(Comparator.comparing(ReadGroup.Offsets::topic))
                            .toList()) {
                measurement.add(
                        topic,
                        partition -> {
                            boolean begins =
                                    topics.isEmpty()
                                            || !topics.getLast().topic().equals(topic.topic());
                            Lag lag =
                                    begins
                                            ? partition.lag()
                                            : topics.removeLast().lag().plus(partition.lag());
                            topics.add(new SampledGroup.InTopic(topic.topic(), lag));
                            each.accept(partition);
                        });
            }
        }
        return new SampledGroup(
                group.listed(),
                questions.coordinator().partitionFor(group.listed().groupId()),
                group.members(),
                offsets == null ? null : topics);
    }

    /// One group as it is now. Blocks.
    ///
    /// @param visible the topics that count
    /// @return empty when this broker does not coordinate such a group, or is loading it
    public Optional<GroupDetail> detail(String name, Predicate<String> visible, boolean patient) {
        CoordinatedGroups.Led led = groups.led();
        if (led.epochs().isEmpty()
                || !led.epochs().containsKey(questions.coordinator().partitionFor(name))) {
            return Optional.empty();
        }
        List<ListedGroup> listed = Objects.requireNonNullElse(questions.list().join(), List.of());
        return listed.stream()
                .filter(group -> group.groupId().equals(name))
                .findFirst()
                .map(group -> {
                    LagMeasurement measurement = new LagMeasurement(calls, patient);
                    List<PartitionLag> partitions = new ArrayList<>();
                    SampledGroup sampled =
                            measure(questions.read(group).join(), measurement, partitions::add);
                    var _ = measurement.finish();
                    partitions.removeIf(partition -> !visible.test(partition.topic()));
                    partitions.sort(
                            Comparator.comparing(PartitionLag::topic)
                                    .thenComparingInt(PartitionLag::partition));
                    return new GroupDetail(
                            sampled.row(visible), partitions, history.of(name, visible));
                });
    }

    /// The groups as one user may see them. May block.
    ///
    /// @param fresh whether the sample must begin after this call
    public VisibleGroups visible(
            Predicate<String> groupVisible, Predicate<String> topicVisible, boolean fresh) {
        return new VisibleGroups(current(fresh), groupVisible, topicVisible);
    }
}
