// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.metadata.MountRow;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.PutMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriterBucketsTest {
    private final WriterBuckets buckets =
            new WriterBuckets(
                    "mem:own",
                    BucketSettings.of(Map.of("azure.sas-token", "sv=1&sig=hunter2")),
                    InstantSource.system());

    @TempDir Path folder;

    @Test
    void theBrokersTokenGoesToNoEndpointOfARequest() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url =
                    "azure://other/prod?account=other&endpoint=http://127.0.0.1:"
                            + server.getLocalPort();

            assertThatThrownBy(() -> buckets.open(new MountRow.Bucket(url, "", "", "")))
                    .hasMessageContaining("not sent to another endpoint");
        }
    }

    @Test
    void aFileOfSettingsOpensOnlyTheBucketThatItNamesAndIsNeverQuoted() throws IOException {
        Path file = folder.resolve("settings");
        var bucket = new MountRow.Bucket("mem:writer", "", file.toString(), "");

        Files.writeString(file, "hunter2\nbucket=mem:other\n");
        assertThatThrownBy(() -> buckets.open(bucket))
                .hasMessageContaining("needs the line bucket=mem:writer")
                .hasMessageNotContaining("hunter2");
        Files.writeString(file, "hunter2\nbucket=mem:writer\n");
        assertThatThrownBy(() -> buckets.open(bucket))
                .hasMessageContaining("unknown line")
                .hasMessageNotContaining("hunter2");

        Files.writeString(
                file, "\uFEFFbucket = mem:writer \r\nobject-store.requests-per-second=50 \r\n");
        try (ObjectStore store = buckets.open(bucket)) {
            assertThatThrownBy(
                            () -> store.put("key", ObjectBody.of(new byte[1]), PutMode.OVERWRITE))
                    .hasMessageContaining("for reading only");
        }
    }
}
