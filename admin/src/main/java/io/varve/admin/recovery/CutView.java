// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.broker.feature.restore.TopicRestoreView;
import io.varve.objectstore.TimeText;
import io.varve.recovery.restore.Rewind;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The earlier tick to which a cluster or topics go back, as it is printed.
///
/// @param time ISO-8601 UTC
/// @param localTime the same in this machine's zone
/// @param offsetsLeftOut by how much the partitions that come back are shorter than they are now
public record CutView(String time, String localTime, long offsetsLeftOut) {
    /// @return null for a restore of the newest state, also if it replaces a restore that nobody
    ///   opened
    public static @Nullable CutView of(Optional<Rewind> rewind, Optional<Instant> restoredUntil) {
        return rewind.filter(back -> back.place() instanceof Moment.Exact || back.offsets() > 0)
                .flatMap(back -> restoredUntil.map(time -> at(time, back.offsets())))
                .orElse(null);
    }

    /// @return null for a restore of the newest state
    public static @Nullable CutView at(@Nullable Instant time, long offsetsLeftOut) {
        return time == null
                ? null
                : new CutView(
                        time.toString(),
                        time.atZone(ZoneId.systemDefault())
                                .format(DateTimeFormatter.ISO_OFFSET_DATE_TIME),
                        offsetsLeftOut);
    }

    public static @Nullable CutView ofTopics(TopicRestoreView.@Nullable Cut cut) {
        return cut == null ? null : at(Instant.ofEpochMilli(cut.timeMs()), cut.offsetsLeftOut());
    }

    public String textOfTopics() {
        return "as of the cut of "
                + TimeText.show(Instant.parse(time), ZoneId.systemDefault())
                + (offsetsLeftOut == 0 ? "" : ", without " + offsetsLeftOut + " later offsets");
    }

    public String text() {
        return "back to the cut of "
                + TimeText.show(Instant.parse(time), ZoneId.systemDefault())
                + ": records, topics, settings, groups, users and ACLs are as they were then\n"
                + "left out: "
                + offsetsLeftOut
                + " later offsets of these topics, and all later changes; `--at` brings them back while they are in the restore window\n";
    }
}
