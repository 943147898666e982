// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Topics that come back from encrypted buckets.
class EncryptedTopicsTest {
    @TempDir Path folder;

    private static Run run(String command) {
        return Run.of(command.split(" ", -1));
    }

    private static String done(String command) {
        Run run = run(command);
        assertThat(run.exitCode()).as(command + ": " + run.err()).isZero();
        return run.out();
    }

    private Path key(String cluster) {
        return folder.resolve(cluster + ".key");
    }

    private String bucketAndKey(String cluster) {
        return " --bucket "
                + folder.resolve(cluster).resolve("bucket").toUri()
                + " --key-file "
                + key(cluster);
    }

    private OneBroker start(String cluster) throws Exception {
        Files.createDirectories(folder.resolve(cluster).resolve("bucket"));
        done("bucket encrypt --yes" + bucketAndKey(cluster));
        return new OneBroker(
                folder.resolve(cluster),
                Map.of("object-store.encryption-key-file", key(cluster).toString()));
    }

    @Test
    void aTopicIsUndeletedWithTheKeyAndImportedIntoABucketWithAnotherKey() throws Exception {
        try (OneBroker first = start("first")) {
            String there = " --bootstrap " + first.kafka();
            done("topic create orders --partitions 1" + there);
            done(
                    "produce orders --input "
                            + Files.writeString(folder.resolve("in"), "one\n")
                            + there);
            done("topic delete orders --yes" + there);

            done("topic undelete orders --key-file " + key("first") + there);

            assertThat(done("consume orders --from earliest --until-end" + there))
                    .isEqualTo("one\n");
        }
        try (OneBroker second = start("second")) {
            String there = " --bootstrap " + second.kafka();
            String importing = "recover run --yes --topic orders" + bucketAndKey("first") + there;
            assertThat(run(importing).err()).contains("another key", "--target-key-file");

            done(importing + " --target-key-file " + key("second"));

            assertThat(done("consume orders --from earliest --until-end" + there))
                    .isEqualTo("one\n");
        }
    }
}
