// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A link whose own cluster is lost or cannot take the records, and one whose source is replaced.
@Tag("long")
class LinkTroubleTest {
    private static final Map<String, String> LARGE_BATCHES =
            Map.of("message.max.bytes.limit", "30000000");

    @TempDir Path folder;

    private final List<TopicClients> running = new ArrayList<>();
    private TopicClients source;

    @BeforeEach
    void aSourceWithOneRecord() throws Exception {
        source = start("source", LARGE_BATCHES);
        source.done("topic create orders --partitions 1 --config max.message.bytes=30000000");
        source.write("orders", "a");
    }

    @AfterEach
    void stopAll() {
        running.reversed().forEach(each -> each.broker().close());
    }

    private TopicClients start(String name, Map<String, String> settings) throws Exception {
        Path home = folder.resolve(name);
        running.add(new TopicClients(new OneBroker(home, settings), home.resolve("bucket")));
        return running.getLast();
    }

    private void stop(TopicClients cluster) {
        running.remove(cluster);
        cluster.broker().close();
    }

    private WatchedLink link(TopicClients here) {
        WatchedLink link = WatchedLink.create(here, "orders", source.broker().kafka());
        link.awaitEnd(1);
        return link;
    }

    @Test
    void aClusterThatIsLostRightAfterAPromotionComesBackWithAllRecordsAndOffsets()
            throws Exception {
        TopicClients here = start("here", Map.of("archive.interval.ms", "60000"));
        WatchedLink link = link(here);
        source.write("orders", "b");
        source.commit("billing", "orders", 2);

        link.done("promote --timeout 120");
        var left =
                new TopicClients(
                        here.broker(), Files.createDirectories(folder.resolve("next/bucket")));
        Run copied =
                Run.of(
                        "bucket",
                        "copy",
                        "--from",
                        here.bucket().toUri().toString(),
                        "--to",
                        left.bucket().toUri().toString());
        assertThat(copied.exitCode()).as(copied.err()).isZero();
        stop(source);
        stop(here);
        left.done("recover run --cluster --yes --force");
        TopicClients next = start("next", Map.of());

        next.write("orders", "own");
        assertThat(next.read("orders")).containsExactly("a@0", "b@1", "own@2");
        assertThat(next.offsets("billing")).containsEntry("orders", 2L);
    }

    @Test
    void nothingIsCopiedWhileTheLastBatchCannotBeCompared() throws Exception {
        TopicClients lost = start("lost", Map.of());
        link(lost).done("pause");
        lost.done("archive flush --segments");
        stop(lost);
        lost.done("recover run --cluster --yes --force");
        source.write("orders", "b");
        Path segment =
                lost.bucket()
                        .resolve(
                                lost.keys("topics/orders/").stream()
                                        .filter(key -> key.contains("/segments/"))
                                        .findFirst()
                                        .orElseThrow());
        TopicClients next =
                start("next", Map.of("archive.bucket", lost.bucket().toUri().toString()));
        Path aside = Files.move(segment, folder.resolve("aside"));
        var link = new WatchedLink(next, "orders");

        link.done("resume");

        link.awaitProblem("copy-unreadable", "topic=orders, partition=0");
        assertThat(link.status().at("/topics/0/partitions/0/endOffset").asLong()).isOne();
        Files.move(aside, segment);
        link.awaitEnd(2);
        assertThat(next.read("orders")).containsExactly("a@0", "b@1");
    }

    @Test
    void aBatchThatIsTooLargeIsNotSkippedAndArrivesOnceTheLimitIsRaised() throws Exception {
        TopicClients here = start("here", Map.of());
        WatchedLink link = link(here);
        try (var producer = source.producer(Map.of("max.request.size", 30_000_000))) {
            producer.send(new ProducerRecord<>("orders", "x".repeat(24_000_000))).get();
        }
        source.write("orders", "c");

        link.awaitProblem("batch-too-large", "raise message.max.bytes.limit");

        assertThat(here.read("orders")).containsExactly("a@0");
        stop(here);
        TopicClients raised = start("here", LARGE_BATCHES);
        new WatchedLink(raised, "orders").awaitEnd(3);
        assertThat(raised.read("orders")).map(String::length).containsExactly(3, 24_000_002, 3);
    }

    @Test
    void anotherClusterAtTheSourcesAddressIsNotFollowed() throws Exception {
        TopicClients here = start("here", Map.of());
        WatchedLink link = link(here);
        String address = source.broker().kafka();
        stop(source);
        TopicClients other = start("other", Map.of("listeners", "PLAINTEXT://" + address));
        other.done("topic create orders --partitions 1");
        other.write("orders", "a", "foreign");

        link.awaitProblem("other-cluster", "--from HOST:PORT");

        TopicClients moved = start("source", LARGE_BATCHES);
        moved.write("orders", "b");
        link.done("resume --from " + moved.broker().kafka());
        link.awaitEnd(2);
        assertThat(here.read("orders")).containsExactly("a@0", "b@1");
    }
}
