// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.repair;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.ManifestChange;
import io.varve.manifest.partition.ManifestRebuild;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.audit.AuditReport;
import io.varve.recovery.content.PartitionPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Brings back objects that an audit finds missing or damaged, as far as others still tell what
/// they were. What one repair makes readable may show the next damage, so it looks again until
/// nothing more can be done.
///
/// Each object is put if absent, so a cluster may run meanwhile. A damaged one is deleted just
/// before. Owner: the caller's thread.
public final class RepairRun {
    private static final int ROUNDS_MAX = 10;

    static final String NEEDS_A_DISK =
            "no other object has what it held; start a broker that still has its disk, which writes again what its log holds, or restore it from an old version or a backup. `varve recover run --accept-loss` restores the cluster without it";

    private final ObjectStore store;
    private final Settings settings;
    private final Watcher watcher;

    /// An object can have several findings; those after its repair are out of date.
    private final Set<String> writtenInThisRound = new HashSet<>();

    private final Map<String, Repair> repairs = new LinkedHashMap<>();

    /// @param level how closely to look for damage
    /// @param write false: only say what could be done
    /// @param acceptLoss make a manifest also when some of its segments are gone for good
    /// @param temporary a folder with room for one segment
    /// @param writer who writes, for people
    /// @param grace how long a segment that was replaced stays
    public record Settings(
            AuditLevel level,
            boolean write,
            boolean acceptLoss,
            Path temporary,
            String writer,
            Duration grace,
            InstantSource clock,
            RandomGenerator random) {}

    /// Is told what a repair does, by the thread that runs it.
    public interface Watcher {
        /// Each round begins with an audit.
        default AuditReport audit(ObjectStore store, AuditOptions options)
                throws ObjectStoreException, RecoveryException {
            return Audit.run(store, options);
        }

        /// Until [#afterWrite], an object may be deleted and not yet put again.
        ///
        /// @throws ObjectStoreException ends the repair
        default void beforeWrite() throws ObjectStoreException {}

        default void afterWrite() {}
    }

    private RepairRun(ObjectStore store, Settings settings, Watcher watcher) {
        this.watcher = watcher;
        this.store = store;
        this.settings = settings;
    }

    /// @throws RecoveryException the bucket holds no cluster
    public static RepairReport run(ObjectStore store, Settings settings)
            throws IOException, RecoveryException {
        return run(store, settings, new Watcher() {});
    }

    /// The same, watched.
    public static RepairReport run(ObjectStore store, Settings settings, Watcher watcher)
            throws IOException, RecoveryException {
        return new RepairRun(store, settings, watcher).run();
    }

    private RepairReport run() throws IOException, RecoveryException {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            List<AuditFinding> findings =
                    watcher.audit(store, AuditOptions.of(settings.level())).findings();
            writtenInThisRound.clear();
            boolean more = false;
            Remains remains = new Remains(store);
            Set<String> others = new HashSet<>();
            findings.stream()
                    .filter(finding -> finding.kind() == Kind.WRONG_IDENTITY)
                    .forEach(finding -> others.add(finding.key()));
            Misplaced misplaced = new Misplaced(remains, others);
            for (AuditFinding finding : findings) {
                if (isDamage(finding)) {
                    more |= repair(remains, misplaced, finding);
                }
            }
            if (!more) {
                break;
            }
        }
        return new RepairReport(store.url(), settings.write(), List.copyOf(repairs.values()));
    }

    /// What is lost, and the small documents that nothing needs now, but the next accident would.
    private static boolean isDamage(AuditFinding finding) {
        boolean document =
                switch (BucketKeys.parse(finding.key())) {
                    case ObjectName.Claim _, ObjectName.Founder _, ObjectName.TopicJson _ -> true;
                    default -> false;
                };
        return finding.kind() != Kind.VERSION_TOO_NEW
                && (finding.severity() == Severity.LOST
                        || finding.severity() == Severity.CORRUPT
                        || (document
                                && (finding.kind() == Kind.MISSING_OBJECT
                                        || finding.kind() == Kind.CRC_MISMATCH
                                        || finding.kind() == Kind.WRONG_IDENTITY)));
    }

    /// @return whether something was written
    private boolean repair(Remains remains, Misplaced misplaced, AuditFinding finding)
            throws IOException {
        String key = finding.key();
        Optional<Way> ofBorrower = ofBorrower(remains, finding);
        String subject =
                ofBorrower.isEmpty()
                        ? key
                        : String.join(
                                " ",
                                key,
                                finding.topic(),
                                finding.partition() + "@" + finding.baseOffset());
        if (writtenInThisRound.contains(subject)) {
            return false;
        }
        Repair before = repairs.get(subject);
        if (before != null && before.state() == Repair.State.DONE) {
            repairs.put(
                    subject,
                    new Repair(
                            key,
                            finding.message(),
                            Repair.State.IMPOSSIBLE,
                            "it was written again and is still found wrong"));
            return false;
        }
        Way way =
                isAboutTheObject(finding.kind())
                        ? way(remains, misplaced, finding)
                        : new Way.None(finding.remedy());
        if (ofBorrower.isPresent()) {
            way = misplacedOr(misplaced, key, ofBorrower.get());
        }
        if (way instanceof Way.Possible(String from, Way.Work work)) {
            if (settings.write()) {
                way = write(from, work);
            }
        }
        repairs.put(subject, of(finding, way));
        boolean written = settings.write() && way instanceof Way.Possible;
        if (written) {
            writtenInThisRound.add(subject);
        }
        return written;
    }

    private Optional<Way> ofBorrower(Remains remains, AuditFinding finding)
            throws ObjectStoreException {
        try {
            return new SegmentRepair(remains, settings).borrowed(finding);
        } catch (RecoveryException | CorruptObjectException | ObjectStoreException.NotFound _) {
            return Optional.empty(); // something else comes first
        }
    }

    private static Way misplacedOr(Misplaced misplaced, String key, Way other)
            throws ObjectStoreException {
        try {
            return misplaced.find(key).orElse(other);
        } catch (RecoveryException | CorruptObjectException _) {
            return other;
        }
    }

    /// Others name an object that is whole, and miss something else: it must stay as it is.
    private static boolean isAboutTheObject(Kind kind) {
        return switch (kind) {
            case MISSING_CHECKPOINT,
                    TWO_GENERATIONS,
                    RANK_REGRESSION,
                    EPOCH_REGRESSION,
                    NAMED_BUT_DOOMED,
                    MANIFEST_CHAIN_BROKEN ->
                    false;
            default -> true;
        };
    }

    private Repair of(AuditFinding finding, Way way) {
        return switch (way) {
            case Way.Possible(String from, _) ->
                    new Repair(
                            finding.key(),
                            finding.message(),
                            settings.write() ? Repair.State.DONE : Repair.State.POSSIBLE,
                            from);
            case Way.None(String why) ->
                    new Repair(finding.key(), finding.message(), Repair.State.IMPOSSIBLE, why);
        };
    }

    private Way write(String from, Way.Work work) throws IOException {
        watcher.beforeWrite();
        try {
            work.write();
            return new Way.Possible(from, work);
        } catch (CorruptObjectException | ObjectStoreException.NotFound e) {
            return new Way.None(String.valueOf(e.getMessage()));
        } finally {
            watcher.afterWrite();
        }
    }

    /// The very object, if it is somewhere, is better than another one that is made like it.
    private Way way(Remains remains, Misplaced misplaced, AuditFinding finding)
            throws ObjectStoreException {
        String key = finding.key();
        try {
            Optional<Way> moved =
                    switch (BucketKeys.parse(key)) {
                        case ObjectName.Journal _, ObjectName.RollUp _, ObjectName.Segment _ ->
                                misplaced.find(key);
                        default -> Optional.empty();
                    };
            if (moved.isEmpty() && finding.kind() == Kind.WRONG_IDENTITY) {
                moved = misplaced.folder(key);
            }
            if (moved.isEmpty() && finding.kind() == Kind.WRONG_IDENTITY) {
                moved = misplaced.surplus(key);
            }
            return moved.isPresent() ? moved.get() : way(remains, finding);
        } catch (RecoveryException | CorruptObjectException e) {
            return way(remains, finding);
        }
    }

    private Way way(Remains remains, AuditFinding finding) throws ObjectStoreException {
        DocumentRepair documents = new DocumentRepair(remains, settings.clock());
        try {
            return switch (BucketKeys.parse(finding.key())) {
                case ObjectName.Identity _ -> documents.identity();
                case ObjectName.Claim name -> documents.claim(name.generation());
                case ObjectName.CutOf name -> documents.cut(name.generation());
                case ObjectName.Founder name -> documents.founder(name.generation());
                case ObjectName.TopicJson name -> documents.topic(name);
                case ObjectName.Manifest name ->
                        manifest(
                                remains,
                                name.partition(),
                                new ManifestRef(name.generation(), name.version()),
                                0);
                case ObjectName.Page name -> page(remains, name);
                case ObjectName.Segment name -> new SegmentRepair(remains, settings).segment(name);
                case ObjectName.Journal _, ObjectName.Checkpoint _, ObjectName.RollUp _ ->
                        new Way.None(NEEDS_A_DISK);
                default -> new Way.None(finding.remedy());
            };
        } catch (RecoveryException e) {
            return new Way.None("something else comes first: " + e.getMessage());
        } catch (CorruptObjectException e) {
            return new Way.None(String.valueOf(e.getMessage()));
        }
    }

    /// @param endMin it must reach so far, also if the plan ends earlier
    private Way manifest(Remains remains, PartitionId id, ManifestRef ref, long endMin)
            throws ObjectStoreException, RecoveryException {
        PartitionPlan plan = remains.partition(id).orElse(null);
        if (plan == null) {
            return new Way.None("no shard knows the partition");
        }
        String segments = BucketKeys.segmentPrefix(plan.topicName(), id);
        if (!plan.state().manifest().exists() && store.list(segments, "", 1).isEmpty()) {
            return new Way.None(
                    "its segments are gone too; restore them from old versions or a backup, or accept the loss");
        }
        Optional<ManifestChange> made =
                ManifestRebuild.of(
                        remains.withoutRetired(),
                        new ManifestRebuild.Wanted(
                                plan.topicName(),
                                id,
                                ref,
                                plan.logStart(),
                                Math.max(plan.archivedEnd(), endMin),
                                Math.max(plan.endOffset(), endMin),
                                plan.state().epochs(),
                                settings.acceptLoss()),
                        settings.random());
        return made.isEmpty()
                ? new Way.None("the segments that are there do not hold all offsets")
                : new Way.Possible(
                        "an older version and the segments themselves",
                        () -> ManifestRebuild.write(store, made.get()));
    }

    /// The next version gets pages of its own.
    private Way page(Remains remains, ObjectName.Page name)
            throws ObjectStoreException, RecoveryException {
        PartitionManifest newest = remains.manifest(name.partition()).orElse(null);
        if (newest == null) {
            return new Way.None("no manifest that names it can be read");
        }
        if (newest.generation() < remains.plan().source()) {
            // Its next version may be one that the restore left out, and nothing would read it.
            return new Way.None(
                    "it is of an older generation; restore it from an old version or a backup");
        }
        return manifest(
                remains,
                name.partition(),
                new ManifestRef(newest.generation(), newest.version() + 1),
                newest.archivedEnd());
    }
}
