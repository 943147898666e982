// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.topic;

import io.varve.broker.feature.mount.MountStatus;
import io.varve.cli.shell.Table;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Mounted topics, for people. Stateless.
final class MountText {
    private MountText() {}

    static String one(MountStatus mount) {
        return "mounted: read-only, its records are those of "
                + mount.writerTopic()
                + " in "
                + mount.bucket()
                + "\nstate="
                + mount.state()
                + ", readable="
                + readable(mount)
                + ", stale="
                + stale(mount)
                + ", writerSeen="
                + Objects.toString(mount.writerSeenAt(), "-")
                + "\n"
                + remarks(mount);
    }

    static String list(List<MountStatus> mounts) {
        if (mounts.isEmpty()) {
            return "no topic is mounted\n";
        }
        Table table =
                new Table(
                        "TOPIC",
                        "STATE",
                        "READABLE",
                        "STALE",
                        "WRITER-SEEN",
                        "WRITER-TOPIC",
                        "BUCKET");
        mounts.forEach(mount ->
                table.row(
                        mount.topic(),
                        mount.state(),
                        readable(mount),
                        stale(mount),
                        Objects.toString(mount.writerSeenAt(), "-"),
                        mount.writerTopic(),
                        mount.bucket()));
        return table + mounts.stream().map(MountText::remarks).collect(Collectors.joining());
    }

    private static String readable(MountStatus mount) {
        return mount.readable().size() + "/" + mount.partitions();
    }

    private static String stale(MountStatus mount) {
        return mount.staleMs() == null ? "-" : mount.staleMs() / 1_000 + "s";
    }

    private static String remarks(MountStatus mount) {
        return Stream.concat(
                        mount.problems().stream()
                                .map(line -> "problem: " + mount.topic() + ": " + line + "\n"),
                        mount.notes().stream()
                                .map(line -> "note: " + mount.topic() + ": " + line + "\n"))
                .collect(Collectors.joining());
    }
}
