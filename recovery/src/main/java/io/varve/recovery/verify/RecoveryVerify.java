// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.verify;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.snapshot.GroupPlan;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.verify.ClusterView.HeaderView;
import io.varve.recovery.verify.ClusterView.RecordView;
import io.varve.recovery.verify.ClusterView.TopicView;
import io.varve.recovery.verify.Verification.Mismatch;
import io.varve.recovery.verify.Verification.What;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Compares a running cluster with what its restore brought according to the bucket: topics,
/// configs, offsets, group offsets, every record, and transactions ([TransactionVerify]). The
/// cluster may have gone on since: its ends and its groups may be further, retention may have moved
/// its starts. Of a compacted topic, the records that both have are compared: either may have been
/// compacted further.
///
/// A cluster that was never restored, and one whose restore was so long ago that what it was made
/// from is collected, is compared with what its bucket holds at this moment. Owner: the caller's
/// thread.
public final class RecoveryVerify {
    private final ObjectStore store;
    private final ClusterView cluster;
    private final List<Mismatch> mismatches = new ArrayList<>();

    /// Partitions that the cluster serves as planned, and those of them that have transactions.
    private final Set<PartitionId> sound = new HashSet<>();

    private final List<PartitionPlan> transactional = new ArrayList<>();
    private boolean sawTransaction;
    private long partitions;
    private long records;

    private RecoveryVerify(ObjectStore store, ClusterView cluster) {
        this.store = store;
        this.cluster = cluster;
    }

    /// @throws RecoveryException the bucket holds no cluster
    /// @throws IOException bucket or cluster could not be asked
    public static Verification verify(ObjectStore store, ClusterView cluster)
            throws IOException, RecoveryException {
        try {
            return new RecoveryVerify(store, cluster).verify();
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    private Verification verify() throws IOException, RecoveryException {
        int generation = Lineage.read(store).source();
        Optional<Cut> cut =
                generation == 1 ? Optional.empty() : ClusterFiles.cut(store, generation);
        RecoveryPlan now = RecoveryPlanner.plan(store);
        Optional<RecoveryPlan> restored = cut.isPresent() ? restored(cut.get()) : Optional.empty();
        RecoveryPlan plan = restored.orElse(now);
        Map<String, TopicView> there = cluster.topics();
        RetentionVerify retention = new RetentionVerify(store, cluster, plan);
        for (TopicPlan topic : plan.topics()) {
            TopicView view = there.get(topic.name());
            if (view == null) {
                add(What.TOPIC, topic.name(), "topic is missing: topic=" + topic.name());
            } else {
                verify(topic, view);
                mismatches.addAll(retention.of(topic, view));
            }
        }
        for (GroupPlan group : plan.groups()) {
            verify(group, there);
        }
        if (cut.isPresent()) {
            mismatches.addAll(
                    PromisedEnds.verify(
                            cluster, cut.get(), now, each -> sound.contains(each.id())));
        }
        mismatches.addAll(
                TransactionVerify.verify(
                        store, cluster, plan, restored.isPresent(), transactional));
        return new Verification(generation, partitions, records, mismatches);
    }

    /// Empty when the restore's plan cannot be made again.
    private Optional<RecoveryPlan> restored(Cut cut) throws IOException, RecoveryException {
        RecoveryPlan plan = RecoveryPlanner.planOf(store, cut);
        boolean known =
                plan.lost().isEmpty()
                        && cut.partitions().stream()
                                .allMatch(row -> plan.partition(row.id()).isPresent());
        return known ? Optional.of(plan) : Optional.empty();
    }

    private void add(What what, String subject, String message) {
        mismatches.add(new Mismatch(what, subject, message));
    }

    private void verify(TopicPlan topic, TopicView view) throws IOException {
        if (view.partitions() < topic.partitions().size()) {
            add(
                    What.TOPIC,
                    topic.name(),
                    "partitions are missing: topic="
                            + topic.name()
                            + ", partitions="
                            + view.partitions()
                            + ", expected="
                            + topic.partitions().size());
            return;
        }
        topic.configs()
                .forEach((name, value) -> {
                    String found = view.configs().get(name);
                    if (!value.equals(found)) {
                        add(
                                What.CONFIG,
                                topic.name(),
                                "config differs: topic="
                                        + topic.name()
                                        + ", name="
                                        + name
                                        + ", value="
                                        + found
                                        + ", expected="
                                        + value);
                    }
                });
        for (PartitionPlan partition : topic.partitions()) {
            int before = mismatches.size();
            sawTransaction = false;
            verify(topic.name(), partition, isCompacted(topic, partition));
            if (mismatches.size() == before) {
                sound.add(partition.id());
                if (sawTransaction) {
                    transactional.add(partition);
                }
            }
        }
    }

    private static boolean isCompacted(TopicPlan topic, PartitionPlan partition) {
        return topic.configs().getOrDefault("cleanup.policy", "").contains("compact")
                || partition.manifest().stream()
                        .flatMap(manifest -> manifest.entries().stream())
                        .anyMatch(SegmentEntry::compacted);
    }

    private void verify(String topic, PartitionPlan plan, boolean compacted) throws IOException {
        int partition = plan.id().partition();
        String subject = topic + "-" + partition;
        partitions++;
        long start = cluster.startOffset(topic, partition);
        long end = cluster.endOffset(topic, partition);
        if (start < plan.logStart()) {
            add(What.START_OFFSET, subject, differs(subject, "start", start, plan.logStart()));
        }
        if (end < plan.endOffset()) {
            add(What.END_OFFSET, subject, differs(subject, "end", end, plan.endOffset()));
            return;
        }
        long from = Math.max(start, plan.logStart());
        if (from < plan.endOffset()) {
            verifyRecords(topic, plan, compacted, from, subject);
        }
    }

    private static String differs(String subject, String what, long found, long expected) {
        return what
                + " offset is below the restored one: partition="
                + subject
                + ", offset="
                + found
                + ", expected="
                + expected;
    }

    private void verifyRecords(
            String topic, PartitionPlan plan, boolean compacted, long from, String subject)
            throws IOException {
        Theirs theirs =
                new Theirs(
                        cluster.records(topic, plan.id().partition(), from, plan.endOffset()),
                        compacted);
        try {
            new PartitionContent(store, plan)
                    .read(from, batch -> verify(batch, from, theirs, subject));
        } catch (CorruptObjectException | ObjectStoreException.NotFound e) {
            add(
                    What.UNREADABLE,
                    subject,
                    "bucket cannot be read: partition=" + subject + ", " + e.getMessage());
        }
    }

    /// The cluster's records of one partition.
    private static final class Theirs {
        private final Iterator<RecordView> records;
        private final boolean compacted;
        private @Nullable RecordView next;

        Theirs(Iterator<RecordView> records, boolean compacted) {
            this.records = records;
            this.compacted = compacted;
            step();
        }

        private void step() {
            next = records.hasNext() ? records.next() : null;
        }

        /// Whether there should be a record at this offset, the next one of ours.
        boolean isExpected(long offset) {
            while (compacted && next != null && next.offset() < offset) {
                step();
            }
            return !compacted || (next != null && next.offset() == offset);
        }

        @Nullable RecordView take() {
            RecordView taken = next;
            step();
            return taken;
        }
    }

    private boolean verify(BatchHeader batch, long from, Theirs theirs, String subject) {
        if (batch.isControl()) {
            return true;
        }
        sawTransaction |= batch.isTransactional();
        for (Record record : Batches.checkedRecords(batch)) {
            if (record.offset() < from || !theirs.isExpected(record.offset())) {
                continue;
            }
            records++;
            RecordView ours = view(record);
            RecordView found = theirs.take();
            if (!ours.equals(found)) {
                add(
                        What.RECORD,
                        subject,
                        "record differs: partition="
                                + subject
                                + ", offset="
                                + record.offset()
                                + ", found="
                                + describe(found)
                                + ", expected="
                                + describe(ours));
                return false;
            }
        }
        return true;
    }

    private static RecordView view(Record record) {
        return new RecordView(
                record.offset(),
                record.timestamp(),
                record.key(),
                record.value(),
                Arrays.stream(record.headers())
                        .map(header ->
                                new HeaderView(
                                        header.key(),
                                        header.value() == null
                                                ? null
                                                : ByteBuffer.wrap(header.value())))
                        .toList());
    }

    /// Never the content: it may be secret.
    private static String describe(@Nullable RecordView record) {
        return record == null
                ? "none"
                : "[offset="
                        + record.offset()
                        + ", timestampMs="
                        + record.timestampMs()
                        + ", keyHash="
                        + Objects.hashCode(record.key())
                        + ", valueHash="
                        + Objects.hashCode(record.value())
                        + ", headers="
                        + record.headers().size()
                        + "]";
    }

    private void verify(GroupPlan group, Map<String, TopicView> there) throws IOException {
        for (GroupPlan.CommittedOffset offset : group.offsets()) {
            if (!there.containsKey(offset.topicName())) {
                continue; // said already
            }
            Optional<Long> found =
                    cluster.committedOffset(group.group(), offset.topicName(), offset.partition());
            if (found.isEmpty() || found.get() < offset.offset()) {
                add(
                        What.GROUP_OFFSET,
                        group.group(),
                        "group offset is missing: group="
                                + group.group()
                                + ", partition="
                                + offset.topicName()
                                + "-"
                                + offset.partition()
                                + ", offset="
                                + found.map(String::valueOf).orElse("none")
                                + ", expected="
                                + offset.offset());
            }
        }
    }
}
