// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.recovery.CutView;
import io.varve.admin.recovery.PlanView;
import io.varve.admin.recovery.PlanView.Found;
import io.varve.admin.recovery.PlanView.Lowered;
import io.varve.admin.recovery.PlanView.Partition;
import io.varve.admin.recovery.PlanView.Topic;
import io.varve.admin.recovery.RunView;
import io.varve.admin.recovery.TopicRunView;
import io.varve.broker.feature.restore.TopicRestoreView;
import io.varve.cli.shell.Table;
import io.varve.recovery.restore.RecoveryPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What plan and run have in common when people read them. Stateless.
final class ReportText {
    private static final int LISTED_MAX = 20;

    private ReportText() {}

    static String plan(PlanView plan) {
        StringBuilder text = new StringBuilder();
        text.append("cluster ").append(plan.clusterId());
        text.append(", generation ")
                .append(plan.prepared() ? plan.generation() : plan.restoredFrom());
        text.append(
                plan.prepared()
                        ? ": its restore is ready, start brokers on empty directories"
                        : " would become generation " + plan.generation());
        text.append("\nrestored until: ").append(orNone(plan.restoredUntil()));
        text.append(
                plan.consistent()
                        ? ", a consistent cut of all shards"
                        : ", no consistent cut: each shard ends where its journals end");
        text.append("\nlast heartbeat: ").append(orNone(plan.lastSignOfLife()));
        text.append("\n\n").append(topics(plan.topics()));
        text.append('\n').append(shards(plan.shards()));
        text.append("\ngroups: ").append(plan.groups().size()).append('\n');
        text.append(lowered(plan.lowered())).append(recommended(plan));
        text.append(RecoveryPlan.READERS_WITHOUT_GROUP).append('\n');
        text.append(lost(plan.lost(), plan.notes(), plan.cut()))
                .append(plan.cut() == null ? plan.rpo().text() : plan.cut().text())
                .append(notes(plan.notes()));
        text.append("cost: requests=").append(plan.cost().requests());
        text.append(", bytesRead=").append(plan.cost().bytesRead());
        text.append("; a run puts about ").append(plan.cost().runPuts()).append(" objects\n");
        return text.toString();
    }

    static String run(RunView view) {
        StringBuilder text = new StringBuilder();
        text.append("generation ")
                .append(view.generation())
                .append(" is ready, from generation ")
                .append(view.restoredFrom());
        text.append("; brokers started on empty directories with this bucket open it\n\n");
        text.append(topics(view.topics())).append('\n');
        text.append(lowered(view.lowered()))
                .append(lost(view.lost(), view.notes(), view.cut()))
                .append(notes(view.notes()));
        if (view.restoredUntil() != null) {
            text.append("restored until: ").append(view.restoredUntil()).append('\n');
        }
        text.append(view.cut() == null ? view.rpo().text() : view.cut().text());
        if (view.rto() != null) {
            text.append(view.rto().text());
        }
        return text.toString();
    }

    static String run(TopicRunView view) {
        Table table = new Table("TOPIC", "PARTITION", "LOG-START", "END", "RECORDS", "BYTES");
        view.topics()
                .forEach(topic ->
                        topic.partitions()
                                .forEach(p ->
                                        table.row(
                                                topic.topic(),
                                                p.partition(),
                                                p.logStartOffset(),
                                                p.endOffset(),
                                                p.records(),
                                                p.bytes())));
        StringBuilder text = new StringBuilder(table.toString());
        if (view.cut() != null) {
            text.append(view.cut().textOfTopics()).append('\n');
        }
        for (TopicRestoreView.Topic topic : view.topics()) {
            if (topic.replacedTopicId() != null) {
                text.append("the replaced topic comes back with: varve topic undelete ")
                        .append(topic.topic())
                        .append('.')
                        .append(topic.replacedTopicId())
                        .append(" --as NEW\n");
            }
        }
        for (TopicRunView.Group group : view.groups()) {
            text.append("group ")
                    .append(group.group())
                    .append(group.set() ? ": offsets set: " : ": has members, offsets NOT set: ")
                    .append(group.offsets())
                    .append('\n');
        }
        return text
                + "open after "
                + view.seconds()
                + " s"
                + (view.copied() ? "" : ", nothing was copied")
                + "\n"
                + notes(view.notes());
    }

    static String topics(List<Topic> topics) {
        Table table =
                new Table(
                        "TOPIC",
                        "PARTITION",
                        "LOG-START",
                        "ARCHIVED-END",
                        "END",
                        "ARCHIVED-BYTES",
                        "JOURNALED-BYTES",
                        "ORIGIN");
        for (Topic topic : topics) {
            for (Partition partition : topic.partitions()) {
                table.row(
                        topic.topic(),
                        partition.partition(),
                        partition.logStartOffset(),
                        partition.archivedEndOffset(),
                        partition.endOffset(),
                        partition.archivedBytes(),
                        partition.journaledBytes(),
                        partition.origin());
            }
        }
        return table.toString();
    }

    private static String shards(List<PlanView.Shard> shards) {
        Table table = new Table("SHARD", "PARTITIONS", "RESTORED-UNTIL", "LOST-AT-MOST");
        shards.forEach(shard ->
                table.row(
                        shard.shard(),
                        shard.partitions(),
                        orNone(shard.restoredUntil()),
                        shard.rpoSeconds() == null ? "unknown" : shard.rpoSeconds() + " s"));
        return table.toString();
    }

    /// Says "nothing" only if no note names records that are left out.
    static String lost(List<Found> lost, List<Found> notes, @Nullable CutView cut) {
        if (cut != null && lost.isEmpty()) {
            return "lost: nothing up to the cut\n";
        }
        boolean leftOut = notes.stream().anyMatch(Found::leavesOut);
        return lost.isEmpty() && leftOut ? "left out: records that the notes name\n" : lost(lost);
    }

    /// Every loss is named: none is left out.
    static String lost(List<Found> lost) {
        if (lost.isEmpty()) {
            return "lost: nothing that the bucket ever held\n";
        }
        return "LOST OR DAMAGED: " + lost.size() + "\n" + lines(lost);
    }

    static String lowered(List<Lowered> lowered) {
        if (lowered.isEmpty()) {
            return "";
        }
        Table table = new Table("GROUP", "TOPIC", "PARTITION", "COMMITTED", "LOWERED-TO");
        lowered.forEach(offset ->
                table.row(
                        offset.group(),
                        offset.topic(),
                        offset.partition(),
                        offset.fromOffset(),
                        offset.toOffset()));
        return "group offsets behind the restored end, lowered to it:\n" + table;
    }

    private static String recommended(PlanView plan) {
        long offsetGap = plan.recommendedOffsetGap();
        return offsetGap == 0
                ? ""
                : (plan.cut() == null ? "groups were" : "readers may be")
                        + " ahead of what is restored: --offset-gap "
                        + offsetGap
                        + " keeps new records from taking offsets that were read before\n";
    }

    static String notes(List<Found> notes) {
        if (notes.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder("notes: " + notes.size() + "\n");
        text.append(lines(notes.subList(0, Math.min(notes.size(), LISTED_MAX))));
        if (notes.size() > LISTED_MAX) {
            text.append("  and ").append(notes.size() - LISTED_MAX).append(" more: -o json\n");
        }
        return text.toString();
    }

    /// What to do comes once for several in a row.
    private static String lines(List<Found> found) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < found.size(); i++) {
            Found each = found.get(i);
            text.append("  ").append(each.severity()).append(' ').append(each.kind()).append(": ");
            text.append(each.message());
            if (each.topic() != null) {
                text.append(", partition=").append(each.topic()).append('/');
                text.append(each.partition());
            }
            Long base = each.baseOffset();
            Long end = each.endOffset();
            if (base != null && end != null && base < end) {
                text.append(", offsets=[").append(base).append(", ").append(end).append(')');
            }
            if (!each.message().contains(each.key())) {
                text.append(": ").append(each.key());
            }
            text.append('\n');
            if (i + 1 == found.size() || !found.get(i + 1).remedy().equals(each.remedy())) {
                text.append("      ").append(each.remedy()).append('\n');
            }
        }
        return text.toString();
    }

    private static String orNone(@Nullable String time) {
        return time == null ? "none" : time;
    }
}
