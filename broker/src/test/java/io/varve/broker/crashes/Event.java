// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.state.BatchFacts;
import io.varve.recovery.content.JournalPart;

/// The events that the test exists for, and that no step of its script brings about by itself.
enum Event {
    RECORDS_COMPACTED,
    RECORDS_EXPIRED,
    RECORDS_DELETED,
    TOPIC_GROWN_AND_DELETED,
    SEGMENT_DELETED,
    JOURNAL_DELETED,
    DIRECT_SEGMENT_WAITS,
    DIRECT_SEGMENT_ADOPTED,
    TRANSACTION_ABORTED,
    OLDER_PROTOCOL,
    COMMITTED_BY_A_RESTORE,
    ABORTED_BY_A_RESTORE;

    boolean isShownBy(Restored restored) {
        return switch (this) {
            case RECORDS_COMPACTED ->
                    restored.told.records.values().stream()
                            .anyMatch(sent ->
                                    sent.topic.name.equals(Topics.TABLE)
                                            && !restored.serves(sent)
                                            && restored.accountsFor(sent));
            case RECORDS_EXPIRED -> startsLater(restored, Topics.EXPIRING);
            case RECORDS_DELETED -> startsLater(restored, Topics.REQUESTS);
            case TOPIC_GROWN_AND_DELETED ->
                    restored.told.topics.stream()
                            .anyMatch(topic -> restored.promises(topic.deletion));
            case SEGMENT_DELETED -> deleted(restored, "/segments/");
            case JOURNAL_DELETED ->
                    deleted(restored, BucketKeys.shardsPrefix(restored.plan.source()));
            case DIRECT_SEGMENT_WAITS ->
                    restored.plan.partitions().stream()
                            .flatMap(plan -> plan.journalParts().stream())
                            .anyMatch(JournalPart::isDirect);
            case DIRECT_SEGMENT_ADOPTED ->
                    restored.plan.partitions().stream()
                            .flatMap(plan -> plan.manifest().stream())
                            .flatMap(manifest -> manifest.entries().stream())
                            .anyMatch(row ->
                                    !row.isBorrowed()
                                            && row.madeForVersion()
                                                    == DirectSegment.MADE_FOR_VERSION);
            case TRANSACTION_ABORTED ->
                    restored.plan.partitions().stream()
                            .anyMatch(plan -> !plan.state().aborted().isEmpty());
            case OLDER_PROTOCOL -> keepsSequence(restored);
            case COMMITTED_BY_A_RESTORE -> addsMarker(restored, BatchFacts.Kind.COMMIT_MARKER);
            case ABORTED_BY_A_RESTORE -> addsMarker(restored, BatchFacts.Kind.ABORT_MARKER);
        };
    }

    /// Each transaction writes one receipt. With the newer protocol, its sequence would be 0.
    private static boolean keepsSequence(Restored restored) {
        return restored.plan.partition(Topics.RECEIPTS, 0).stream()
                .flatMap(plan -> plan.state().producers().stream())
                .flatMap(producer -> producer.batches().stream())
                .anyMatch(batch -> batch.lastSequence() > 0);
    }

    private static boolean startsLater(Restored restored, String topic) {
        return restored.plan.partition(topic, 0).filter(plan -> plan.logStart() > 0).isPresent();
    }

    private static boolean deleted(Restored restored, String keyPart) {
        return restored.crash.left().changes().stream()
                .anyMatch(change -> change.content() == null && change.key().contains(keyPart));
    }

    private static boolean addsMarker(Restored restored, BatchFacts.Kind kind) {
        return restored.plan.shards().stream()
                .flatMap(shard -> shard.openings().stream())
                .flatMap(opening -> opening.markers().stream())
                .anyMatch(marker -> BatchHeader.at(marker, 0).facts().kind() == kind);
    }
}
