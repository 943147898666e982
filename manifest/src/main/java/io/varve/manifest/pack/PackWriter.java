// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.PartitionId;
import io.varve.manifest.codec.ByteWriter;
import io.varve.manifest.codec.Crc32c;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.PartitionLedger;
import io.varve.objectstore.BodyBlocks;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes one pack: sections, then the index, then the trailer.
///
/// In memory (journals) several sections may be open at once, so that frames are regrouped by
/// partition while they are read, and no byte is copied. To a file (up to 512 MiB) bytes leave at
/// once, so opening a section seals the one before. Records that can be read again when the object
/// is put (segments) are kept nowhere.
///
/// A journal may [#detach] sections: each becomes a segment object that the journal only names.
///
/// The sums of chunks and object follow from those of the batches ([Crc32c]).
///
/// ```
/// try (PackWriter writer = PackWriter.inMemory()) {
///     writer.section(shadow).append(batches, frameTimeMs).fact(new LogStartMoved(17));
///     Written pack = writer.finish(facts);
///     store.put(key, pack.body(), PutMode.IF_ABSENT);
/// }
/// ```
///
/// Owner: the caller's thread. [#close] closes the file, it does not delete it.
public final class PackWriter implements AutoCloseable {
    /// Bytes under one checksum, so what a reader of a few records must fetch.
    public static final int CHUNK_BYTES = 1 << 20;

    /// A pack that is complete: what its index says, and its bytes.
    public record Written(PackIndex index, ObjectBody body) {}

    /// A direct segment. It must be in the bucket before the journal that names it.
    public record Detached(String key, Written pack) {}

    private final int chunkBytes;
    private final @Nullable FileOutput file;
    private final @Nullable Supplier<BodyBlocks> readAgain;
    private final Map<PartitionId, DirectSegment> detached = new HashMap<>();
    private final List<SectionBuilder> sections = new ArrayList<>();
    private final Map<PartitionId, List<ByteBuffer>> buffers = new HashMap<>();
    private final Set<PartitionId> partitions = new HashSet<>();
    private final List<PackSection> named = new ArrayList<>();
    private @Nullable Function<List<PackSection>, BodyBlocks> elsewhere;
    private boolean verifies = true;
    private boolean finished;

    private PackWriter(
            int chunkBytes, @Nullable FileOutput file, @Nullable Supplier<BodyBlocks> readAgain) {
        this.chunkBytes = chunkBytes;
        this.file = file;
        this.readAgain = readAgain;
    }

    /// A pack that stays in the caller's buffers.
    public static PackWriter inMemory() {
        return inMemory(CHUNK_BYTES);
    }

    /// As [#inMemory()], with chunks of another size.
    public static PackWriter inMemory(int chunkBytes) {
        return new PackWriter(chunkBytes, null, null);
    }

    /// A pack that is written to a new file.
    ///
    /// @throws java.nio.file.FileAlreadyExistsException the file exists
    public static PackWriter toFile(Path newFile) throws IOException {
        return toFile(newFile, CHUNK_BYTES);
    }

    /// As [#toFile(Path)], with chunks of another size.
    public static PackWriter toFile(Path newFile, int chunkBytes) throws IOException {
        FileOutput file = new FileOutput(newFile);
        file.write(PackCodec.magic());
        return new PackWriter(chunkBytes, file, null);
    }

    /// A pack of one section whose batches are looked at now and read again when it is put.
    ///
    /// @param batches gives the same bytes as will have been appended, each time it is asked
    public static PackWriter readingAgain(Supplier<BodyBlocks> batches) {
        return new PackWriter(CHUNK_BYTES, null, batches);
    }

    /// Believes the batches' own checksums from now on. The put finds out about a damaged batch,
    /// because the body is not what it declares then, and stores nothing. Saves reading all bytes
    /// where they were verified before.
    public PackWriter unverified() {
        verifies = false;
        return this;
    }

    /// Opens a section that goes on where `ledger` stands. Everything that is appended is folded
    /// into that ledger, and the section's entry (producers, aborted transactions that end here) is
    /// what the ledger says then: for journals, with the shadow of the shard's state.
    ///
    /// @throws IllegalStateException the pack has a section of this partition
    public SectionBuilder section(PartitionLedger ledger) {
        return section(ledger, null);
    }

    /// Opens a section on its own, for segments: producers are told as far as these batches show
    /// them, aborted transactions as the caller knows them.
    ///
    /// @param aborted all aborted transactions that touch the section (others are passed over): a
    ///   transaction may begin in front of it or end behind it
    public SectionBuilder section(
            PartitionId partition, String topicName, long baseOffset, List<AbortedTxn> aborted) {
        return section(
                PartitionLedger.open(partition, topicName, "", 0, baseOffset),
                List.copyOf(aborted));
    }

    private SectionBuilder section(PartitionLedger ledger, @Nullable List<AbortedTxn> aborted) {
        if (finished) {
            throw new IllegalStateException("pack is finished: partition=" + ledger.id());
        }
        if (!partitions.add(ledger.id())) {
            throw new IllegalStateException(
                    "second section of a partition: partition=" + ledger.id());
        }
        SectionBuilder section;
        if (readAgain != null) {
            if (!sections.isEmpty()) {
                throw new IllegalStateException("one section only: partition=" + ledger.id());
            }
            section = new SectionBuilder(ledger, aborted, chunkBytes, verifies, batches -> {});
        } else if (file != null) {
            if (!sections.isEmpty()) {
                sections.getLast().seal();
            }
            section = new SectionBuilder(ledger, aborted, chunkBytes, verifies, file);
        } else {
            section =
                    new SectionBuilder(
                            ledger,
                            aborted,
                            chunkBytes,
                            verifies,
                            batches -> hold(ledger.id(), batches));
        }
        sections.add(section);
        return section;
    }

    private void hold(PartitionId partition, ByteBuffer batches) {
        if (elsewhere == null) {
            buffers.computeIfAbsent(partition, _ -> new ArrayList<>()).add(batches);
        }
    }

    /// A pack in memory lets go of its buffers, and keeps none from now on.
    ///
    /// @param batches gives the bytes of these sections one after another, each time it is asked
    public void letGo(Function<List<PackSection>, BodyBlocks> batches) {
        requireInMemory();
        elsewhere = batches;
        buffers.clear();
    }

    /// Seals a section of a journal in memory and makes a segment of it, which the journal will
    /// name.
    ///
    /// @param facts of the segment; its generation and `random` become parts of the key
    /// @throws IllegalStateException see [SectionBuilder#canBeSegment]
    public Detached detach(SectionBuilder section, PackFacts facts, long random)
            throws IOException {
        requireInMemory();
        if (!section.canBeSegment(ObjectStore.MAX_OBJECT_BYTES)
                || detached.containsKey(section.partition())) {
            throw new IllegalStateException(
                    "section cannot be a segment: partition=" + section.partition());
        }
        PackSection entry =
                section.toSection(PackCodec.MAGIC_BYTES)
                        .with(PackCodec.MAGIC_BYTES, List.of(), null);
        Written pack = written(facts, List.of(entry));
        DirectSegment direct =
                new DirectSegment(
                        facts.shard().generation(),
                        random,
                        pack.index().objectBytes(),
                        pack.index().indexCrc());
        detached.put(section.partition(), direct);
        return new Detached(entry.with(entry.position(), List.of(), direct).objectKey(""), pack);
    }

    /// Takes a direct section of another pack into a roll-up: the entry, and none of its bytes.
    public void name(PackSection direct) {
        requireInMemory();
        if (!direct.isDirect() || !partitions.add(direct.partition())) {
            throw new IllegalStateException(
                    "not direct, or a second section: partition=" + direct.partition());
        }
        named.add(direct);
    }

    private void requireInMemory() {
        if (file != null || readAgain != null || finished) {
            throw new IllegalStateException("not an open pack in memory");
        }
    }

    /// Seals the sections and writes index and trailer.
    ///
    /// @throws IllegalStateException called twice
    public Written finish(PackFacts facts) throws IOException {
        if (finished) {
            throw new IllegalStateException("pack is finished: kind=" + facts.kind());
        }
        finished = true;
        if (file == null) {
            // Next to the index, where a restore gets them with the same request: see PackTails.
            sections.sort(
                    Comparator.comparing(section -> PackSection.isInternal(section.topicName())));
        }
        List<PackSection> entries = new ArrayList<>(named);
        long position = PackCodec.MAGIC_BYTES;
        for (SectionBuilder section : sections) {
            PackSection entry = section.toSection(position);
            DirectSegment direct = detached.get(section.partition());
            if (direct == null) {
                entries.add(entry);
                position += entry.length();
            } else {
                entries.add(entry.with(PackCodec.MAGIC_BYTES, entry.facts(), direct));
            }
        }
        return written(facts, entries);
    }

    private Written written(PackFacts facts, List<PackSection> entries) throws IOException {
        List<PackSection> inside =
                entries.stream().filter(entry -> entry.hasRecords() && !entry.isDirect()).toList();
        long position =
                PackCodec.MAGIC_BYTES + inside.stream().mapToLong(PackSection::length).sum();
        ByteWriter index = PackCodec.writeIndex(facts, entries);
        int indexCrc = index.crc32c();
        ByteBuffer trailer = PackCodec.writeTrailer(position, index.size(), indexCrc, entries);
        long objectBytes = position + index.size() + PackCodec.TRAILER_BYTES;
        int crc = Crc32c.of(PackCodec.magic());
        for (PackSection entry : inside) {
            crc = Crc32c.joined(crc, crcOf(entry), entry.length());
        }
        crc = Crc32c.joined(crc, indexCrc, index.size());
        crc = Crc32c.joined(crc, Crc32c.of(trailer), trailer.remaining());
        ObjectBody body = body(inside, index.written(), trailer, objectBytes, crc);
        if (body.bytes() != objectBytes) {
            throw new IllegalStateException(
                    "pack has another size than planned: bytes="
                            + body.bytes()
                            + ", planned="
                            + objectBytes);
        }
        return new Written(
                new PackIndex(facts, entries, indexCrc, objectBytes),
                facts.kind() == PackKind.SEGMENT ? body.asBulk() : body);
    }

    private static int crcOf(PackSection section) {
        int crc = 0;
        long left = section.length();
        for (int chunkCrc : section.chunkCrcs()) {
            long bytes = Math.min(left, section.chunkBytes());
            crc = Crc32c.joined(crc, chunkCrc, bytes);
            left -= bytes;
        }
        return crc;
    }

    private ObjectBody body(
            List<PackSection> inside,
            ByteBuffer index,
            ByteBuffer trailer,
            long objectBytes,
            int crc)
            throws IOException {
        if (file != null) {
            file.write(index);
            file.write(trailer);
            file.close();
            return ObjectBody.ofFile(file.path, file.bytes, crc);
        }
        Function<List<PackSection>, BodyBlocks> from = elsewhere;
        Supplier<BodyBlocks> records = from == null ? readAgain : () -> from.apply(inside);
        if (records != null) {
            return ObjectBody.ofBlocks(
                    objectBytes,
                    crc,
                    () ->
                            BodyBlocks.of(List.of(PackCodec.magic()))
                                    .then(records.get())
                                    .then(BodyBlocks.of(List.of(index, trailer))));
        }
        List<ByteBuffer> all = new ArrayList<>();
        all.add(PackCodec.magic());
        inside.forEach(section -> all.addAll(buffers.getOrDefault(section.partition(), List.of())));
        all.add(index);
        all.add(trailer);
        return ObjectBody.of(all, crc);
    }

    /// Idempotent.
    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }

    private static final class FileOutput implements SectionBuilder.Output {
        private final Path path;
        private final FileChannel channel;
        private long bytes;

        FileOutput(Path path) throws IOException {
            this.path = path;
            this.channel =
                    FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        }

        @Override
        public void write(ByteBuffer part) throws IOException {
            bytes += part.remaining();
            while (part.hasRemaining()) {
                channel.write(part);
            }
        }

        void close() throws IOException {
            channel.close();
        }
    }
}
