// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.tables;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.varve.manifest.whole.Json;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A report of S3 Inventory: its `manifest.json` and the files that this names, in CSV or Parquet.
/// Immutable.
///
/// @param store its root is the folder above the manifest's own
/// @param folder of the manifest, with a slash at its end; empty when it has none
/// @param sourceBucket what it lists
/// @param csvColumns names of the columns of CSV files; null when the files are Parquet
public record InventoryReport(
        ObjectStore store,
        String folder,
        String sourceBucket,
        @Nullable List<String> csvColumns,
        List<File> files) {
    /// As Parquet files call them, in the order in which [Inventory] takes them.
    static final List<String> COLUMNS =
            List.of("key", "size", "last_modified_date", "is_latest", "is_delete_marker");

    /// The same in CSV files.
    private static final List<String> CSV_COLUMNS =
            List.of("Key", "Size", "LastModifiedDate", "IsLatest", "IsDeleteMarker");

    private static final int MANIFEST_BYTES_MAX = 64 << 20;
    private static final int FETCHED_BYTES = 8 << 20;

    /// @param key in the bucket that the report was written to
    /// @param md5 null when the manifest has none
    record File(String key, long bytes, @Nullable String md5) {}

    public InventoryReport {
        files = List.copyOf(files);
    }

    /// @param manifest key of `manifest.json`
    /// @throws IOException it is no manifest of an inventory, or of a format that is not read
    public static InventoryReport read(ObjectStore store, String manifest) throws IOException {
        ObjectSlice slice = store.get(manifest, ByteRange.span(0, MANIFEST_BYTES_MAX));
        if (slice.objectBytes() > MANIFEST_BYTES_MAX) {
            throw notOne("larger than " + MANIFEST_BYTES_MAX + " bytes");
        }
        JsonNode json = parsed(slice.bytes());
        String format = json.path("fileFormat").asText();
        String schema = json.path("fileSchema").asText();
        String bucket = json.path("sourceBucket").asText();
        if (!json.path("files").isArray() || format.isEmpty() || bucket.isEmpty()) {
            throw notOne("it has no sourceBucket, fileFormat or files");
        }
        List<String> csvColumns =
                switch (format.toUpperCase(Locale.ROOT)) {
                    case "PARQUET" -> null;
                    case "CSV" -> Arrays.asList(schema.split("\\s*,\\s*", -1));
                    default ->
                            throw new IOException(
                                    "inventory in a format that is not read: fileFormat="
                                            + format
                                            + "; have it written as Parquet or CSV");
                };
        if (csvColumns != null && !csvColumns.containsAll(CSV_COLUMNS.subList(0, 3))) {
            throw new IOException(
                    "inventory without Key, Size or LastModifiedDate: fileSchema="
                            + schema
                            + "; add them to its configuration");
        }
        List<File> files = new ArrayList<>();
        for (JsonNode file : json.path("files")) {
            files.add(
                    new File(
                            file.path("key").asText(),
                            file.path("size").asLong(),
                            file.path("MD5checksum").textValue()));
        }
        int slash = manifest.lastIndexOf('/');
        return new InventoryReport(
                store, manifest.substring(0, slash + 1), bucket, csvColumns, files);
    }

    private static IOException notOne(String why) {
        return new IOException("not a manifest.json of S3 Inventory: " + why);
    }

    private static JsonNode parsed(ByteBuffer bytes) throws IOException {
        byte[] text = new byte[bytes.remaining()];
        bytes.get(text);
        try {
            return Json.LENIENT.readTree(text);
        } catch (JsonProcessingException e) {
            throw notOne("no JSON");
        }
    }

    /// Copies a file of the report to this machine, and checks that it is whole.
    void fetch(File file, Path to) throws IOException {
        String key = find(file);
        MessageDigest md5 = md5();
        long position = 0;
        try (FileChannel out =
                FileChannel.open(
                        to,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            long size = file.bytes();
            while (position < size) {
                ObjectSlice slice = store.get(key, ByteRange.span(position, FETCHED_BYTES));
                size = slice.objectBytes();
                position += slice.bytes().remaining();
                md5.update(slice.bytes().duplicate());
                while (slice.bytes().hasRemaining()) {
                    out.write(slice.bytes());
                }
            }
        }
        String found = HexFormat.of().formatHex(md5.digest());
        if (position != file.bytes() || (file.md5() != null && !found.equals(file.md5()))) {
            throw new IOException(
                    "file of the inventory is not the one that its manifest names: key="
                            + file.key()
                            + ", bytes="
                            + position
                            + ", expectedBytes="
                            + file.bytes()
                            + ", md5="
                            + found);
        }
    }

    /// Where a file is: in `data` beside the manifest's folder, as S3 writes it; in a copy, perhaps
    /// beside the manifest.
    private String find(File file) throws ObjectStoreException {
        String[] parts = file.key().split("/", -1);
        String name = parts[parts.length - 1];
        String inFolder = parts.length == 1 ? name : parts[parts.length - 2] + "/" + name;
        for (String key : List.of(inFolder, folder + inFolder, folder + name)) {
            if (store.head(key).isPresent()) {
                return key;
            }
        }
        throw new ObjectStoreException.NotFound(
                "file of the inventory is missing: key=" + file.key() + ", in=" + store.url(),
                null);
    }

    private static MessageDigest md5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has MD5", e);
        }
    }

    /// Reads a file that was fetched; rows have the values of [#COLUMNS].
    TableFormat.Reader open(Path file, TableFormat format) throws IOException {
        return csvColumns == null
                ? format.open(file, COLUMNS)
                : new Decoded(new CsvRows(file, csvColumns, CSV_COLUMNS));
    }

    /// In CSV files, keys are written as in URLs.
    private record Decoded(CsvRows rows) implements TableFormat.Reader {
        @Override
        public boolean next(@Nullable Object[] row) throws IOException {
            boolean more = rows.next(row);
            if (more
                    && row[0] instanceof String key
                    && (key.indexOf('%') >= 0 || key.indexOf('+') >= 0)) {
                try {
                    row[0] = URLDecoder.decode(key, StandardCharsets.UTF_8);
                } catch (IllegalArgumentException e) {
                    throw new IOException("key is not written as in a URL: key=" + key, e);
                }
            }
            return more;
        }

        @Override
        public void close() throws IOException {
            rows.close();
        }
    }
}
