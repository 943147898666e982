// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.records.CommittedRecords;
import io.varve.recovery.tables.Column;
import io.varve.recovery.tables.TableFormat;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes topics as Parquet files into one folder. A file gets its name when it is whole, and the
/// name says which offsets it holds, so a repeated run goes on after the last file. Owner: one
/// thread.
final class ParquetExport {
    private static final String STATE = "_export.json";
    private static final String LOCK = "_export.lock";
    private static final String UNFINISHED = ".unfinished";

    /// Topic, partition, base offset, end offset, records.
    private static final Pattern NAME =
            Pattern.compile("(.+)-(\\d{1,9})-(\\d{19})-(\\d{19})-(\\d{1,18})\\.parquet");

    /// Of records before compression. It also bounds a row group of records that differ much in
    /// size.
    private static final long FILE_BYTES = 64 << 20;

    /// The rest of a name takes up to 64 characters.
    private static final int LABEL_CHARS_MAX = 190;

    /// The end of the year 9999.
    private static final long TIME_MAX_MS = 253_402_300_799_999L;

    private static final List<Column> COLUMNS =
            List.of(
                    Column.of("topic", Column.Type.TEXT),
                    Column.of("partition", Column.Type.INT),
                    Column.of("offset", Column.Type.LONG),
                    Column.optional("timestamp", Column.Type.TIME),
                    Column.optional("key", Column.Type.BYTES),
                    Column.optional("value", Column.Type.BYTES),
                    Column.of("headers", Column.Type.HEADERS),
                    Column.of("timestamp_ms", Column.Type.LONG));

    private final Path folder;
    private final ExportPlanner planner;
    private final CommittedRecords.Source source;
    private final int lanes;
    private final ExportReport report;
    private final TableFormat format = TableFormat.installed();
    private final Map<String, ExportCut> cuts = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> lost = new ConcurrentHashMap<>();

    /// The content of [#STATE], by topic.
    ///
    /// @param lost accepted losses that reading has found
    record State(int version, Map<String, ExportCut> cuts, Map<String, Set<String>> lost) {}

    /// One file.
    private record Part(
            String topic, int partition, long baseOffset, long endOffset, long records) {
        String name() {
            return String.format(
                    Locale.ROOT,
                    "%s-%d-%019d-%019d-%d.parquet",
                    labelOf(topic),
                    partition,
                    baseOffset,
                    endOffset,
                    records);
        }
    }

    /// How a topic's files begin. Readers pass over names that begin with `_` or `.`, and a name
    /// has 255 bytes at most. No topic has an `@`.
    private static String labelOf(String topic) {
        String label =
                topic.length() <= LABEL_CHARS_MAX
                        ? topic
                        : topic.substring(0, LABEL_CHARS_MAX - 40)
                                + "@"
                                + UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8));
        return topic.startsWith("_") || topic.startsWith(".") ? "@" + label : label;
    }

    /// Offsets of a partition that no file holds.
    private record Missing(int partition, long baseOffset, long endOffset) {}

    private record Work(ExportTopic topic, Missing range) {}

    ParquetExport(
            Path folder,
            ExportPlanner planner,
            CommittedRecords.Source source,
            int lanes,
            ExportReport report) {
        this.folder = folder;
        this.planner = planner;
        this.source = source;
        this.lanes = lanes;
        this.report = report;
    }

    void run(List<ExportTopic> topics) throws CommandFailure, IOException, RecoveryException {
        Files.createDirectories(folder);
        if (!Files.exists(folder.resolve(STATE)) && !Files.exists(folder.resolve(LOCK))) {
            var _ = parts();
        }
        try (FileChannel lock =
                FileChannel.open(
                        folder.resolve(LOCK),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            requireAlone(lock);
            List<Work> work = plan(topics);
            save();
            Lanes.run(
                    lanes,
                    work,
                    queue -> {
                        for (Work next = queue.poll(); next != null; next = queue.poll()) {
                            write(next.topic(), next.range());
                        }
                    });
            sync(folder);
            List<Part> parts = parts();
            for (ExportTopic topic : topics) {
                report.finished(
                        Objects.requireNonNull(cuts.get(topic.name())),
                        topic,
                        parts.stream()
                                .filter(part -> part.topic().equals(topic.name()))
                                .mapToLong(Part::records)
                                .sum(),
                        lostOf(topic.name()));
            }
        }
    }

    private void requireAlone(FileChannel lock) throws IOException, CommandFailure {
        boolean alone;
        try {
            alone = lock.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            alone = false;
        }
        if (!alone) {
            throw new CommandFailure(
                    "another export is writing into this folder: --parquet=" + folder);
        }
    }

    private Set<String> lostOf(String topic) {
        return lost.computeIfAbsent(topic, _ -> new ConcurrentSkipListSet<>());
    }

    private List<Work> plan(List<ExportTopic> topics)
            throws CommandFailure, IOException, RecoveryException {
        Path file = folder.resolve(STATE);
        if (Files.exists(file)) {
            State state = ExportJson.read(Files.readAllBytes(file), State.class, "file=" + file);
            cuts.putAll(state.cuts());
            state.lost().forEach((topic, lines) -> lostOf(topic).addAll(lines));
        }
        List<Part> parts = parts();
        List<Work> work = new ArrayList<>();
        for (ExportTopic now : topics) {
            ExportCut cut = cuts.computeIfAbsent(now.name(), _ -> now.cut());
            cut.requireMeantBy(now.cut());
            List<Missing> missing = missing(cut, parts);
            if (!missing.isEmpty()) {
                ExportTopic topic = planner.again(cut, now);
                topic.warnings().forEach(report::warn);
                lostOf(topic.name()).addAll(topic.cut().lost());
                missing.forEach(range -> work.add(new Work(topic, range)));
            }
        }
        return work;
    }

    /// An empty partition gets a file without rows.
    private static List<Missing> missing(ExportCut cut, List<Part> parts) {
        Map<Integer, List<Part>> own =
                parts.stream()
                        .filter(part -> part.topic().equals(cut.topic()))
                        .sorted(Comparator.comparingLong(Part::baseOffset))
                        .collect(Collectors.groupingBy(Part::partition));
        List<Missing> missing = new ArrayList<>();
        for (int number = 0; number < cut.partitions().size(); number++) {
            ExportCut.Partition partition = cut.partitions().get(number);
            long position = partition.startOffset();
            for (Part part : own.getOrDefault(number, List.of())) {
                if (part.baseOffset() > position) {
                    missing.add(new Missing(number, position, part.baseOffset()));
                }
                position = part.endOffset();
            }
            if (position < partition.endOffset() || !own.containsKey(number)) {
                missing.add(new Missing(number, position, partition.endOffset()));
            }
        }
        return missing;
    }

    /// @throws CommandFailure the folder has a Parquet file that is not of this export
    private List<Part> parts() throws IOException, CommandFailure {
        Map<String, String> topics = new HashMap<>();
        for (String topic : cuts.keySet()) {
            topics.put(labelOf(topic), topic);
            topics.put(topic, topic); // as earlier versions named files
        }
        List<Part> parts = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.parquet")) {
            for (Path file : files) {
                Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                String topic = name.matches() ? topics.get(name.group(1)) : null;
                if (topic == null) {
                    throw new CommandFailure(
                            new Failure(
                                    "the folder has a Parquet file that is not of this export",
                                    "file=" + file,
                                    "name an empty folder"));
                }
                parts.add(
                        new Part(
                                topic,
                                Integer.parseInt(name.group(2)),
                                Long.parseLong(name.group(3)),
                                Long.parseLong(name.group(4)),
                                Long.parseLong(name.group(5))));
            }
        }
        return parts;
    }

    private void write(ExportTopic topic, Missing range) throws IOException, RecoveryException {
        Set<String> losses = lostOf(topic.name());
        int saved = losses.size();
        try (CommittedRecords records =
                new CommittedRecords(
                        source,
                        topic.partitions().get(range.partition()).range(),
                        range.baseOffset(),
                        losses::add)) {
            long base = range.baseOffset();
            Record next = next(records, range);
            do {
                // A killed run left this file at the same offset, if any.
                Path file =
                        folder.resolve(
                                labelOf(topic.name())
                                        + "-"
                                        + range.partition()
                                        + "-"
                                        + base
                                        + UNFINISHED);
                Files.deleteIfExists(file);
                long rows = 0;
                try (TableFormat.Writer writer = format.create(file, COLUMNS)) {
                    for (long bytes = 0;
                            next != null && bytes < FILE_BYTES;
                            next = next(records, range)) {
                        add(writer, topic.name(), range.partition(), next);
                        bytes += next.sizeInBytes();
                        rows++;
                    }
                }
                if (losses.size() > saved) {
                    saved = losses.size();
                    save();
                }
                long end = next == null ? range.endOffset() : next.offset();
                publish(file, new Part(topic.name(), range.partition(), base, end, rows).name());
                report.wrote(topic.name(), rows);
                base = end;
            } while (next != null);
        }
    }

    private static @Nullable Record next(CommittedRecords records, Missing range)
            throws ObjectStoreException, RecoveryException {
        CommittedRecords.Item item = records.next();
        return item == null || item.record().offset() >= range.endOffset() ? null : item.record();
    }

    private static void add(TableFormat.Writer writer, String topic, int partition, Record record)
            throws IOException {
        long timeMs = record.timestamp();
        boolean isTime =
                timeMs != RecordBatch.NO_TIMESTAMP
                        && timeMs >= -TIME_MAX_MS
                        && timeMs <= TIME_MAX_MS;
        writer.add(
                topic,
                partition,
                record.offset(),
                isTime ? Instant.ofEpochMilli(timeMs) : null,
                Utils.toNullableArray(record.key()),
                Utils.toNullableArray(record.value()),
                record.headers(),
                timeMs);
    }

    private synchronized void save() throws IOException {
        Path file = folder.resolve(STATE + UNFINISHED);
        Files.write(file, ExportJson.write(new State(ExportJson.VERSION, cuts, lost)));
        publish(file, STATE);
        sync(folder);
    }

    private void publish(Path file, String name) throws IOException {
        sync(file);
        Files.move(file, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
