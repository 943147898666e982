// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.rehearsal;

import io.varve.admin.recovery.Rpo;
import io.varve.admin.recovery.RunView;
import io.varve.objectstore.TimeText;
import io.varve.recovery.Finding;
import io.varve.recovery.verify.Verification.Mismatch;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A rehearsal as it is printed. Times are ISO-8601 UTC.
///
/// @param generation the one that was restored
/// @param at, point the moment that was asked for; neither for the newest state
/// @param problems why it failed; the first ones of `problemCount`
/// @param copy with `--keep`, if it passed
public record RehearsalView(
        Verdict verdict,
        String bucket,
        @Nullable String clusterId,
        @Nullable Integer generation,
        String version,
        String startedAt,
        String finishedAt,
        RehearsalLevel level,
        @Nullable String at,
        @Nullable String point,
        @Nullable String restoredUntil,
        Rpo rpo,
        RunView.@Nullable Rto rto,
        Checked checked,
        int problemCount,
        List<Problem> problems,
        List<String> warnings,
        List<String> notChecked,
        @Nullable Copy copy) {

    public enum Verdict {
        passed,
        failed
    }

    /// @param records read by a consumer and compared with the bucket
    /// @param writes records that a producer wrote
    /// @param resumedGroup went on reading at its committed offset
    public record Checked(
            long partitions, long records, int groups, int writes, @Nullable String resumedGroup) {
        static final Checked NOTHING = new Checked(0, 0, 0, 0, null);
    }

    /// @param what a kind of finding of a plan, a mismatch of `recover verify`, or the step that
    ///   failed
    /// @param subject object, topic, partition or group
    public record Problem(String what, String subject, String message) {
        static Problem of(Finding finding) {
            return new Problem(
                    finding.kind().label(),
                    finding.key(),
                    finding.message() + "; " + finding.remedy());
        }

        static Problem of(Mismatch mismatch) {
            return new Problem(mismatch.what().label(), mismatch.subject(), mismatch.message());
        }
    }

    /// @param commandConfig file with a login that may do everything; null if none is needed
    /// @param goodUntil the cluster keeps what the copy reads at least until then; null if there is
    ///   no fixed end, and a note says why
    public record Copy(
            String bootstrap,
            String http,
            @Nullable String commandConfig,
            String scratch,
            long pid,
            @Nullable String goodUntil,
            List<String> notes) {
        String text() {
            return "\nthe copy is running: kafka="
                    + bootstrap
                    + " http="
                    + http
                    + " pid="
                    + pid
                    + "\n"
                    + (commandConfig == null
                            ? "it asks for no login, so every user of this machine can read it\n"
                            : "it asks for a login: --command-config " + commandConfig + "\n")
                    + (goodUntil == null
                            ? ""
                            : "it is good until "
                                    + shown(goodUntil)
                                    + "; then the cluster may delete what it reads\n")
                    + lines("note: ", notes)
                    + "Ctrl-C or SIGTERM stops it and removes "
                    + scratch
                    + "\n";
        }
    }

    public String text() {
        StringBuilder text = new StringBuilder("rehearsal of " + bucket);
        if (clusterId != null) {
            text.append(": cluster ").append(clusterId).append(", generation ").append(generation);
        }
        text.append('\n');
        if (restoredUntil != null) {
            text.append("restored until: ")
                    .append(shown(restoredUntil))
                    .append('\n')
                    .append(rpo.text());
        }
        if (rto != null) {
            text.append(rto.text());
        }
        text.append("checked at level ")
                .append(level)
                .append(": partitions=")
                .append(checked.partitions())
                .append(", records=")
                .append(checked.records())
                .append(", groups=")
                .append(checked.groups())
                .append(", writes=")
                .append(checked.writes())
                .append(
                        checked.resumedGroup() == null
                                ? ""
                                : ", resumed group=" + checked.resumedGroup())
                .append('\n')
                .append(lines("not checked: ", notChecked))
                .append(lines("warning: ", warnings));
        problems.forEach(each ->
                text.append(each.what() + " " + each.subject() + ": " + each.message() + "\n"));
        text.append("verdict: ")
                .append(verdict)
                .append(problemCount == 0 ? "" : ", problems=" + problemCount);
        return text + "\n" + (copy == null ? "" : copy.text());
    }

    private static String shown(String time) {
        return TimeText.show(Instant.parse(time), ZoneId.systemDefault());
    }

    private static String lines(String label, List<String> lines) {
        return lines.stream().map(line -> label + line + "\n").collect(Collectors.joining());
    }
}
