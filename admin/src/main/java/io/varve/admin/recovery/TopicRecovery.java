// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.restore.TopicRestoreView.Outcome;
import io.varve.broker.feature.restore.TopicRestoreView.Planned;
import io.varve.broker.feature.restore.TopicRestoreView.Preview;
import io.varve.broker.feature.restore.TopicRestoreView.State;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.recovery.Failure;
import io.varve.recovery.topic.TopicRequest;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The course of `recover run --topic` and `topic undelete`: plan, ask, restore, set the groups'
/// offsets. A command that was killed after the topics were opened is finished by its repetition.
/// Owner: one thread.
public final class TopicRecovery {
    private final Operator operator;
    private final Cluster cluster;
    private final TopicRequest request;

    private final InstantSource clock;

    /// Where the topics come from.
    public interface Source {

        /// Whether it is the running cluster's own bucket.
        boolean isOwn(ClusterInfo info) throws CommandFailure;

        /// For work on this machine.
        CommandWork.Buckets open(ClusterInfo info, boolean own) throws CommandFailure;
    }

    /// The person who is told and asked.
    public interface Operator {
        void say(String message);

        /// Told before the question.
        void show(RetentionView retention);

        /// Told before the question, when new records would take offsets that clients may have
        /// read.
        void recommendGap(long offsets);

        /// Nothing is to be changed.
        boolean dryRun();

        boolean agrees(String intent) throws CommandFailure;
    }

    /// @param force has no effect, and is accepted where it once had one
    public TopicRecovery(
            Cluster cluster,
            Operator operator,
            TopicRequest request,
            boolean force,
            InstantSource clock)
            throws CommandFailure {
        if (force && !request.withGroups()) {
            throw new CommandFailure("--force goes with --cluster or --with-groups only");
        }
        this.operator = operator;
        this.cluster = cluster;

        this.request = request;

        this.clock = clock;
    }

    /// @param typed what else tells this command from others, as it was typed
    /// @param copy copy the records also within the cluster's bucket
    /// @return empty when nothing was done
    public Optional<TopicsRestored> run(Source source, String typed, boolean copy)
            throws CommandFailure {

        String words =
                List.of(
                                request.choice(),
                                request.naming(),
                                request.withGroups(),
                                request.offsetGap(),
                                typed,
                                copy)
                        .toString();
        String run =
                UUID.nameUUIDFromBytes(words.getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .replace("-", "");
        TopicRun target = new TopicRun(cluster, run, operator::say);
        ClusterInfo info = target.info();
        Optional<State> state = target.askState();
        Optional<Outcome> unfinished = state.map(State::unfinished);
        if (unfinished.isPresent()) {
            operator.say("an earlier try of this command has opened the topics already");
            return operator.dryRun()
                    ? Optional.empty()
                    : Optional.of(target.finish(unfinished.get()));
        }
        String older =
                "a broker is of an earlier version, or does not answer: broker="
                        + state.map(State::olderBroker).orElse(info.nodeId());
        if (!target.upgraded() && request.naming().inPlace()) {
            throw new CommandFailure(
                    new Failure(
                            "--in-place is not possible now: " + older,
                            "finish the upgrade, or give --as NEW"));
        }
        boolean own = source.isOwn(info);
        if (own || request.naming().inPlace()) {
            target.flush(request);
        }
        boolean borrows = own && !copy && target.upgraded();
        if (borrows) {
            Optional<TopicWork> planned = TopicWork.ByBroker.planned(target, request);
            if (planned.isPresent()) {
                return run(target, planned.get(), "nothing is copied");
            }
            operator.say(
                    "the plan is too large for the broker's heap, so this machine makes it, and needs access to the bucket");
        } else if (own && !copy) {
            operator.say("the records must be copied: " + older);
        }
        try (CommandWork work =
                new CommandWork(
                        source.open(info, own), target, request, operator::say, borrows, clock)) {
            return run(
                    target,
                    work,
                    borrows
                            ? "nothing is copied"
                            : "this machine copies all records into " + info.bucket());
        }
    }

    private Optional<TopicsRestored> run(TopicRun target, TopicWork work, String how)
            throws CommandFailure {
        Preview preview = work.plan();
        preview.notes().forEach(operator::say);
        operator.show(RetentionView.ofTopics(preview.defaultsKnown(), preview.retention()));
        target.describeReaders(preview.groups());
        if (request.naming().inPlace()
                && request.offsetGap() == 0
                && preview.recommendedOffsetGap() > 0) {
            operator.recommendGap(preview.recommendedOffsetGap());
        }
        // An undelete takes nothing away, and has never asked.
        boolean asks =
                !request.choice().deletedOnly() || request.naming().inPlace() || operator.dryRun();
        if (asks && !operator.agrees(intent(preview) + "; " + how)) {
            return Optional.empty();
        }
        return Optional.of(target.finish(work.run()));
    }

    private String intent(Preview preview) {
        List<String> parts = new ArrayList<>();
        for (Planned topic : preview.topics()) {
            parts.add(
                    topic.from()
                            + (topic.deleted() ? " (deleted)" : " (alive)")
                            + " as "
                            + topic.topic()
                            + ", partitions="
                            + topic.partitions()
                            + ", bytes="
                            + topic.bytes()
                            + (topic.replaces() == null
                                    ? ""
                                    : ", and DELETE the present "
                                            + topic.topic()
                                            + "."
                                            + topic.replaces()));
        }
        CutView cut = CutView.ofTopics(preview.cut());
        if (cut != null) {
            parts.add(cut.textOfTopics());
        }
        if (!preview.groups().isEmpty()) {
            parts.add("set the offsets of groups " + preview.groups());
        }
        return String.join("; ", parts);
    }
}
