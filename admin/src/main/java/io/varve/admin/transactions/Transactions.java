// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.transactions;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.Nearest;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.jspecify.annotations.Nullable;

/// Transactions as their coordinators know them. Owner: one command or one request.
public record Transactions(Cluster cluster, Admin admin) {
    private static final Set<TransactionState> OPEN =
            Set.of(
                    TransactionState.ONGOING,
                    TransactionState.PREPARE_COMMIT,
                    TransactionState.PREPARE_ABORT,
                    TransactionState.PREPARE_EPOCH_FENCE);

    /// The latest transaction of a transactional id.
    ///
    /// @param open whether it may still hold `read_committed` consumers back
    /// @param startedAt null unless it is open
    /// @param partitions in which it is open, as `orders-0`
    public record Transaction(
            String transactionalId,
            String state,
            boolean open,
            long producerId,
            int producerEpoch,
            int coordinator,
            long timeoutMs,
            @Nullable String startedAt,
            List<String> partitions) {}

    /// By id.
    ///
    /// @param olderThan only those that are open, and were for so long; null for all ids
    public List<Transaction> list(@Nullable Duration olderThan) throws CommandFailure {
        return list(
                olderThan == null
                        ? new ListTransactionsOptions()
                        : new ListTransactionsOptions()
                                .filterStates(OPEN)
                                .filterOnDuration(olderThan.isZero() ? -1 : olderThan.toMillis()));
    }

    List<Transaction> list(ListTransactionsOptions options) throws CommandFailure {
        List<String> ids = ids(options);
        DescribeTransactionsResult described = admin.describeTransactions(ids);
        List<Transaction> found = new ArrayList<>();
        for (String id : ids) {
            described(id, described).ifPresent(found::add);
        }
        return found;
    }

    private List<String> ids(ListTransactionsOptions options) throws CommandFailure {
        return cluster
                .ask("cannot list transactions", admin.listTransactions(options).all())
                .stream()
                .map(TransactionListing::transactionalId)
                .distinct()
                .sorted()
                .toList();
    }

    public Transaction describe(String id) throws CommandFailure {
        Optional<Transaction> found = find(id);
        if (found.isEmpty()) {
            throw Nearest.noSuch(
                    "transactional id",
                    id,
                    ids(new ListTransactionsOptions()),
                    "varve transaction list shows what there is");
        }
        return found.get();
    }

    Optional<Transaction> find(String id) throws CommandFailure {
        return described(id, admin.describeTransactions(List.of(id)));
    }

    private Optional<Transaction> described(String id, DescribeTransactionsResult described)
            throws CommandFailure {
        try {
            TransactionDescription found =
                    cluster.ask(
                            "cannot describe transactional id " + id, described.description(id));
            boolean open = OPEN.contains(found.state());
            return Optional.of(
                    new Transaction(
                            id,
                            found.state().toString(),
                            open,
                            found.producerId(),
                            found.producerEpoch(),
                            found.coordinatorId(),
                            found.transactionTimeoutMs(),
                            open && found.transactionStartTimeMs().isPresent()
                                    ? Instant.ofEpochMilli(
                                                    found.transactionStartTimeMs().getAsLong())
                                            .toString()
                                    : null,
                            found.topicPartitions().stream()
                                    .sorted(Producers.ORDER)
                                    .map(TopicPartition::toString)
                                    .toList()));
        } catch (CommandFailure e) {
            if (e.getCause() instanceof TransactionalIdNotFoundException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// @throws CommandFailure there is no such id, or it has nothing to abort
    public Transaction ongoing(String id) throws CommandFailure {
        Transaction found = describe(id);
        if (!found.state().equals(TransactionState.ONGOING.toString())) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "no transaction is ongoing",
                            "id=" + id + ", state=" + found.state(),
                            "varve transaction find-hanging finds those that no coordinator knows"));
        }
        return found;
    }

    /// Aborts it in all its partitions, and fences its producer.
    ///
    /// @param seen what [#ongoing] gave; a later transaction of that id is left alone
    public void abort(Transaction seen) throws CommandFailure {
        String id = seen.transactionalId();
        if (!Objects.equals(ongoing(id).startedAt(), seen.startedAt())) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "that transaction has ended meanwhile",
                            "id=" + id,
                            "nothing was changed"));
        }
        cluster.ask(
                "cannot abort the transaction of " + id,
                admin.forceTerminateTransaction(id).result());
    }
}
