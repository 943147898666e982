// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.verify;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.snapshot.GroupPlan;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.verify.ClusterView.TopicView;
import io.varve.recovery.verify.Verification.Mismatch;
import io.varve.recovery.verify.Verification.What;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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
    private final Records compared;
    private final List<Mismatch> mismatches = new ArrayList<>();

    /// Partitions that the cluster serves as planned, and those of them that have transactions.
    private final Set<PartitionId> sound = new HashSet<>();

    private final List<PartitionPlan> transactional = new ArrayList<>();

    private long partitions;
    private long records;

    private enum Records {
        NONE,
        /// Apart from those that the cluster's compaction has removed.
        REMAINING,
        ALL
    }

    private RecoveryVerify(ObjectStore store, ClusterView cluster, Records compared) {
        this.compared = compared;
        this.store = store;
        this.cluster = cluster;
    }

    /// @throws RecoveryException the bucket holds no cluster
    /// @throws IOException bucket or cluster could not be asked
    public static Verification verify(ObjectStore store, ClusterView cluster)
            throws IOException, RecoveryException {
        try {
            return new RecoveryVerify(store, cluster, Records.REMAINING).verify();
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    /// Of a cluster that has just opened this plan's restore, and has removed nothing since.
    ///
    /// @param withRecords whether every record and transaction is compared
    public static Verification ofOpened(
            ObjectStore store, ClusterView cluster, RecoveryPlan plan, boolean withRecords)
            throws IOException {
        var verify = new RecoveryVerify(store, cluster, withRecords ? Records.ALL : Records.NONE);
        verify.topicsAndGroups(plan);
        return verify.withTransactions(plan.target(), plan, true);
    }

    private Verification verify() throws IOException, RecoveryException {
        int generation = Lineage.read(store).source();
        Optional<Cut> cut =
                generation == 1 ? Optional.empty() : ClusterFiles.cut(store, generation);
        RecoveryPlan now = RecoveryPlanner.plan(store);
        Optional<RecoveryPlan> restored = cut.isPresent() ? restored(cut.get()) : Optional.empty();
        RecoveryPlan plan = restored.orElse(now);
        topicsAndGroups(plan);
        if (cut.isPresent()) {
            mismatches.addAll(
                    PromisedEnds.verify(
                            cluster, cut.get(), now, each -> sound.contains(each.id())));
        }
        return withTransactions(generation, plan, restored.isPresent());
    }

    private void topicsAndGroups(RecoveryPlan plan) throws IOException {
        Map<String, TopicView> there = cluster.topics();
        RetentionVerify retention = new RetentionVerify(store, cluster, plan);
        for (TopicPlan topic : plan.topics()) {
            TopicView view = there.get(topic.name());
            if (view == null) {
                add(What.TOPIC, topic.name(), "topic is missing: topic=" + topic.name());
            } else if (!topic.isMounted()) {
                verify(topic, view);
                mismatches.addAll(retention.of(topic, view));
            }
        }
        for (GroupPlan group : plan.groups()) {
            verify(group, there);
        }
    }

    private Verification withTransactions(int generation, RecoveryPlan plan, boolean restored)
            throws IOException {
        mismatches.addAll(TransactionVerify.verify(store, cluster, plan, restored, transactional));
        return new Verification(generation, partitions, records, mismatches, plan.mountNotes());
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
            boolean sawTransaction =
                    verify(
                            topic.name(),
                            partition,
                            compared == Records.REMAINING && isCompacted(topic, partition));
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

    /// @return whether it met a record of a transaction
    private boolean verify(String topic, PartitionPlan plan, boolean compacted) throws IOException {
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
            return false;
        }
        if (compared == Records.NONE) {
            long stable =
                    plan.openTransactions() == 0 ? end : cluster.stableOffset(topic, partition);
            if (stable < plan.sourceStableEnd()) {
                add(
                        What.TRANSACTION,
                        subject,
                        differs(subject, "last stable", stable, plan.sourceStableEnd()));
            }
            return false;
        }
        RecordVerify.Compared found =
                new RecordVerify(store, cluster, topic, plan, compacted)
                        .compare(Math.max(start, plan.logStart()), plan.endOffset());
        records += found.records();
        found.mismatch().ifPresent(mismatches::add);
        return found.transactional();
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
