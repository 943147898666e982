// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.varve.manifest.whole.Json;
import io.varve.recovery.audit.AuditView;
import io.varve.recovery.audit.AuditView.Found;
import io.varve.recovery.tables.AuditFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;

/// The report in a folder that `varve audit --parquet` wrote. Immutable.
record WrittenAudit(Path folder, AuditView report) {

    /// @throws IOException there is none
    static WrittenAudit read(Path folder) throws IOException {
        Path file = folder.resolve(AuditFolder.REPORT);
        if (!Files.isRegularFile(file)) {
            throw new IOException(
                    "no audit in this folder: missing="
                            + file
                            + "; give one that varve audit --parquet has written");
        }
        try {
            AuditView report = Json.LENIENT.readValue(file.toFile(), AuditView.class);
            if (report == null || report.findings() == null || report.counts() == null) {
                throw new IOException("not the report of an audit: file=" + file);
            }
            return new WrittenAudit(folder, report);
        } catch (JsonProcessingException e) {
            throw new IOException("not the report of an audit: file=" + file, e);
        }
    }

    /// Keys of everything that it found.
    ///
    /// @throws IOException it found more than it lists
    Set<String> allFoundKeys() throws IOException {
        long all = report.counts().values().stream().mapToLong(Long::longValue).sum();
        if (all > report.findings().size()) {
            throw new IOException(
                    "this audit found more than it lists, so what is sound is not known: findings="
                            + all
                            + ", listed="
                            + report.findings().size()
                            + "; audit everything once more");
        }
        return report.findings().stream().map(Found::key).collect(Collectors.toSet());
    }
}
