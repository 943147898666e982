// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// The topics that the clients always use. Stateless.
///
/// ```
/// requests ─ booker (transactions) ─► debits, credits, balances
/// debits ─ notifier (transactions of the older protocol) ─► receipts, balances
/// requests ─ copier (plain commits) ─► copies
/// ```
final class Topics {
    static final String REQUESTS = "requests";
    static final String DEBITS = "debits";

    /// Also gets plain records, between the transactional ones.
    static final String CREDITS = "credits";

    static final String BALANCES = "balances";
    static final String RECEIPTS = "receipts";
    static final String COPIES = "copies";

    /// Compacted, with plain records and tombstones.
    static final String TABLE = "table";

    static final String EXPIRING = "expiring";

    /// Its records are a month old. Only the brokers' settings keep them.
    static final String OLD = "old";

    /// Only in the lives that have an [Undoer].
    static final String UNDONE = "undone";

    static final Set<String> WITH_TRANSACTIONS = Set.of(DEBITS, CREDITS, BALANCES, RECEIPTS);

    private Topics() {}

    static List<ToldTopic> all() {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01");
        return List.of(
                new ToldTopic(REQUESTS, 3, Map.of()),
                new ToldTopic(DEBITS, 2, Map.of()),
                new ToldTopic(CREDITS, 2, Map.of()),
                new ToldTopic(BALANCES, 2, compacted),
                new ToldTopic(RECEIPTS, 1, Map.of()),
                new ToldTopic(COPIES, 2, Map.of()),
                new ToldTopic(TABLE, 1, compacted),
                new ToldTopic(EXPIRING, 1, Map.of("retention.ms", "1000")),
                new ToldTopic(OLD, 1, Map.of()));
    }
}
