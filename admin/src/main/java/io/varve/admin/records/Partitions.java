// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;

/// Checks the number of a partition that a user chose. Stateless.
public final class Partitions {
    private Partitions() {}

    /// @param count of the topic's partitions
    public static void require(String topic, int partition, int count) throws CommandFailure {
        if (partition < 0 || partition >= count) {
            throw new CommandFailure(
                    CommandFailure.Kind.NOT_FOUND,
                    new Failure(
                            "no such partition",
                            "topic=" + topic + ", partition=" + partition,
                            "give one from 0 to " + (count - 1)));
        }
    }
}
