// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.Utils;

/// Plans the restore after each crash that it is given, runs all checks, and keeps the results.
/// Owner: the test's thread.
final class Examination {
    private final JournalChecks journals = new JournalChecks();
    private final Map<ObjectInfo, byte[]> decrypted = new ConcurrentHashMap<>();
    private final Set<Event> missed = EnumSet.allOf(Event.class);
    private final SortedMap<String, Integer> counts = new TreeMap<>();
    private final SortedMap<String, Integer> faults = new TreeMap<>();
    private final SortedMap<String, String> examples = new TreeMap<>();
    private final Path evidence;

    /// @param evidence gets the first bucket with each kind of fault, since no run can be repeated
    ///   exactly
    Examination(Path evidence) {
        this.evidence = evidence;
    }

    /// @return empty when nothing can be read, or the plan of a copy names a loss
    Optional<Restored> examine(Crash crash) throws IOException {
        Verdicts verdicts = new Verdicts();
        Optional<Restored> restored = Optional.empty();
        try {
            restored = examine(crash, verdicts);
        } catch (RecoveryException | ObjectStoreException | RuntimeException e) {
            verdicts.wrong("the restore cannot be planned or read", Utils.stackTrace(e));
        }
        note(
                crash,
                crash.asked().isPresent() ? "moments" : crash.isCopy() ? "copies" : "prefixes",
                verdicts);
        restored.ifPresent(each -> missed.removeIf(event -> event.isShownBy(each)));
        restored.ifPresent(this::countDirect);
        return restored;
    }

    private void countDirect(Restored restored) {
        if (Event.DIRECT_SEGMENT_WAITS.isShownBy(restored)) {
            counts.merge("with a direct segment that only a journal names", 1, Integer::sum);
        }
        if (restored.plan.shards().stream()
                .flatMap(shard -> shard.journals().copied().values().stream())
                .flatMap(List::stream)
                .anyMatch(JournalPart::isDirect)) {
            counts.merge("with one that a roll-up names", 1, Integer::sum);
        }
    }

    private Optional<Restored> examine(Crash crash, Verdicts verdicts)
            throws ObjectStoreException, RecoveryException {
        ObjectStore opened = crash.life().open(crash.left().bucket());
        ObjectStore store =
                crash.life().keyFile().isEmpty() ? opened : new DecryptedOnce(opened, decrypted);
        RecoveryPlan plan = RecoveryPlanner.plan(store, crash.options());
        if (!plan.lost().isEmpty()) {
            if (crash.isCopy()) {
                counts.merge(
                        "copies whose plan names a loss: " + plan.lost().getFirst().kind().label(),
                        1,
                        Integer::sum);
            } else {
                verdicts.wrong("the plan reports a loss", plan.lost().getFirst());
            }
            return Optional.empty();
        }
        Restored restored = new Restored(crash, plan, PlannedContent.read(store, plan, verdicts));
        TopicChecks.check(restored, verdicts);
        PlacementChecks.check(restored, verdicts);
        RecordChecks.check(restored, verdicts);
        if (crash.isCopy() && plan.tick().isEmpty()) {
            counts.merge("copies without a whole tick", 1, Integer::sum);
            StepChecks.checkWithoutTick(restored, verdicts);
        } else {
            StepChecks.check(restored, verdicts);
        }
        if (crash.asked().isEmpty()) {
            journals.check(store, restored, verdicts);
        }
        return Optional.of(restored);
    }

    /// @param what is counted under this name
    void note(Crash crash, String what, Verdicts verdicts) throws IOException {
        counts.merge(what, 1, Integer::sum);
        Path kept = null;
        for (Map.Entry<String, String> example : verdicts.examples.entrySet()) {
            String fault = example.getKey() + " (" + what + ")";
            if (faults.merge(fault, 1, Integer::sum) == 1) {
                kept = kept == null ? keep(crash) : kept;
                examples.put(fault, crash.name() + " in " + kept + ": " + example.getValue());
            }
        }
    }

    /// Writes a bucket as a directory, without its encryption.
    private Path keep(Crash crash) throws IOException {
        Path folder = Files.createTempDirectory(Files.createDirectories(evidence), "bucket");
        ObjectStore store = crash.life().open(crash.left().bucket());
        for (ObjectInfo object : WholeObjects.list(store, "")) {
            Path file = folder.resolve(object.key());
            Files.createDirectories(file.getParent());
            Files.write(file, WholeObjects.read(store, object.key()));
            Files.setLastModifiedTime(file, FileTime.from(object.lastModified()));
        }
        return folder;
    }

    Set<Event> missed() {
        return Set.copyOf(missed);
    }

    /// Each kind of fault, with the number of restores that have it, and its first example.
    List<String> faults() {
        return faults.entrySet().stream()
                .map(fault ->
                        "\n%s x %s, first at %s"
                                .formatted(
                                        fault.getValue(),
                                        fault.getKey(),
                                        examples.get(fault.getKey())))
                .toList();
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
