// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.raft.PeerClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Brokers of earlier versions send these bytes in a rolling upgrade, and read these answers.
class ReleasedCallsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String UNKNOWN_PARTITION = "00000000000000070000000000000009" + "00000003";

    @TempDir Path directory;

    private String address = "";

    @Test
    void callsKeepTheirNamesAndBytes() throws Exception {
        try (RunningBroker running = RunningBroker.start(directory, Map.of());
                PeerClient client = new PeerClient(null)) {
            address = running.broker.raft();
            running.createTopic("t", Map.of());

            for (String empty :
                    List.of(
                            "tick-known",
                            "shard-split-known",
                            "borrows-segments",
                            "tick-demand",
                            "link-accidents")) {
                assertThat(hex(client, empty, "")).as(empty).isEmpty();
            }
            assertThat(hex(client, "metadata-applied", "0000000000000001")).isEmpty();
            assertThat(hex(client, "metadata-shipped", "0000000000000001")).isEmpty();
            assertThat(hex(client, "metadata-end", "")).matches("0{12}[0-9a-f]{4}");
            assertThat(
                            hex(
                                    client,
                                    "tick-resume",
                                    "00000001" + "00000001" + "00000000" + "0".repeat(32)))
                    .isEqualTo("0".repeat(16));
            assertThat(
                            hex(
                                    client,
                                    "group-positions",
                                    "00" + UNKNOWN_PARTITION + "0000000000000005"))
                    .hasSize(64);
            assertThat(hex(client, "link-key-get", "3030")).isEmpty();
            assertThat(
                            text(
                                    client,
                                    "link-progress",
                                    HexFormat.of().parseHex("00" + UNKNOWN_PARTITION)))
                    .startsWith("[{")
                    .contains("\"topicId\":\"AAAAAAAAAAcAAAAAAAAACQ\"", "\"partition\":3");
            assertThat(text(client, "link-findings", "none".getBytes(UTF_8)))
                    .contains("\"problems\":[]");
            assertThat(text(client, "mount-reports", "\"\"".getBytes(UTF_8)))
                    .isEqualTo("{\"reports\":[]}");
            assertThat(text(client, "mount-remove", "\"t\"".getBytes(UTF_8)))
                    .isEqualTo(
                            "{\"status\":404,\"message\":\"no such mount: topic=t; `varve mounts` lists them\"}");
            assertThat(
                            text(
                                    client,
                                    "rebuild-shard",
                                    "{\"step\":\"PLAN\",\"shard\":99}".getBytes(UTF_8)))
                    .startsWith(
                            "{\"rebuild\":null,\"finished\":null,\"refused\":\"no such shard: shard=99");
            assertThat(
                            text(
                                    client,
                                    "rebuild-look",
                                    "{\"generation\":1,\"shard\":99,\"incarnation\":0,\"metadataEnd\":0}"
                                            .getBytes(UTF_8)))
                    .isEqualTo("{\"survivor\":null}");
            assertThat(
                            hex(
                                    client,
                                    "release-retention",
                                    "0016"
                                            + HexFormat.of()
                                                    .formatHex(
                                                            "AAAAAAAAAAcAAAAAAAAACQ"
                                                                    .getBytes(UTF_8))))
                    .isEmpty();
        }
    }

    private String hex(PeerClient client, String name, String question) {
        return HexFormat.of()
                .formatHex(
                        client.ask(address, name, HexFormat.of().parseHex(question), LIMIT).join());
    }

    private String text(PeerClient client, String name, byte[] question) {
        return new String(client.ask(address, name, question, LIMIT).join(), UTF_8);
    }
}
