// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.rehearsal;

import java.util.Optional;

/// How many records a rehearsal reads. Each level includes the ones before it.
public enum RehearsalLevel {
    /// Topics, settings, the start and end offset of each partition, and group offsets.
    ends(
            "the records, apart from the first ones of one partition; --level samples reads some of each partition, --level bytes all"),
    /// The first and last records of each partition, and some in between.
    samples(
            "the records between the samples, and which transactions are visible; --level bytes reads them all"),
    /// Every record and transaction, as `recover verify`.
    bytes("");

    private final String notChecked;

    RehearsalLevel(String notChecked) {
        this.notChecked = notChecked;
    }

    Optional<String> notChecked() {
        return Optional.of(notChecked).filter(text -> !text.isEmpty());
    }
}
