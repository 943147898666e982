// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.restore.TopicRestoreView;
import io.varve.broker.http.AdminView;
import io.varve.recovery.topic.TopicRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// What every restore of topics does in the running cluster before and after the work in the
/// bucket. Owner: one thread.
final class RestoreSteps {
    private final GroupCommits groups;
    private final Consumer<String> say;
    private final long startNs = System.nanoTime();

    RestoreSteps(Cluster cluster, Consumer<String> say) {
        this.groups = new GroupCommits(cluster);
        this.say = say;
    }

    /// The topic may have lived and gone a moment ago. What the bucket has can be restored all the
    /// same.
    void flush(List<BrokerApi> brokers, TopicRequest request) throws CommandFailure {
        for (BrokerApi each : brokers) {
            try {
                var _ = each.post("/api/v1/archive/flush?segments=false", AdminView.Flushed.class);
            } catch (CommandFailure e) {
                if (request.choice().deletedOnly()) {
                    throw e;
                }
                say.accept("the newest records may not be in the bucket: " + e.getMessage());
            }
        }
    }

    /// Tells what becomes of the readers of these groups.
    void describeReaders(List<String> names) throws CommandFailure {
        List<String> active = groups.withMembers(names);
        if (!active.isEmpty()) {
            say.accept(
                    "the members of these groups join again, and go on at the offsets that the groups get: "
                            + active);
        }
        List<String> unreached = groups.withoutMembership(names);
        if (!unreached.isEmpty()) {
            say.accept(
                    "these groups get offsets, but have no members that could be told: "
                            + unreached
                            + "; restart their readers, if any run");
        }
    }

    /// Sets the groups' offsets, and lets the cluster forget the restore. It stays unfinished while
    /// a coordinator of an earlier version refuses a group that has members.
    TopicsRestored finish(TopicRecovery.Target target, TopicRestoreView.Outcome outcome)
            throws CommandFailure {
        outcome.topics()
                .forEach(topic ->
                        say.accept("open: topic=" + topic.topic() + ", id=" + topic.topicId()));
        List<TopicRunView.Group> committed = groups.commit(outcome);
        boolean whole = committed.stream().allMatch(TopicRunView.Group::set);
        if (whole && target.upgraded()) {
            target.broker().post(target.path() + "/finish");
        }
        return new TopicsRestored(
                new TopicRunView(
                        target.info().clusterId(),
                        target.info().generation(),
                        CutView.ofTopics(outcome.cut()),
                        outcome.copied(),
                        outcome.topics(),
                        committed,
                        Duration.ofNanos(System.nanoTime() - startNs).toMillis() / 1e3,
                        List.of(),
                        PlanView.Found.all(outcome.notes().stream())),
                whole,
                !whole && target.upgraded());
    }
}
