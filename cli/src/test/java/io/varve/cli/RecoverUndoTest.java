// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.varve.cli.shell.JsonShape;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `varve recover undo` reverses one event, and keeps all that came after it.
class RecoverUndoTest {
    @TempDir static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static LosableBroker cluster;

    @SuppressWarnings("NullAway.Init")
    private static TopicClients at;

    @BeforeAll
    static void start() throws Exception {
        cluster = new LosableBroker(folder, Map.of());
        at = cluster.at();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /// The ids of the events of one kind about a topic, a group or a setting, oldest first.
    private static List<String> ids(String kind, String of) throws Exception {
        var _ = at.cut();
        Run list =
                Run.of("recover", "list", "-o", "json", "--bucket", at.bucket().toUri().toString());
        JsonShape.assertJsonShape("recover-list", list.out());
        return new ObjectMapper()
                .readTree(list.out())
                .path("events")
                .valueStream()
                .filter(event -> event.path("kind").asText().equals(kind))
                .filter(event ->
                        List.of(event.path("topic"), event.path("group"), event.at("/setting/name"))
                                .contains(TextNode.valueOf(of)))
                .map(event -> event.path("id").asText())
                .toList();
    }

    @Test
    void aSettingGetsItsValueAgainAndLaterRecordsAndSettingsStay() throws Exception {
        at.done("topic create kept --partitions 1 --config retention.ms=86400000");
        at.write("kept", "a");
        at.done("config set retention.ms=999000000 --topic kept");
        at.done("config set max.message.bytes=5000 --topic kept");
        at.write("kept", "b");
        String id = ids("setting-changed", "kept").getFirst();

        assertThat(at.done("recover undo --dry-run " + id).err())
                .contains("from 999000000 back to 86400000", "removes what it would have removed");
        assertThat(at.done("config get retention.ms --topic kept").out()).contains("999000000");
        JsonNode undone =
                at.json("recover-undo", "recover undo --yes " + id.toUpperCase(Locale.ROOT));

        assertThat(undone.path("done").asBoolean()).isTrue();
        assertThat(at.done("config get retention.ms max.message.bytes --topic kept").out())
                .contains("86400000", "5000");
        assertThat(at.read("kept")).containsExactly("a@0", "b@1");
        assertThat(at.done("recover undo " + id).out()).contains("again already");
    }

    @Test
    void aDefaultOfTheClusterIsUnsetAgainAndALaterChangeIsNamed() throws Exception {
        at.done("config set message.max.bytes=2000000");
        at.done("config set message.max.bytes=3000000");

        Run undo =
                at.done(
                        "recover undo --yes "
                                + ids("setting-changed", "message.max.bytes").getFirst());

        assertThat(undo.err()).contains("changed again after this event");
        assertThat(undo.out()).contains("of the cluster from 3000000 back to the default");
        assertThat(at.done("config get message.max.bytes").out()).doesNotContain("000000");
    }

    @Test
    void aGroupGoesBackOnlyWhereItWasReset() throws Exception {
        for (String topic : List.of("reset", "beside")) {
            at.done("topic create " + topic + " --partitions 1");
            at.write(topic, "a", "b", "c");
            at.commit("billing", topic, 2);
        }
        var _ = at.cut();
        at.done("group seek billing --topic reset --to earliest --yes");
        String id = ids("group-reset", "billing").getFirst();
        at.commit("billing", "beside", 3);

        assertThat(at.done("recover undo --yes " + id).out()).contains("skips 2");

        assertThat(at.offsets("billing")).isEqualTo(Map.of("reset", 2L, "beside", 3L));
    }

    @Test
    void aDeletedGroupAndADeletedTopicComeBack() throws Exception {
        at.done("topic create gone --partitions 1");
        at.write("gone", "a", "b");
        at.commit("mail", "gone", 1);
        var _ = at.cut();
        at.done("group delete mail --yes");
        at.done("recover undo --yes " + ids("group-deleted", "mail").getFirst());
        assertThat(at.offsets("mail")).isEqualTo(Map.of("gone", 1L));

        var _ = at.cut();
        at.write("gone", "c");
        at.done("topic delete gone --yes");
        at.done("recover undo --yes " + ids("topic-deleted", "gone").getFirst());

        assertThat(at.read("gone")).containsExactly("a@0", "b@1", "c@2");
        assertThat(at.offsets("mail")).isEqualTo(Map.of("gone", 1L));
    }

    @Test
    void deletedRecordsComeBackInFrontOfLaterOnes() throws Exception {
        at.done("topic create front --partitions 1");
        at.write("front", "a", "b");
        var _ = at.cut();
        at.deleteRecords("front", 2);
        at.write("front", "c");

        JsonNode undone =
                at.json(
                        "recover-leave-out",
                        "recover undo --yes " + ids("records-deleted", "front").getFirst());

        assertThat(undone.at("/report/topics/0/offsets").asLong()).isEqualTo(2);
        assertThat(at.read("front")).containsExactly("a@0", "b@1", "c@2");
    }

    @Test
    void whatWouldCostRecordsIsRefusedWithTheCommandThatDoesIt() throws Exception {
        at.done("topic create trimmed --partitions 1");
        at.write("trimmed", "a", "b");
        var _ = at.cut();
        at.deleteRecords("trimmed", 1);

        at.done("topic add-partitions trimmed -n 1");

        assertThat(at.refused("recover undo --yes " + ids("topic-grown", "trimmed").getFirst()))
                .contains("varve recover run --topic trimmed --at @1.");
        assertThat(at.refused("recover undo --yes " + ids("topic-created", "trimmed").getFirst()))
                .contains("varve topic delete trimmed");
        for (String id : List.of("14:02", "0-00000000", "zzzzzzzzz-00000000")) {
            assertThat(at.refused("recover undo --yes " + id)).contains("no such event");
        }
        assertThat(at.read("trimmed")).containsExactly("b@1");
    }

    @Test
    void anEventOfAnotherClusterIsRefused(@TempDir Path elsewhere) throws Exception {
        at.done("topic create twin --partitions 1");
        at.done("config set retention.ms=5000000 --topic twin");
        String id = ids("setting-changed", "twin").getFirst();

        try (LosableBroker other = new LosableBroker(elsewhere, Map.of())) {
            assertThat(
                            new TopicClients(other.at().broker(), at.bucket())
                                    .refused("recover undo --yes " + id))
                    .contains("correct --bucket or --bootstrap");
        }
    }
}
