// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

/// Who wrote a batch. Decides which checks apply, as Kafka's AppendOrigin does.
public enum Origin {
    /// A producer: everything is checked; exactly one batch per append; no control batches.
    CLIENT,
    /// A coordinator or the controller inside this broker: markers and several batches are allowed;
    /// sequences are not checked.
    COORDINATOR,
    /// A link: batches of one leader epoch and without a hole, which keep all their bytes. The
    /// first must begin at the partition's end. Only their checksums are checked.
    LINK,
    /// The end of a link: a marker for a transaction that its source left open.
    LINK_END
}
