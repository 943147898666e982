// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExportJsonTest {
    @Test
    void theStateOfVersion1IsReadAndWrittenAsItWas() throws Exception {
        List<String> lines =
                Files.readAllLines(Path.of("src/test/resources/golden/v1/export.jsonl"));

        var entry =
                ExportJson.read(lines.getFirst().getBytes(UTF_8), ExportLog.Entry.class, "golden");
        var folder =
                ExportJson.read(
                        lines.getLast().getBytes(UTF_8), ParquetExport.State.class, "golden");

        assertThat(
                        Stream.of(entry, folder)
                                .map(state -> new String(ExportJson.write(state), UTF_8)))
                .containsExactlyElementsOf(lines);
    }

    @Test
    void aLaterVersionIsRefused() {
        assertThatThrownBy(() ->
                        ExportJson.read(
                                "{\"version\":2}".getBytes(UTF_8), ExportLog.Entry.class, "here"))
                .hasMessageContaining("later version");
    }
}
