// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.content;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.SectionReader;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All record batches of several partitions, from the bucket alone, but for those of segments that
/// are gone, which the plan lists; each partition's in the order of their offsets: segments
/// partition by partition, side by side; then journal by journal, each read once for all partitions
/// in it, many at once. So the time depends on the number of journals, not on how many partitions
/// are in them.
///
/// Owner: the caller's thread; a partition's batches come from one thread at a time.
public final class PartitionsContent {
    /// Journals that are read at once, and about how much of them is in memory.
    private static final int JOURNALS_MAX = 128;

    private static final long BYTES_MAX = 32 << 20;

    /// Sections that are so near are read in one request.
    private static final long NEAR_BYTES = 256 << 10;

    private final ObjectStore store;
    private final List<Reading> readings = new ArrayList<>();

    /// One partition and who takes its batches.
    private static final class Reading {
        private final PartitionPlan plan;
        private final PartitionContent content;
        private final PartitionContent.BatchSink sink;
        private @Nullable Exception failure;

        Reading(ObjectStore store, PartitionPlan plan, PartitionContent.BatchSink sink) {
            this.plan = plan;
            this.content = new PartitionContent(store, plan, true);
            this.sink = sink;
        }

        private interface Step {
            void take() throws ObjectStoreException;
        }

        /// A partition that failed is left alone.
        void go(Step step) throws ObjectStoreException {
            if (failure == null) {
                try {
                    step.take();
                } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
                    failure = e;
                }
            }
        }
    }

    private record Wanted(Reading reading, JournalPart part) {
        long start() {
            return part.section().position();
        }

        long end() {
            return start() + part.section().length();
        }
    }

    /// What was read of a journal for one of the partitions.
    private record Read(Wanted wanted, @Nullable ByteBuffer bytes, @Nullable Exception failure) {}

    public PartitionsContent(ObjectStore store) {
        this.store = store;
    }

    /// Adds a partition, to be read from its log start.
    public void add(PartitionPlan plan, PartitionContent.BatchSink sink) {
        readings.add(new Reading(store, plan, sink));
    }

    /// @param journals keys of all journals in which the partitions are, in the order in which they
    ///   were written
    /// @return what is wrong, by partition: damage, a hole, or an object that is gone
    public Map<PartitionPlan, Exception> read(List<String> journals) throws ObjectStoreException {
        ParallelReads.map(
                readings,
                reading -> {
                    reading.go(() ->
                            reading.content.readArchived(reading.plan.logStart(), reading.sink));
                    return true;
                });
        Map<String, List<Wanted>> byJournal = new HashMap<>();
        for (Reading reading : readings) {
            for (JournalPart part : reading.plan.journalParts()) {
                byJournal
                        .computeIfAbsent(part.key(), key -> new ArrayList<>())
                        .add(new Wanted(reading, part));
            }
        }
        List<List<Wanted>> window = new ArrayList<>();
        long bytes = 0;
        for (String journal : journals) {
            List<Wanted> wanted = byJournal.getOrDefault(journal, List.of());
            if (!wanted.isEmpty()) {
                window.add(wanted);
                bytes += wanted.stream().mapToLong(each -> each.part().section().length()).sum();
            }
            if (window.size() == JOURNALS_MAX || bytes >= BYTES_MAX) {
                pass(window);
                window.clear();
                bytes = 0;
            }
        }
        pass(window);
        Map<PartitionPlan, Exception> failures = new LinkedHashMap<>();
        for (Reading reading : readings) {
            reading.go(reading.content::checkEnd);
            Exception failure = reading.failure;
            if (failure != null) {
                failures.put(reading.plan, failure);
            }
        }
        return failures;
    }

    private void pass(List<List<Wanted>> journals) throws ObjectStoreException {
        for (List<Read> reads :
                ParallelReads.map(ParallelReads.ALL_CONNECTIONS, journals, this::fetch)) {
            for (Read read : reads) {
                Reading reading = read.wanted().reading();
                Exception failure = read.failure();
                if (failure != null && reading.failure == null) {
                    reading.failure = failure;
                }
                ByteBuffer bytes = read.bytes();
                if (bytes != null) {
                    reading.go(
                            () -> reading.content.take(read.wanted().part(), bytes, reading.sink));
                } else if (read.wanted().part().isDirect()) {
                    reading.go(() -> reading.content.read(read.wanted().part(), reading.sink));
                }
            }
        }
    }

    /// Sections of one journal, as few requests as their distances allow.
    private List<Read> fetch(List<Wanted> ofJournal) throws ObjectStoreException {
        List<Read> reads = new ArrayList<>();
        List<Wanted> sorted = new ArrayList<>();
        for (Wanted wanted : ofJournal) {
            ByteBuffer fetched = wanted.part().fetched();
            if (wanted.part().thinned() != null) {
                reads.add(fetchThinned(wanted));
            } else if (wanted.part().isDirect()) {
                reads.add(new Read(wanted, null, null)); // it is large, and read in pieces
            } else if (fetched == null) {
                sorted.add(wanted);
            } else {
                reads.add(new Read(wanted, fetched.duplicate(), null));
            }
        }
        sorted.sort(Comparator.comparingLong(Wanted::start));
        int from = 0;
        for (int to = 1; to <= sorted.size(); to++) {
            boolean apart =
                    to == sorted.size()
                            || sorted.get(to).start() - sorted.get(to - 1).end() > NEAR_BYTES
                            || sorted.get(to).end() - sorted.get(from).start()
                                    > SectionReader.READ_BYTES;
            if (apart) {
                reads.addAll(fetchRun(sorted.subList(from, to)));
                from = to;
            }
        }
        return reads;
    }

    private Read fetchThinned(Wanted wanted) throws ObjectStoreException {
        try {
            return new Read(wanted, wanted.part().batches(store), null);
        } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
            return new Read(wanted, null, e);
        }
    }

    private List<Read> fetchRun(List<Wanted> run) throws ObjectStoreException {
        String key = run.getFirst().part().key();
        long start = run.getFirst().start();
        int length = Math.toIntExact(run.getLast().end() - start);
        Exception failure;
        try {
            ByteBuffer bytes = store.get(key, ByteRange.span(start, length)).bytes().slice();
            if (bytes.remaining() == length) {
                return run.stream()
                        .map(each -> new Read(each, cut(bytes, start, each), null))
                        .toList();
            }
            failure =
                    new CorruptObjectException("object shorter than its index says: object=" + key);
        } catch (ObjectStoreException.NotFound e) {
            failure = e;
        } catch (ObjectStoreException.InvalidRange e) {
            failure =
                    new CorruptObjectException(
                            "object shorter than its index says: object=" + key, e);
        }
        Exception why = failure;
        return run.stream().map(each -> new Read(each, null, why)).toList();
    }

    private static ByteBuffer cut(ByteBuffer bytes, long start, Wanted wanted) {
        PackSection section = wanted.part().section();
        return bytes.slice(
                Math.toIntExact(section.position() - start), Math.toIntExact(section.length()));
    }
}
