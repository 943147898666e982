// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.transactions;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.transactions.Producers.Producer;
import io.varve.admin.transactions.Transactions.Transaction;
import io.varve.recovery.Failure;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/// Transactions that are open in a partition although no coordinator will end them. They hold
/// `read_committed` consumers back for ever. Owner: one command or one request.
public final class HangingTransactions {
    private final Cluster cluster;
    private final Admin admin;
    private final Producers producers;
    private final Transactions transactions;

    public HangingTransactions(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
        this.producers = new Producers(cluster, admin);
        this.transactions = new Transactions(cluster, admin);
    }

    /// @param topics empty for all
    public List<Producer> find(List<String> topics) throws CommandFailure {
        List<Producer> open =
                producers.of(topics, null).stream()
                        .filter(each -> each.startOffset() != null)
                        .toList();
        List<Transaction> known = known(open);
        return stillOpen(open.stream().filter(each -> owner(each, known).isEmpty()).toList());
    }

    /// @throws CommandFailure no transaction begins there, or it does not hang
    public Producer at(String topic, int partition, long startOffset) throws CommandFailure {
        List<Producer> open =
                producers.of(List.of(topic), partition).stream()
                        .filter(each -> Objects.equals(each.startOffset(), startOffset))
                        .toList();
        Optional<Transaction> owner =
                open.isEmpty() ? Optional.empty() : owner(open.getFirst(), known(open));
        if (owner.isPresent()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "the transaction does not hang: its coordinator will end it in all its partitions",
                            "to abort it now, give its id: " + owner.get().transactionalId()));
        }
        return stillOpen(open).stream()
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailure(
                                CommandFailure.Kind.NOT_FOUND,
                                new Failure(
                                        "no open transaction begins at offset "
                                                + startOffset
                                                + " of "
                                                + new TopicPartition(topic, partition),
                                        "varve transaction producers "
                                                + topic
                                                + " shows the open ones")));
    }

    /// Writes an abort marker, if the transaction still hangs.
    ///
    /// @param seen what [#at] gave
    public void abort(Producer seen) throws CommandFailure {
        Producer now =
                at(seen.topic(), seen.partition(), Objects.requireNonNull(seen.startOffset()));
        cluster.ask(
                "cannot abort the transaction in " + now.place(),
                admin.abortTransaction(
                                new AbortTransactionSpec(
                                        now.place(),
                                        now.producerId(),
                                        (short) now.producerEpoch(),
                                        Objects.requireNonNullElse(now.coordinatorEpoch(), 0)))
                        .all());
    }

    /// A transaction that ended between the first question and the coordinator's answer does not
    /// hang.
    private List<Producer> stillOpen(List<Producer> before) throws CommandFailure {
        return producers
                .in(before.stream().map(Producer::place).collect(Collectors.toSet()))
                .stream()
                .filter(now -> before.stream().anyMatch(now::hasSameTransactionAs))
                .toList();
    }

    private static Optional<Transaction> owner(Producer producer, List<Transaction> known) {
        return known.stream()
                .filter(each ->
                        each.open()
                                && each.producerId() == producer.producerId()
                                && each.partitions().contains(producer.place().toString()))
                .findFirst();
    }

    /// A list of transactions leaves out, without a word, the ids that the user may not see, and
    /// those without a coordinator. They must not pass for hanging.
    private List<Transaction> known(List<Producer> open) throws CommandFailure {
        if (open.isEmpty()) {
            return List.of();
        }
        try {
            var _ = transactions.find("varve-probe-" + Uuid.randomUuid());
            String topic = Topic.TRANSACTION_STATE_TOPIC_NAME;
            if (cluster
                    .ask(
                            "cannot describe topic " + topic,
                            admin.describeTopics(List.of(topic)).topicNameValues().get(topic))
                    .partitions()
                    .stream()
                    .anyMatch(each -> each.leader() == null || each.leader().isEmpty())) {
                throw new CommandFailure(
                        CommandFailure.Kind.UNAVAILABLE,
                        new Failure(
                                "cannot tell which transactions hang: some have no coordinator now",
                                "see varve cluster health"));
            }
        } catch (CommandFailure e) {
            throw e.kind() == CommandFailure.Kind.DENIED
                    ? new CommandFailure(
                            new Failure(
                                    "cannot tell which transactions hang: not allowed",
                                    "it takes Describe on all transactional ids and on "
                                            + Topic.TRANSACTION_STATE_TOPIC_NAME),
                            e)
                    : e;
        }
        return transactions.list(
                new ListTransactionsOptions()
                        .filterProducerIds(open.stream().map(Producer::producerId).toList()));
    }
}
