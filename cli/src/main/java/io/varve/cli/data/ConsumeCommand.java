// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.data;

import io.varve.admin.CommandFailure;
import io.varve.admin.records.Partitions;
import io.varve.admin.records.RecordLine;
import io.varve.admin.topics.Mounts;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.StartPosition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve consume`
@Command(
        name = "consume",
        description = "Prints records, one a line (-o json: one JSON object a line).",
        footer = {"", "Example:", "  varve consume orders --from earliest --max 10"})
public final class ConsumeCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(250);

    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(index = "0", paramLabel = "TOPIC")
    private String topic = "";

    @Option(
            names = "--from",
            description = "an offset, a time, earliest, or latest (default)",
            paramLabel = "POSITION")
    private @Nullable String from;

    @Option(names = "--from-beginning", description = "the same as --from earliest")
    private boolean fromBeginning;

    @Option(
            names = {"-p", "--partition"},
            split = ",",
            description = "only these partitions (default: all)",
            paramLabel = "N")
    private List<Integer> chosen = new ArrayList<>();

    @Option(
            names = {"-n", "--max", "--max-messages"},
            description = "end after so many records",
            paramLabel = "N")
    private long max = Long.MAX_VALUE;

    @Option(
            names = {"-g", "--group"},
            description = "as a member of this group; commits what was printed",
            paramLabel = "GROUP")
    private @Nullable String group;

    @Option(
            names = {"-e", "--until-end"},
            description = "end when the end of all partitions, as it is now, is reached")
    private boolean untilEnd;

    @Option(
            names = {"-K", "--key-separator"},
            description = "print the key too, and this between it and the value; \\t is a tab",
            paramLabel = "TEXT")
    private @Nullable String keySeparator;

    @Override
    public Integer call() throws CommandFailure {
        if (fromBeginning && from != null) {
            throw new CommandFailure("both --from and --from-beginning are given; give one");
        } else if (group != null && !chosen.isEmpty()) {
            throw new CommandFailure(
                    "a group assigns the partitions itself; give --group or --partition");
        }
        from = fromBeginning ? "earliest" : from;
        StartPosition start = StartPosition.parse("--from", from == null ? "latest" : from);
        Properties properties = cluster.clientProperties();
        cluster.requireBroker();
        properties.setProperty("enable.auto.commit", "false");
        properties.putIfAbsent("allow.auto.create.topics", "false");
        properties.putIfAbsent("max.poll.records", "10000");
        properties.putIfAbsent("max.partition.fetch.bytes", "4194304");
        properties.putIfAbsent(
                "auto.offset.reset", from == null || from.equals("latest") ? "latest" : "earliest");
        String member = group;
        if (member != null) {
            properties.setProperty("group.id", member);
        }
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var watch = new MountWatch(new Mounts(cluster), topic, consumer);
            Map<TopicPartition, Long> ends = position(consumer, watch, start, member != null);
            print(consumer, watch, member != null, ends);
            return ExitCode.DONE;
        } catch (org.apache.kafka.common.KafkaException e) {
            throw new CommandFailure(
                    "cannot consume: topic="
                            + topic
                            + ", --bootstrap="
                            + cluster.bootstrap()
                            + ": "
                            + (e.getCause() == null ? e : e.getCause()).getMessage(),
                    e);
        }
    }

    private Map<TopicPartition, Long> position(
            KafkaConsumer<byte[], byte[]> consumer,
            MountWatch watch,
            StartPosition start,
            boolean inGroup)
            throws CommandFailure {
        List<PartitionInfo> partitions = consumer.partitionsFor(topic);
        if (partitions == null || partitions.isEmpty()) {
            throw cluster.noSuchTopic(topic);
        }
        for (int partition : chosen) {
            Partitions.require(topic, partition, partitions.size());
        }
        List<TopicPartition> all =
                partitions.stream()
                        .filter(info -> chosen.isEmpty() || chosen.contains(info.partition()))
                        .map(info -> new TopicPartition(topic, info.partition()))
                        .toList();
        watch.requireReadable();
        Map<TopicPartition, Long> ends = untilEnd ? consumer.endOffsets(all) : Map.of();
        if (inGroup) {
            watch.begin(
                    consumer.committed(Set.copyOf(all)).entrySet().stream()
                            .filter(commit -> commit.getValue() != null)
                            .collect(
                                    Collectors.toMap(
                                            Map.Entry::getKey,
                                            commit -> commit.getValue().offset())));
            consumer.subscribe(List.of(topic));
            return ends;
        }
        consumer.assign(all);
        switch (start) {
            case StartPosition.Earliest earliest -> consumer.seekToBeginning(all);
            case StartPosition.Latest latest -> consumer.seekToEnd(all);
            case StartPosition.At at -> {
                all.forEach(tp -> consumer.seek(tp, at.offset()));
                watch.begin(all.stream().collect(Collectors.toMap(tp -> tp, _ -> at.offset())));
            }
            case StartPosition.Since since -> seek(consumer, all, since.time());
        }
        return ends;
    }

    private static void seek(
            KafkaConsumer<byte[], byte[]> consumer, List<TopicPartition> partitions, Instant time) {
        Map<TopicPartition, Long> times =
                partitions.stream().collect(Collectors.toMap(tp -> tp, tp -> time.toEpochMilli()));
        for (Map.Entry<TopicPartition, OffsetAndTimestamp> found :
                consumer.offsetsForTimes(times).entrySet()) {
            if (found.getValue() == null) {
                consumer.seekToEnd(List.of(found.getKey()));
            } else {
                consumer.seek(found.getKey(), found.getValue().offset());
            }
        }
    }

    private void print(
            KafkaConsumer<byte[], byte[]> consumer,
            MountWatch watch,
            boolean inGroup,
            Map<TopicPartition, Long> ends)
            throws CommandFailure {
        byte[] separator = LineRecords.separator(keySeparator);
        long printed = 0;
        while (printed < max && !reached(consumer, ends)) {
            Map<TopicPartition, OffsetAndMetadata> shown = new HashMap<>();
            ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
            watch.check(polled);
            for (ConsumerRecord<byte[], byte[]> record : polled) {
                if (printed == max) {
                    break;
                }
                print(record, separator);
                shown.put(
                        new TopicPartition(record.topic(), record.partition()),
                        new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""));
                printed++;
            }
            if (shown.isEmpty()) {
                output.requireReader();
                continue;
            }
            output.out().flush();
            if (inGroup) {
                consumer.commitSync(shown);
            }
        }
    }

    private boolean reached(
            KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
        return untilEnd
                && consumer.assignment().containsAll(ends.keySet())
                && ends.entrySet().stream()
                        .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    private void print(ConsumerRecord<byte[], byte[]> record, byte[] separator) {
        if (output.json()) {
            output.out().println(Output.toJsonLine(RecordLine.of(record)));
            return;
        }
        if (separator.length > 0) {
            output.stored(record.key());
            output.stored(separator);
        }
        output.stored(record.value());
        output.out().print('\n');
    }
}
