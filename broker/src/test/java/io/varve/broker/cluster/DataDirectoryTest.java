// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.ShardId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    private static final DirectoryIdentity IDENTITY =
            new DirectoryIdentity(
                    "cluster-a",
                    7,
                    2,
                    "00ff",
                    true,
                    List.of(new ShardId(2, 1, 0), new ShardId(2, 0, 3)));

    @TempDir Path temp;

    @Test
    void remembersItsIdentityAcrossStarts() throws Exception {
        try (DataDirectory directory = DataDirectory.open(temp.resolve("data"))) {
            assertThat(directory.identity()).isEmpty();
            directory.format(IDENTITY);
        }

        try (DataDirectory directory = DataDirectory.open(temp.resolve("data"))) {
            assertThat(directory.identity()).contains(IDENTITY);
            assertThat(IDENTITY.shards().getFirst()).isEqualTo(new ShardId(2, 0, 3));
        }
    }

    @Test
    void aDirectoryOfFormatOneOpensAndIsThenRefusedByOlderVersions() throws Exception {
        Path file = temp.resolve("varve.properties");
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.format(IDENTITY);
            Files.writeString(file, Files.readString(file).replace("format=2", "format=1"));
            assertThat(directory.identity()).contains(IDENTITY);

            directory.raiseFormat();

            assertThat(Files.readAllLines(file)).contains("format=2");
            assertThat(directory.identity()).contains(IDENTITY);
        }
    }

    @Test
    void isUsedByOneBrokerAtATime() throws Exception {
        try (DataDirectory first = DataDirectory.open(temp)) {
            assertThat(first.identity()).isEmpty();
            assertThatThrownBy(() -> DataDirectory.open(temp))
                    .isInstanceOf(BrokerStartException.class)
                    .hasMessageContaining("in use by another broker");
        }
    }

    @Test
    void namesADamagedIdentityFileAndWhatToDo() throws Exception {
        Files.writeString(temp.resolve("varve.properties"), "format=1\ncluster.id=x\n");
        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThatThrownBy(directory::identity)
                    .isInstanceOf(BrokerStartException.class)
                    .hasMessageContaining("varve.properties")
                    .hasMessageContaining("recover");
        }
    }
}
