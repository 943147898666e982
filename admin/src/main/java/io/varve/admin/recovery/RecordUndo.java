// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.undo.UndoReport;
import io.varve.broker.feature.undo.UndoRequest;
import io.varve.broker.feature.undo.UndoRoutes;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.objectstore.Causes;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.undo.KeyRepair;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// An undo that leaves its topics in their place. The broker puts records back or leaves them out;
/// the keys of compacted topics are written from here, as by any client. Every step may be
/// repeated. Owner: one command or one request.
public final class RecordUndo {
    private final Cluster cluster;
    private final UndoRequest request;

    /// What was done, or would be.
    ///
    /// @param keys that get another value, by compacted topic
    public record Result(UndoReport report, Map<String, Long> keys, boolean done) {
        /// One sentence for each topic.
        public List<String> lines() {
            return report.topics().stream().map(this::line).toList();
        }

        private String line(UndoReport.Topic topic) {
            String offsets = topic.offsets() + " offsets in " + topic.partitions() + " partitions";
            Long written = keys.get(topic.topic());
            return topic.topic()
                    + ": "
                    + switch (report.kind()) {
                        case PUT_BACK ->
                                offsets
                                        + (done ? " are back" : " come back")
                                        + " in front of the present records";
                        case LEAVE_OUT -> offsets + " are left out";
                        case TAKE_BACK -> offsets + " can be read again";
                    }
                    + (!topic.compacted()
                            ? ""
                            : written == null
                                    ? ", and keys get their values again"
                                    : ", and "
                                            + written
                                            + " keys "
                                            + (done ? "were" : "are")
                                            + " written again");
        }
    }

    public RecordUndo(Cluster cluster, UndoRequest request) {
        this.cluster = cluster;
        this.request = request;
    }

    /// The request that reverses an event about records.
    public static UndoRequest requestFor(TimelineView.Row event) throws CommandFailure {
        String topic = event.topic();
        HiddenStretch.Times stretch = event.stretch();
        if (topic != null && stretch != null) {
            return UndoRequest.takingBack(topic, stretch);
        }
        if (event.at() == null) {
            throw new CommandFailure("the time before this event is not in the restore window");
        }
        if (topic == null) {
            throw new CommandFailure(
                    new Failure(
                            "this event is of several topics",
                            "name those that you mean: varve recover run --topic NAME --at "
                                    + event.wayBack()
                                    + " --in-place --keep-later"));
        }
        UndoRequest.When before =
                event.cut() != null
                        ? new UndoRequest.When(null, event.cut())
                        : UndoRequest.When.at(Instant.parse(event.at()).toEpochMilli());
        // An empty stretch of tombstones: those that clients wrote are no part of the event.
        return new UndoRequest(UndoRequest.Kind.PUT_BACK, List.of(topic), before, before);
    }

    /// Changes nothing, and counts no keys.
    public Result plan() throws CommandFailure {
        return new Result(ask(UndoRoutes.PLAN_PATH), Map.of(), false);
    }

    /// The broker's part alone.
    public Result runWithoutKeys() throws CommandFailure {
        return new Result(ask(UndoRoutes.RUN_PATH), Map.of(), true);
    }

    /// A plan with the number of keys, where the bucket tells it before the run.
    ///
    /// @param store the cluster's bucket
    public Result counted(Result plan, ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        Map<String, Long> keys = new TreeMap<>();
        for (UndoReport.Topic topic :
                request.kind() == UndoRequest.Kind.LEAVE_OUT
                        ? List.<UndoReport.Topic>of()
                        : withKeys(plan.report())) {
            KeyRepair repair = repair(plan.report(), topic, store);
            keys.put(topic.topic(), 0L);
            for (int partition : repair.partitions()) {
                keys.merge(
                        topic.topic(),
                        (long) repair.writes(partition).lastOffsets().size(),
                        Long::sum);
            }
        }
        return new Result(plan.report(), keys, false);
    }

    /// A stretch is taken back last: until then, its rows tell a repeated run which keys are meant.
    ///
    /// @param login of the clients that write the keys
    public Result run(ObjectStore store, Properties login)
            throws CommandFailure, ObjectStoreException, RecoveryException {
        boolean keysFirst = request.kind() == UndoRequest.Kind.TAKE_BACK;
        UndoReport first = ask(keysFirst ? UndoRoutes.PLAN_PATH : UndoRoutes.RUN_PATH);
        Map<String, Long> keys = new TreeMap<>();
        for (UndoReport.Topic topic : withKeys(first)) {
            keys.put(topic.topic(), write(repair(first, topic, store), topic.topic(), login));
        }
        return new Result(keysFirst ? ask(UndoRoutes.RUN_PATH) : first, keys, true);
    }

    private static List<UndoReport.Topic> withKeys(UndoReport report) {
        return report.topics().stream()
                .filter(topic -> topic.compacted() && report.from() != null)
                .toList();
    }

    private KeyRepair repair(UndoReport report, UndoReport.Topic topic, ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        Uuid id = Uuid.fromString(topic.topicId());
        UndoReport.Cut from = Objects.requireNonNull(report.from());
        UndoReport.Cut until = report.until();
        return switch (request.kind()) {
            case PUT_BACK ->
                    KeyRepair.ofDeleted(
                            store, id, from.tick(), until == null ? null : until.tick());
            case LEAVE_OUT ->
                    KeyRepair.ofStretch(
                            store,
                            id,
                            from.tick(),
                            new HiddenStretch.Times(
                                    from.timeMs(), Objects.requireNonNull(until).timeMs()),
                            false);
            case TAKE_BACK -> KeyRepair.ofStretch(store, id, from.tick(), request.stretch(), true);
        };
    }

    private static long write(KeyRepair repair, String topic, Properties login)
            throws CommandFailure, ObjectStoreException, RecoveryException {
        long written = 0;
        KeyWriter.Clients clients = null;
        try {
            for (int partition : repair.partitions()) {
                KeyRepair.Writes writes = repair.writes(partition);
                if (!writes.lastOffsets().isEmpty()) {
                    clients = clients == null ? KeyWriter.Clients.of(login, topic) : clients;
                    var writer =
                            new KeyWriter(
                                    clients,
                                    new TopicPartition(topic, partition),
                                    writes.lastOffsets(),
                                    writes.uncheckedFrom());
                    writes.forEach(writer::add);
                    written += writer.finish();
                }
            }
            return written;
        } catch (KafkaException e) {
            throw new CommandFailure(
                    new Failure(
                            "not all keys were written",
                            "topic=" + topic + ", " + Causes.of(e),
                            "it takes Read and Write on the topic, and Write on the transactional id "
                                    + KeyWriter.Clients.TRANSACTIONAL_ID
                                    + topic
                                    + ". Run it again, it goes on where it was"),
                    e);
        } finally {
            if (clients != null) {
                clients.close();
            }
        }
    }

    private UndoReport ask(String path) throws CommandFailure {
        return cluster.brokers().getFirst().post(path, request, UndoReport.class);
    }
}
