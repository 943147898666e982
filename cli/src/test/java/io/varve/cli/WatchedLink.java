// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;

/// A link of a broker in this process, as an operator sees it.
record WatchedLink(TopicClients here, String name) {
    /// A link for the topic of its own name.
    static WatchedLink create(TopicClients here, String topic, String from) {
        here.done("link create " + topic + " --topic " + topic + " --from " + from);
        return new WatchedLink(here, topic);
    }

    Run done(String command) {
        return here.done("link " + command + " " + name);
    }

    JsonNode status() throws IOException {
        return new ObjectMapper()
                .readTree(here.run("link status -o json " + name).out())
                .at("/links/0");
    }

    /// Until partition 0 ends there, and lacks nothing.
    void awaitEnd(long end) {
        await().pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    JsonNode link = status();
                    assertThat(
                                    link.at("/topics/0/partitions/0/endOffset")
                                            + " "
                                            + link.get("lagRecords"))
                            .as("%s", link)
                            .isEqualTo(end + " 0");
                });
    }

    /// Until status names the problem, with these words and exit code 1.
    void awaitProblem(String kind, String... words) {
        await().pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    Run status = here.run("link status " + name);
                    assertThat(status.out()).contains("problem " + kind + ": ").contains(words);
                    assertThat(status.exitCode()).isOne();
                    System.out.println(status.out());
                });
    }
}
