// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.Nearest;
import io.varve.recovery.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.GroupNotEmptyException;

/// The groups of a cluster by name, of all four types. Owner: one command or one request.
public record Groups(Cluster cluster, Admin admin) {
    /// One group.
    public record Listed(String group, String type, String protocol, String state) {}

    /// By name.
    public List<Listed> list() throws CommandFailure {
        return cluster.ask("cannot list groups", admin.listGroups().all()).stream()
                .map(group ->
                        new Listed(
                                group.groupId(),
                                group.type().map(Object::toString).orElse("unknown"),
                                group.protocol(),
                                group.groupState().map(Object::toString).orElse("unknown")))
                .sorted(Comparator.comparing(Listed::group))
                .toList();
    }

    /// What to say of a group that is not among these.
    public static CommandFailure noSuch(String name, List<Listed> known) {
        return Nearest.noSuch(
                "group",
                name,
                known.stream().map(Listed::group).toList(),
                "varve group list shows what there is");
    }

    /// With their offsets.
    ///
    /// @throws CommandFailure of the first that could not be deleted; the others may be gone
    public void delete(List<String> names) throws CommandFailure {
        Map<String, KafkaFuture<Void>> deletions =
                admin.deleteConsumerGroups(names).deletedGroups();
        for (String name : names) {
            try {
                cluster.ask("cannot delete group " + name, deletions.get(name));
            } catch (CommandFailure e) {
                throw e.getCause() instanceof GroupNotEmptyException
                        ? new CommandFailure(
                                new Failure(
                                        String.valueOf(e.getMessage()), "stop its members first"),
                                e)
                        : e;
            }
        }
    }
}
