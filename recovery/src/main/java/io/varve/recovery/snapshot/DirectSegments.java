// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.content.JournalPart;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Checks the direct segments that journals name and a restore needs. Like a journal, each is known
/// by its index, so that takes one small request. Thread-safe.
final class DirectSegments {
    private final ObjectStore store;
    private final Map<String, Optional<Finding>> faults = new ConcurrentHashMap<>();

    DirectSegments(ObjectStore store) {
        this.store = store;
    }

    /// What is wrong with the objects of these parts, in their order.
    List<Finding> faultsOf(List<JournalPart> parts) throws ObjectStoreException {
        return ParallelReads.map(
                        parts.stream().filter(JournalPart::isDirect).toList(), this::faultOf)
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /// Empty when the part's direct segment is the one that its journal names.
    Optional<Finding> faultOf(JournalPart part) throws ObjectStoreException {
        Optional<Finding> fault = faults.get(part.objectKey());
        if (fault == null) {
            fault = look(part, Objects.requireNonNull(part.section().direct()));
            faults.put(part.objectKey(), fault);
        }
        return fault;
    }

    private Optional<Finding> look(JournalPart part, DirectSegment named)
            throws ObjectStoreException {
        try {
            PackIndex index = PackReader.openSegment(store, part.objectKey(), named.bytes());
            return index.objectBytes() == named.bytes() && index.indexCrc() == named.indexCrc()
                    ? Optional.empty()
                    : Optional.of(finding(part, Kind.WRONG_IDENTITY, "is another object", ""));
        } catch (ObjectStoreException.NotFound _) {
            return Optional.of(finding(part, Kind.MISSING_OBJECT, "is missing", wayAround(part)));
        } catch (CorruptObjectException e) {
            return Optional.of(
                    finding(part, Kind.CRC_MISMATCH, "cannot be read", ", " + e.getMessage()));
        }
    }

    /// A tick that was complete before the journal was made does not need the segment.
    private String wayAround(JournalPart part) throws ObjectStoreException {
        try {
            PackFacts journal = PackReader.open(store, part.key()).facts();
            return journal.kind() != PackKind.JOURNAL
                    ? ""
                    : "; if this is a copy that took topics/ before shards/, copy topics/ again, or give --at a time before "
                            + Instant.ofEpochMilli(journal.createdAtMs());
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return "; the topic's restore.window.ms may have been shorter"; // it was thinned
        }
    }

    private static Finding finding(JournalPart part, Kind kind, String fact, String more) {
        PackSection section = part.section();
        return Finding.of(
                kind,
                kind == Kind.MISSING_OBJECT ? Severity.LOST : Severity.CORRUPT,
                part.objectKey(),
                section.topicName(),
                section.partition(),
                section.baseOffset(),
                section.endOffset(),
                "segment that a journal names "
                        + fact
                        + ": key="
                        + part.objectKey()
                        + ", journal="
                        + part.key()
                        + more);
    }
}
