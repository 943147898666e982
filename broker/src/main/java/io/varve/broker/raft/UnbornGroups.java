// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.log.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes what a crash left of a group that was being created: Ratis makes the group's folder
/// first and writes its members with the first entry. A folder without both would come back as a
/// group without members, which nobody ever leads. Stateless.
public final class UnbornGroups {
    /// Ratis keeps the last members that it has applied in this file.
    static final String MEMBERS_FILE = "raft-meta.conf";

    private static final Logger LOG = LoggerFactory.getLogger(UnbornGroups.class);

    /// An empty file in the folder of a group that began with this broker as its only member.
    private static final String BEGAN_ALONE = "began-alone";

    private UnbornGroups() {}

    /// Call before a group is created with this broker as its only member. Its first vote is then
    /// not worth remembering, whatever other groups the broker has.
    static void beginsAlone(Path group) throws IOException {
        Files.createDirectories(group);
        DurableFile.replace(
                group.resolve(BEGAN_ALONE), group.resolve(BEGAN_ALONE + ".tmp"), new byte[0]);
    }

    /// Saves the members with which a group of several begins, before this replica votes. Replicas
    /// that restart before the first entry would know no members, and could elect nobody. They are
    /// saved as entry 0, which will name the same members.
    ///
    /// @param current the group's folder of that name
    static void saveFirstMembers(Path current, RaftConfiguration members) throws IOException {
        Path file = current.resolve(MEMBERS_FILE);
        if (members.getCurrentPeers().size() > 1
                && members.getLogEntryIndex() < 0
                && !Files.exists(file)) {
            DurableFile.replace(
                    file,
                    current.resolve(MEMBERS_FILE + ".tmp"),
                    LogProtoUtils.toLogEntryProto(members, 0L, 0).toByteArray());
        }
    }

    /// Call before the node is created.
    ///
    /// @param alone this broker is the only member of its groups: then not even its own vote is
    ///   worth remembering. Otherwise a group in which it may have voted is kept
    /// @return the folders that were removed
    public static List<Path> remove(Path directory, boolean alone) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        List<Path> unborn;
        try (Stream<Path> groups = Files.list(directory)) {
            unborn = groups.filter(Files::isDirectory).toList();
        }
        unborn =
                unborn.stream().filter(group -> isUnborn(group.resolve("current"), alone)).toList();
        for (Path group : unborn) {
            LOG.warn(
                    "a crash interrupted the creation of a Raft group, it is created again: folder={}",
                    group);
            try (Stream<Path> tree = Files.walk(group)) {
                for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
        return unborn;
    }

    private static boolean isUnborn(Path current, boolean alone) {
        try {
            if (!Files.isDirectory(current)) {
                return true;
            }
            try (Stream<Path> files = Files.list(current)) {
                if (files.map(file -> file.getFileName().toString())
                        .anyMatch(name -> name.startsWith("log_") || name.equals(MEMBERS_FILE))) {
                    return false;
                }
            }
            return alone
                    || Files.exists(current.resolveSibling(BEGAN_ALONE))
                    || neverVoted(current.resolve(VoteFile.NAME));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException("cannot read raft folder: " + current, e);
        }
    }

    private static boolean neverVoted(Path metadata) throws IOException {
        if (!Files.exists(metadata)) {
            return true;
        }
        Properties properties = new Properties();
        try (var reader = Files.newBufferedReader(metadata)) {
            properties.load(reader);
        }
        return properties.getProperty("term", "").equals("0");
    }
}
