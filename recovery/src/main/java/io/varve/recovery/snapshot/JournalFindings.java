// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.ShardId;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackFacts;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;

/// Makes the findings of a snapshot about journals that it cannot use. Stateless.
final class JournalFindings {
    private JournalFindings() {}

    static Finding damaged(JournalCursor.Damaged journal, Severity severity) {
        String key = journal.object().key();
        return Finding.of(
                Kind.CRC_MISMATCH,
                severity,
                key,
                "journal cannot be read: key=" + key + ", " + journal.error().getMessage());
    }

    static Finding wrongIdentity(String key, PackFacts facts, Severity severity) {
        return Finding.of(
                Kind.WRONG_IDENTITY,
                severity,
                key,
                "another object lies under this journal's key: key="
                        + key
                        + ", "
                        + facts.identity());
    }

    static Finding hole(ShardId shard, long fromIndex, long toIndex, boolean hasCheckpoint) {
        return Finding.of(
                Kind.JOURNAL_HOLE,
                Severity.LOST,
                BucketKeys.journal(shard, fromIndex),
                (shard.isMetadata()
                                ? "journals of the metadata are missing, and changes of topics, settings and users in them are lost: shard="
                                : "journals are missing, and what only they held is lost: shard=")
                        + shard
                        + ", fromIndex="
                        + fromIndex
                        + ", toIndex="
                        + toIndex
                        + (hasCheckpoint ? "" : ", no checkpoint exists"));
    }
}
