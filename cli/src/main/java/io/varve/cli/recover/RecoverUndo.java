// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupSeeks;
import io.varve.admin.groups.SeekPlan;
import io.varve.admin.groups.SeekTarget;
import io.varve.admin.recovery.RecordUndo;
import io.varve.admin.recovery.SettingUndo;
import io.varve.admin.recovery.TimelineView;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.recovery.history.Event;
import io.varve.recovery.history.PastOffsets;
import io.varve.recovery.history.Timeline;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.topic.TopicRequest;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve recover undo`
@Command(
        name = "undo",
        description =
                "Reverses one event of recover list, and nothing else: a setting gets its value again, a group its offsets, and a topic its records.",
        footer = {
            "",
            "Examples:",
            "  varve recover undo mjq3k1zt-04f2a9c1 --dry-run --bucket file:///var/lib/varve/bucket"
        })
final class RecoverUndo implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final BucketAccess bucket = new BucketAccess();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "EVENT", description = "as under ID in recover list")
    private String id = "";

    /// What is printed for a setting or a group.
    record Undone(String event, String what, List<String> warnings, boolean done) {}

    @Override
    public Integer call() throws CommandFailure {
        Instant time = Event.timeOf(id).orElseThrow(this::noSuchEvent);
        dialogue().requireSameCluster();
        TimelineView view =
                TimelineView.of(
                        bucket.url(),
                        bucket.read(
                                "cannot read the history",
                                store ->
                                        Timeline.read(
                                                store, new Timeline.Query(time, time, Set.of()))),
                        Integer.MAX_VALUE);
        TimelineView.Row event = view.event(id).orElseThrow(this::noSuchEvent);
        return switch (Event.Kind.of(event.kind())) {
            case SETTING_CHANGED -> undoSetting(event);
            case GROUP_RESET, GROUP_DELETED, OFFSETS_DELETED -> undoOffsets(event);
            case TOPIC_DELETED -> undelete(view, event);
            case RECORDS_DELETED, RECORDS_EXPIRED, RECORDS_CUT, RECORDS_LEFT_OUT ->
                    dialogue().undo(RecordUndo.requestFor(event));
            case TOPIC_GROWN -> throw onlyByRestore(event);
            case TOPIC_CREATED ->
                    throw new CommandFailure(
                            "this would delete the topic with all its records; if you mean that: varve topic delete "
                                    + event.topic());
            case CLUSTER_RESTORED ->
                    throw new CommandFailure(
                            "only another restore of the cluster reverses this: varve recover plan --cluster --at TIME");
        };
    }

    private UndoDialogue dialogue() {
        return new UndoDialogue(output, bucket, cluster, confirmation);
    }

    private CommandFailure noSuchEvent() {
        return new CommandFailure(
                CommandFailure.Kind.NOT_FOUND,
                "no such event in the restore window: "
                        + id
                        + "; varve recover list shows the ids");
    }

    private int undoSetting(TimelineView.Row event) throws CommandFailure {
        try (Admin admin = cluster.admin()) {
            SettingUndo undo = new SettingUndo(cluster, admin);
            SettingUndo.Plan plan = undo.plan(Objects.requireNonNull(event.setting()));
            if (plan.changesNothing()) {
                output.print(
                        new Undone(event.id(), plan.text(), List.of(), true), plan.text() + "\n");
                return ExitCode.DONE;
            }
            plan.warnings().forEach(warning -> output.say("warning: " + warning));
            boolean granted = confirmation.granted(output, plan.text());
            if (granted) {
                undo.apply(plan);
            }
            return report(new Undone(event.id(), plan.text(), plan.warnings(), granted));
        }
    }

    /// Only the partitions that the event has touched go back.
    private int undoOffsets(TimelineView.Row event) throws CommandFailure {
        String group = Objects.requireNonNull(event.group());
        if (event.at() == null) {
            throw new CommandFailure("the time before this event is not in the restore window");
        }
        PastOffsets before = past(group, event.at());
        List<String> touched = before.changedBy(past(group, event.lastTime()));
        if (touched.isEmpty()) {
            throw new CommandFailure(
                    "the bucket does not tell which offsets this event has changed; all go back with varve group seek --as-of "
                            + event.at());
        }
        try (Admin admin = cluster.admin()) {
            GroupSeeks seeks = new GroupSeeks(cluster, admin);
            SeekPlan plan =
                    seeks.plan(
                            group,
                            touched,
                            new SeekTarget.AsOf(before, false, ZoneId.systemDefault()),
                            note -> output.say("warning: " + note));
            String what =
                    "set "
                            + plan.partitions().size()
                            + " offsets of group "
                            + group
                            + " back: it reads "
                            + plan.repeated()
                            + " offsets again and skips "
                            + plan.skipped()
                            + (plan.active() ? "; its members are removed, and join again" : "");
            boolean granted = confirmation.granted(output, what);
            if (granted) {
                seeks.apply(plan);
            }
            return report(new Undone(event.id(), what, plan.notes(), granted));
        }
    }

    private PastOffsets past(String group, String time) throws CommandFailure {
        return bucket.read(
                "cannot read the offsets of group " + group,
                store -> PastOffsets.read(store, group, Instant.parse(time)));
    }

    private int undelete(TimelineView view, TimelineView.Row event) throws CommandFailure {
        String topic = view.deletedBy(event).orElseThrow(() -> onlyByRestore(event)).fullName();
        return new TopicDialogue(output, cluster, confirmation)
                .restore(
                        TopicRequest.of(
                                new TopicRequest.Choice(List.of(topic), true),
                                Moment.NEWEST_TICK,
                                TopicRequest.Naming.OWN,
                                true,
                                0),
                        false,
                        new NamedBucket(bucket, null, null),
                        "",
                        false);
    }

    private static CommandFailure onlyByRestore(TimelineView.Row event) {
        return new CommandFailure(
                event.at() == null
                        ? "the time before this event is not in the restore window"
                        : "only a restore reverses this, and it leaves out what was written later: varve recover run --topic "
                                + Objects.requireNonNullElse(event.topic(), "NAME")
                                + " --at "
                                + event.wayBack()
                                + ", with --as NEW for a topic beside it, or with --in-place");
    }

    private int report(Undone undone) {
        output.print(undone, (undone.done() ? undone.what() : "nothing changed") + "\n");
        return undone.done() || confirmation.dryRun() ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }
}
