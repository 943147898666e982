// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.copy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.retired.KeyHashes;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.JsonFields;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// The objects of a copy that its source no longer has, each with the time from which it may be
/// deleted (docs/formats/copy-v1.md). Immutable.
public final class GoneObjects {
    public static final String KEY = CopyState.FOLDER + "gone.json";
    private static final String FORMAT = "varve-copy-gone";
    private static final int VERSION = 1;

    private final long keepUntilMs;
    private final int size;
    private final SortedMap<Long, long[]> byDeadline = new TreeMap<>();

    /// @param hashes of keys, by their deadline
    public GoneObjects(long keepUntilMs, Map<Long, LongStream.Builder> hashes) {
        this.keepUntilMs = keepUntilMs;
        hashes.forEach((ms, each) -> byDeadline.put(ms, each.build().sorted().toArray()));
        size = byDeadline.values().stream().mapToInt(each -> each.length).sum();
    }

    /// A missing or damaged list is empty: the objects then wait for another window.
    public static GoneObjects read(ObjectStore bucket) throws ObjectStoreException {
        try {
            return decode(WholeObjects.read(bucket, KEY));
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return new GoneObjects(0, Map.of());
        }
    }

    /// No later deadline is before this time, also if the source's window has become shorter.
    public long keepUntilMs() {
        return keepUntilMs;
    }

    public int size() {
        return size;
    }

    /// @param key as it is stored
    public OptionalLong deadlineMs(String key) {
        long hash = KeyHashes.hash(key);
        return byDeadline.entrySet().stream()
                .filter(row -> Arrays.binarySearch(row.getValue(), hash) >= 0)
                .mapToLong(Map.Entry::getKey)
                .max();
    }

    public byte[] encode() {
        ObjectNode node = JsonDocument.node().put("keepUntilMs", keepUntilMs);
        ArrayNode rows = node.putArray("gone");
        byDeadline.forEach((ms, hashes) -> {
            byte[] bytes = new byte[hashes.length * Long.BYTES];
            ByteBuffer.wrap(bytes).asLongBuffer().put(hashes);
            rows.addObject()
                    .put("deleteAfterMs", ms)
                    .put("hashes", Base64.getEncoder().encodeToString(bytes));
        });
        return JsonDocument.write(FORMAT, VERSION, node);
    }

    public static GoneObjects decode(byte[] bytes) {
        JsonFields in = JsonDocument.read(bytes, KEY, FORMAT, VERSION);
        Map<Long, LongStream.Builder> hashes = new HashMap<>();
        for (Map.Entry<Long, byte[]> row :
                in.list(
                        "gone",
                        each ->
                                Map.entry(
                                        each.i64("deleteAfterMs"),
                                        Base64.getDecoder().decode(each.text("hashes"))))) {
            ByteBuffer all = ByteBuffer.wrap(row.getValue());
            while (all.remaining() >= Long.BYTES) {
                hashes.computeIfAbsent(row.getKey(), _ -> LongStream.builder()).add(all.getLong());
            }
        }
        return in.finish(() -> new GoneObjects(in.i64("keepUntilMs"), hashes));
    }
}
