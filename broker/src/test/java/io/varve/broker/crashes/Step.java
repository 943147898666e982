// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// One round of a group's member: it read records of one partition, wrote others, and then
/// committed or aborted. Thread-safe.
///
/// @param offset the offset to commit
/// @param written all are acknowledged before the commit is asked for
/// @param commit never asked for when the step was aborted
record Step(
        Step.Cursor cursor,
        boolean transactional,
        long offset,
        List<Sent> read,
        List<Sent> written,
        Call commit) {
    /// The place of one committed offset.
    record Cursor(String group, TopicPartition partition) {}

    @Override
    public String toString() {
        return "step of %s in %s to offset %s (%s)"
                .formatted(cursor.group(), cursor.partition(), offset, commit);
    }
}
