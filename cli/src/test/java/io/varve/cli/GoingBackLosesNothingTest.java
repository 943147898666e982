// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What came after the last tick is acknowledged too. A restore to an earlier moment must not take
/// it away from a later restore.
@Tag("long")
class GoingBackLosesNothingTest {
    @TempDir Path folder;

    @SuppressWarnings("NullAway.Init")
    private LosableBroker cluster;

    private long early;
    private long loss;

    /// One record is before `early`, one before the last tick, and one only in a journal.
    @BeforeEach
    void loseACluster() throws Exception {
        cluster =
                new LosableBroker(
                        folder,
                        Map.of(
                                "archive.interval.ms",
                                "60000",
                                "archive.delete.grace.ms",
                                "0",
                                "restore.window.ms",
                                "86400000"));
        TopicClients at = cluster.at();
        at.done("topic create paid --partitions 1 --config archive.before.ack=true");
        at.write("paid", "a");
        early = at.cut();
        at.write("paid", "b");
        at.commit("billing", "paid", 2);
        var _ = at.cut();
        at.write("paid", "c");
        cluster.close();
        loss = System.currentTimeMillis();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private List<String> served() throws Exception {
        cluster.start();
        cluster.at().done("recover verify");
        cluster.at().done("audit --level bytes");
        return cluster.at().read("paid");
    }

    @Test
    void aPlainRunReplacesRestoresThatNobodyHasOpened() throws Exception {
        cluster.restore("--at " + early);
        assertThat(cluster.restore("--at " + early)).contains("already finished");
        assertThat(cluster.restore("--at " + early + " --offset-gap 7"))
                .contains("generation 3 is ready");

        assertThat(cluster.restore("")).contains("generation 4 is ready, from generation 1");
        assertThat(cluster.restore("")).contains("already finished");
        assertThat(cluster.restore("--at " + loss)).contains("already finished");

        assertThat(served()).containsExactly("a@0", "b@1", "c@2");
    }

    @Test
    void theTimeOfTheLossIsTheNewestStateAndARepeatedRunAppliesItsGap() throws Exception {
        cluster.restore("--at " + loss);
        assertThat(cluster.restore("--at " + loss)).contains("already finished");
        cluster.restore("--offset-gap 5000");
        assertThat(cluster.restore("--offset-gap 5000")).contains("already finished");

        assertThat(served()).hasSize(3);
        cluster.at().write("paid", "d");
        assertThat(cluster.at().read("paid")).endsWith("c@2", "d@5003");
    }

    @Test
    void theEndOfAGenerationOutlivesTheNextOne() throws Exception {
        cluster.restore("--at " + early);
        assertThat(served()).containsExactly("a@0");
        TopicClients at = cluster.at();
        at.write("paid", "x", "y");
        at.done("archive flush --segments");

        assertThat(at.done("group seek billing --yes --as-of " + loss).err())
                .contains("lowered to the restored end, 1");
        assertThat(at.offsets("billing")).isEqualTo(Map.of("paid", 1L));
        at.done("recover run --yes --topic paid --as before --at " + loss);
        assertThat(at.read("before")).containsExactly("a@0", "b@1", "c@2");

        cluster.close();
        cluster.restore("--at " + loss);
        assertThat(served()).containsExactly("a@0", "b@1", "c@2");
    }

    @Test
    void aCopyOfATopicWithTransactionsIsNoFalseAlarm() throws Exception {
        cluster.restore("");
        cluster.start();
        TopicClients at = cluster.at();
        at.done("topic create original --partitions 1");
        // librdkafka keeps one epoch for many transactions.
        Process kcat =
                new ProcessBuilder(
                                "kcat",
                                "-b",
                                at.broker().kafka(),
                                "-P",
                                "-t",
                                "original",
                                "-X",
                                "transactional.id=kcat")
                        .start();
        try (var in = kcat.outputWriter(StandardCharsets.UTF_8)) {
            in.write("a\n");
        }
        assertThat(kcat.waitFor()).isZero();
        at.done("recover run --yes --topic original --as its-copy");
        at.done("archive flush");

        Run run =
                Run.of(
                        "recover",
                        "rehearse",
                        "--level",
                        "bytes",
                        "--bucket",
                        at.bucket().toUri().toString());

        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    }
}
