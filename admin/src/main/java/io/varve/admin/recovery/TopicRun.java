// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.restore.TopicRestoreRoutes;
import io.varve.broker.feature.restore.TopicRestoreView;
import io.varve.broker.http.AdminView;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.recovery.topic.TopicRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One restore of topics in the running cluster. The command and the console both take these steps:
/// [#flush], a plan, its run, and [#finish]. Owner: one thread.
final class TopicRun {
    private final List<BrokerApi> brokers;
    private final ClusterInfo info;
    private final String name;
    private final GroupCommits groups;
    private final Consumer<String> say;
    private final long startNs = System.nanoTime();
    private boolean upgraded = true;

    /// @param name the same for each repetition of the restore
    TopicRun(Cluster cluster, String name, Consumer<String> say) throws CommandFailure {
        this.brokers = cluster.brokers();
        this.info = broker().get("/api/v1/cluster", ClusterInfo.class);
        this.name = name;
        this.groups = new GroupCommits(cluster);
        this.say = say;
    }

    BrokerApi broker() {
        return brokers.getFirst();
    }

    ClusterInfo info() {
        return info;
    }

    String name() {
        return name;
    }

    String path() {
        return TopicRestoreRoutes.PATH + name;
    }

    /// Asks what an earlier try did, and which versions run. A broker of an earlier version tells
    /// nothing.
    Optional<TopicRestoreView.State> askState() throws CommandFailure {
        Optional<TopicRestoreView.State> state =
                broker().find(path(), TopicRestoreView.State.class);
        upgraded = state.filter(known -> known.olderBroker() == null).isPresent();
        return state;
    }

    /// Whether all brokers can borrow and replace topics, as far as [#askState] knows.
    boolean upgraded() {
        return upgraded;
    }

    /// Lets the cluster forget the restore.
    void forget() throws CommandFailure {
        broker().post(path() + "/finish");
    }

    /// The topic may have lived and gone a moment ago. What the bucket has can be restored all the
    /// same.
    void flush(TopicRequest request) throws CommandFailure {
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
    TopicsRestored finish(TopicRestoreView.Outcome outcome) throws CommandFailure {
        outcome.topics()
                .forEach(topic ->
                        say.accept("open: topic=" + topic.topic() + ", id=" + topic.topicId()));
        List<TopicRunView.Group> committed = groups.commit(outcome);
        boolean whole = committed.stream().allMatch(TopicRunView.Group::set);
        if (whole && upgraded) {
            forget();
        }
        return new TopicsRestored(
                new TopicRunView(
                        info.clusterId(),
                        info.generation(),
                        CutView.ofTopics(outcome.cut()),
                        outcome.copied(),
                        outcome.topics(),
                        committed,
                        Duration.ofNanos(System.nanoTime() - startNs).toMillis() / 1e3,
                        List.of(),
                        PlanView.Found.all(outcome.notes().stream())),
                whole,
                !whole && upgraded);
    }
}
