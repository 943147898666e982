// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.rehearsal;

import io.varve.admin.ByteSize;
import io.varve.admin.Cluster;
import io.varve.admin.recovery.Rpo;
import io.varve.admin.rehearsal.RehearsalView.Checked;
import io.varve.admin.rehearsal.RehearsalView.Problem;
import io.varve.admin.rehearsal.RehearsalView.Verdict;
import io.varve.broker.config.InvalidConfigException;
import io.varve.broker.server.Broker;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.metadata.ClusterSettings;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.file.FileObjectStore;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.rehearsal.BucketCopy;
import io.varve.recovery.rehearsal.CopyLifetime;
import io.varve.recovery.restore.LossBound;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.restore.RestoredSettings;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.RestoreMoments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One rehearsal: restores a copy of a bucket in scratch space, starts a broker on it, has clients
/// try it, and says what came of it (decision 0054). Owner of [#run]: the command's thread.
public final class Rehearsal {
    /// Of problems, and of warnings.
    private static final int SHOWN_MAX = 100;

    /// A rehearsal that lasts takes so many bytes of journals without being asked.
    private static final long JOURNAL_BYTES_UNASKED = 64L << 20;

    /// Normal in the bucket of a cluster that runs.
    private static final Set<Kind> OF_A_LIVING_CLUSTER =
            Set.of(Kind.AFTER_TICK, Kind.UNKNOWN_TOPIC, Kind.JOURNAL_HOLE);

    /// Warnings that an object is gone or damaged. Others still hold its content, but not for long.
    private static final Set<Kind> DAMAGE =
            Set.of(
                    Kind.MISSING_OBJECT,
                    Kind.SIZE_MISMATCH,
                    Kind.CRC_MISMATCH,
                    Kind.TRUNCATED_PACK,
                    Kind.WRONG_IDENTITY,
                    Kind.UNREADABLE_MANIFEST,
                    Kind.UNREADABLE_CHECKPOINT);

    /// Problems that do not show that the bucket has lost anything.
    private static final Set<String> OF_THE_COPY =
            Set.of("broker", "client", "write", "resume", "config", "torn-transaction");

    private final Order order;
    private final Path folder;
    private final ScratchBroker broker;
    private final Consumer<String> progress;
    private final List<Problem> problems = new ArrayList<>();

    /// Fails the verdict, and does not stop the rehearsal.
    private final List<Problem> damage = new ArrayList<>();

    private final List<String> warnings = new ArrayList<>();
    private @Nullable RecoveryPlan plan;
    private Optional<LossBound> loss = Optional.empty();
    private @Nullable ClientTrials trials;
    private volatile boolean hasJournals;

    /// The URL has `as-of`: what the cluster deletes does not matter.
    private boolean ofOldVersions;

    private RehearsalView.@Nullable Copy kept;

    /// What is to be rehearsed.
    ///
    /// @param encrypted whether a key was given for the bucket
    /// @param allJournals whether the copy takes its journals, however large they are
    /// @param keepAt the Kafka port of a copy that is kept, 0 for any; empty if it is thrown away
    /// @param connect gives the cluster at an address, for these client settings
    public record Order(
            String url,
            boolean encrypted,
            Moment moment,
            RehearsalLevel level,
            boolean allJournals,
            OptionalInt keepAt,
            String version,
            InstantSource clock,
            BiFunction<String, Properties, Cluster> connect) {}

    /// @param folder scratch space; the caller removes it, after it has closed the broker
    public Rehearsal(Order order, Path folder, ScratchBroker broker, Consumer<String> progress) {
        this.order = order;
        this.folder = folder;
        this.broker = broker;
        this.progress = progress;
    }

    /// @throws RecoveryException the bucket does not have the moment
    /// @throws ObjectStoreException the store failed, which says nothing about the restore
    public RehearsalView run(ObjectStore bucket) throws ObjectStoreException, RecoveryException {
        Instant startedAt = order.clock().instant();
        long startNs = System.nanoTime();
        ofOldVersions = bucket.past().isPresent();
        try {
            Optional<BucketCopy> copy = copyOf(bucket);
            if (copy.isPresent()) {
                Optional<RecoveryPlan> restored = restore(copy.get());
                if (restored.isPresent() && problems.isEmpty()) {
                    open(copy.get(), restored.get(), startNs);
                }
            }
        } catch (CorruptObjectException | ObjectStoreException.NotFound e) {
            problems.add(
                    new Problem(
                            "restore", order.url(), "the bucket is damaged: " + e.getMessage()));
        }
        return view(startedAt);
    }

    private Optional<BucketCopy> copyOf(ObjectStore bucket)
            throws ObjectStoreException, RecoveryException {
        ObjectStore scratch =
                FileObjectStore.openOrCreate(ScratchSettings.bucketIn(folder), order.clock());
        if (order.encrypted()) {
            scratch = BucketCopy.encrypted(scratch, new SecureRandom());
            warnings.add(
                    "scratch space holds the bucket's records only encrypted, but the metadata (topics, settings, groups, users, ACLs) and what is written to the copy in cleartext: "
                            + folder);
        }
        try {
            return Optional.of(BucketCopy.of(bucket, scratch, order.clock()));
        } catch (RecoveryException e) {
            if (ClusterFiles.generations(bucket).isEmpty()) {
                throw e; // more likely a wrong URL
            }
            problems.add(new Problem("restore", order.url(), String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    private Optional<RecoveryPlan> restore(BucketCopy copy)
            throws ObjectStoreException, RecoveryException {
        Moment moment =
                order.moment() instanceof Moment.Past past
                        ? RestoreMoments.find(copy.store(), past)
                        : order.moment();
        // The cluster's signs of life are in the copy, but none of its brokers can see the claim.
        RecoveryOptions options =
                RecoveryOptions.careful("rehearsal").withForce().withMoment(moment);
        progress.accept("restoring into scratch space: " + folder);
        RecoveryRun run = new RecoveryRun(copy.store(), options, order.clock(), _ -> {});
        Optional<String> refusal = Optional.empty();
        try {
            var _ = run.run();
        } catch (RecoveryException e) {
            refusal = Optional.of(String.valueOf(e.getMessage()));
        }
        if (run.plan().isPresent()) {
            judge(copy, run.plan().get());
        }
        if (problems.isEmpty()) {
            refusal.ifPresent(why -> problems.add(new Problem("restore", order.url(), why)));
        }
        return run.plan();
    }

    private void judge(BucketCopy copy, RecoveryPlan planned) throws ObjectStoreException {
        plan = planned;
        loss =
                switch (order.moment()) {
                    case Moment.Newest _ -> copy.loss(planned);
                    case Moment.At(Instant time) ->
                            planned.restoredUntil().map(from -> new LossBound(from, time, time));
                    case Moment.Past _ ->
                            planned.restoredUntil().map(from -> new LossBound(from, from, from));
                };
        boolean journalsAreLost =
                planned.rewind().isEmpty()
                        && planned.findings().stream()
                                .anyMatch(finding -> finding.kind() == Kind.JOURNAL_HOLE)
                        && !copy.isOvertaken(planned);
        for (Finding finding : planned.findings()) {
            // A real restore would go back to an older tick, without records that were in the
            // bucket.
            if (finding.isLoss()
                    || finding.kind() == Kind.INCOMPLETE_TICK
                    || (finding.kind() == Kind.JOURNAL_HOLE && journalsAreLost)) {
                problems.add(Problem.of(finding));
            } else if (DAMAGE.contains(finding.kind())) {
                damage.add(Problem.of(finding));
            } else if (finding.severity() == Finding.Severity.WARNING
                    && !OF_A_LIVING_CLUSTER.contains(finding.kind())) {
                warnings.add(
                        finding.kind().label() + " " + finding.key() + ": " + finding.message());
            }
        }
    }

    private void open(BucketCopy copy, RecoveryPlan restored, long startNs)
            throws ObjectStoreException {
        ClusterSettings cluster = RestoredSettings.of(restored);
        boolean open = order.keepAt().isPresent() && !ScratchSettings.isProtected(cluster);
        var settings =
                new ScratchSettings(
                        cluster,
                        folder,
                        order.keepAt().orElse(0),
                        open ? Optional.empty() : Optional.of(UUID.randomUUID().toString()));
        CopyLifetime lifetime =
                CopyLifetime.of(cluster, restored.topics(), copy.neededUntil(restored));
        String step = "broker";
        try {
            progress.accept("starting a broker on the copy");
            Broker running = broker.start(settings.broker(), order.version(), copy.store());
            step = "client";
            var clients =
                    new ClientTrials(
                            copy.store(),
                            restored,
                            order,
                            running.kafka(),
                            settings.login(),
                            progress);
            trials = clients;
            try {
                broker.whileRunning(() ->
                        clients.run(
                                startNs,
                                order.keepAt().isEmpty(),
                                () -> takeJournals(copy, restored)));
            } finally {
                problems.addAll(clients.problems());
            }
            if (order.keepAt().isPresent() && problems.isEmpty() && damage.isEmpty()) {
                kept = keep(lifetime, journalBytes(restored), settings, running);
            }
        } catch (ObjectStoreException e) {
            throw e;
        } catch (IOException | InvalidConfigException e) {
            problems.add(new Problem(step, order.url(), String.valueOf(e.getMessage())));
        }
        Instant safeUntil = hasJournals ? lifetime.othersUntil() : lifetime.journalsUntil();
        if (!problems.isEmpty() && !ofOldVersions && safeUntil.isBefore(order.clock().instant())) {
            warnings.add(
                    "since "
                            + safeUntil
                            + ", a running cluster may have deleted objects that this rehearsal needed; "
                            + (hasJournals
                                    ? "`varve audit` tells whether the bucket is damaged"
                                    : "try --copy-journals"));
        }
    }

    private static long journalBytes(RecoveryPlan restored) {
        return BucketCopy.journalsOf(restored).stream().mapToLong(JournalRef::bytes).sum();
    }

    private void takeJournals(BucketCopy copy, RecoveryPlan restored) throws ObjectStoreException {
        boolean lasts = order.keepAt().isPresent() || order.level() == RehearsalLevel.bytes;
        if (order.allJournals() || (lasts && journalBytes(restored) <= JOURNAL_BYTES_UNASKED)) {
            progress.accept("copying journals: " + ByteSize.text(journalBytes(restored)));
            copy.takeJournals(restored);
            hasJournals = true;
        }
    }

    private RehearsalView.Copy keep(
            CopyLifetime lifetime, long journalBytes, ScratchSettings settings, Broker running)
            throws IOException {
        List<String> notes = new ArrayList<>();
        notes.add(
                "it is one broker without retention and compaction; what is written to it is lost when it stops");
        boolean ofPoint = order.moment() instanceof Moment.Point;
        Instant goodUntil = ofPoint || ofOldVersions ? null : lifetime.othersUntil();
        if (ofOldVersions) {
            notes.add("it is good as long as the store keeps the versions of that time");
        } else if (hasJournals && ofPoint) {
            notes.add("it is good as long as the restore point is kept");
        } else if (!hasJournals) {
            notes.add(
                    "the newest records are read from the cluster's journals, which go first; --copy-journals takes these "
                            + ByteSize.text(journalBytes)
                            + " into scratch space, and makes the copy good "
                            + (goodUntil == null
                                    ? "as long as the restore point is kept"
                                    : "until " + goodUntil));
            goodUntil = lifetime.journalsUntil();
        }
        if (goodUntil != null && goodUntil.isBefore(order.clock().instant())) {
            notes.add("that time has passed: reads may fail at any moment while the cluster runs");
        }
        Path login = folder.resolve("client.properties");
        if (settings.password().isPresent()) {
            Files.writeString(
                    login,
                    settings.login().entrySet().stream()
                            .map(each -> each.getKey() + "=" + each.getValue() + "\n")
                            .collect(Collectors.joining()));
        }
        return new RehearsalView.Copy(
                running.kafka(),
                running.http(),
                settings.password().isPresent() ? login.toString() : null,
                folder.toString(),
                ProcessHandle.current().pid(),
                goodUntil == null ? null : goodUntil.toString(),
                notes);
    }

    private RehearsalView view(Instant startedAt) {
        Optional<RecoveryPlan> planned = Optional.ofNullable(plan);
        Checked checked = trials == null ? Checked.NOTHING : trials.checked();
        List<String> notChecked = new ArrayList<>();
        if (!problems.isEmpty()) {
            notChecked.add("the steps after the one that failed");
        } else if (checked.resumedGroup() == null) {
            notChecked.add("resuming a group: none has an offset to go on from");
        }
        order.level().notChecked().ifPresent(notChecked::add);
        planned.ifPresent(known -> notChecked.addAll(known.mountNotes()));
        notChecked.add(
                "the right to write to the bucket, the brokers' own files and certificates, and replication; the RTO is that of one broker on this machine");
        List<Problem> all = Stream.concat(problems.stream(), damage.stream()).toList();
        return new RehearsalView(
                all.isEmpty() ? Verdict.passed : Verdict.failed,
                order.url(),
                planned.map(RecoveryPlan::clusterId).orElse(null),
                planned.map(RecoveryPlan::source).orElse(null),
                order.version(),
                startedAt.toString(),
                order.clock().instant().toString(),
                order.level(),
                order.moment() instanceof Moment.At(Instant time) ? time.toString() : null,
                Moment.nameOf(order.moment()).orElse(null),
                planned.flatMap(RecoveryPlan::restoredUntil).map(Instant::toString).orElse(null),
                Rpo.of(
                        loss,
                        problems.stream()
                                .anyMatch(problem -> !OF_THE_COPY.contains(problem.what()))),
                trials == null ? null : trials.rto(),
                checked,
                all.size(),
                all.stream().limit(SHOWN_MAX).toList(),
                warnings.stream().limit(SHOWN_MAX).toList(),
                notChecked,
                kept);
    }
}
