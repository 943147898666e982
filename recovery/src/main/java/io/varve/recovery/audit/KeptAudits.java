// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.audit;

import com.fasterxml.jackson.databind.DeserializationFeature;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.Json;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The reports of a console's audits, as `audits/<time>/audit.json` in the bucket. Nothing else
/// depends on them. Stateless.
public final class KeptAudits {
    /// Every broker reads the report, so it stays below a few MiB.
    public static final int FINDINGS_MAX = 1_000;

    /// The one before the newest stays for a reader that has just listed it.
    static final int REPORTS_MAX = 2;

    private static final int BYTES_MAX = 8 << 20;
    private static final String FILE = "audit.json";
    private static final Pattern OWN_KEY = Pattern.compile("audits/\\d{8}T\\d{9}Z/audit\\.json");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private KeptAudits() {}

    public static void keep(ObjectStore store, AuditView audit) throws IOException {
        store.put(
                new ObjectName.AuditFile(TIME.format(Instant.parse(audit.finishedAt())), FILE)
                        .key(),
                ObjectBody.of(Json.LENIENT.writeValueAsBytes(audit.limitedTo(FINDINGS_MAX))),
                PutMode.OVERWRITE);
        List<String> older =
                newestFirst(store).stream()
                        .skip(REPORTS_MAX)
                        .limit(1_000)
                        .map(ObjectInfo::key)
                        .toList();
        if (!older.isEmpty()) {
            var _ = store.delete(older); // what stays goes after the next audit
        }
    }

    /// Empty when there is none, or when the newest is damaged: an older one could hide findings.
    public static Optional<AuditView> newest(ObjectStore store) throws ObjectStoreException {
        List<ObjectInfo> reports = newestFirst(store);
        if (reports.isEmpty() || reports.getFirst().bytes() > BYTES_MAX) {
            return Optional.empty();
        }
        try {
            return WholeObjects.find(store, reports.getFirst().key()).flatMap(KeptAudits::parse);
        } catch (CorruptObjectException _) {
            return Optional.empty();
        }
    }

    private static Optional<AuditView> parse(byte[] json) {
        try {
            AuditView audit =
                    Json.LENIENT
                            .readerFor(AuditView.class)
                            .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                            .readValue(json);
            // Both throw for a report that lacks a part.
            var _ = Instant.parse(audit.finishedAt());
            var _ = AuditSummary.of(audit);
            return Optional.of(audit.limitedTo(FINDINGS_MAX));
        } catch (IOException | RuntimeException _) {
            return Optional.empty();
        }
    }

    private static List<ObjectInfo> newestFirst(ObjectStore store) throws ObjectStoreException {
        return WholeObjects.list(store, BucketKeys.AUDITS_PREFIX).reversed().stream()
                .filter(object -> OWN_KEY.matcher(object.key()).matches())
                .toList();
    }
}
