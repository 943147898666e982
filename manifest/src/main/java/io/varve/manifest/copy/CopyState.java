// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.copy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.JsonFields;
import io.varve.objectstore.ObjectKeys;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// One entry of a copy's log (docs/formats/copy-v1.md). Immutable.
///
/// @param base the first entry whose keys are hidden
/// @param writer random, so that two processes never put the same bytes
/// @param keys as they are stored: objects that are about to be put or deleted
public record CopyState(
        long number,
        long base,
        Phase phase,
        long writer,
        Origin origin,
        Reached reached,
        List<String> keys) {
    /// All that a copy keeps about itself. It is never encrypted, and never copied.
    public static final String FOLDER = "copy/";

    static final String LOG = FOLDER + "log/";
    private static final String FORMAT = "varve-copy";
    private static final int VERSION = 1;

    public CopyState {
        keys = List.copyOf(keys);
        if (base < 1 || base > number) {
            throw new IllegalArgumentException("bad entry: number=" + number + ", base=" + base);
        }
    }

    /// A copy goes through these in order.
    public enum Phase {
        /// No pass is whole yet.
        FILLING,
        FOLLOWING,
        /// A restore or a cluster has taken the bucket over.
        ENDED
    }

    /// @param source its URL
    /// @param sinceMs when the copy began; always later than that of a source that was a copy too
    public record Origin(String source, long sinceMs) {}

    /// The source's state that the copy shows. Times are those of the source's store.
    ///
    /// @param untilMs journals from before this time are there
    /// @param listedMs all objects from before this time are there
    /// @param generation the highest that is claimed
    /// @param losses sums of the findings of a restore's plan that an operator has accepted
    /// @param stopped if all brokers had stopped before `listedMs`: when each peer did
    public record Reached(
            long untilMs,
            long listedMs,
            int generation,
            List<Integer> losses,
            Map<String, Long> stopped) {
        public static final Reached NOTHING = new Reached(0, 0, 0, List.of(), Map.of());

        public Reached {
            losses = List.copyOf(losses);
            stopped = Map.copyOf(stopped);
        }

        public Reached with(long laterMs, Map<String, Long> nowStopped) {
            return new Reached(laterMs, listedMs, generation, losses, nowStopped);
        }
    }

    public boolean hidesObjects() {
        return base < number || !keys.isEmpty();
    }

    static String key(long number) {
        return LOG + String.format(Locale.ROOT, "%020d.json", number);
    }

    public byte[] encode() {
        ObjectNode node =
                JsonDocument.node()
                        .put("number", number)
                        .put("base", base)
                        .put("phase", phase.name().toLowerCase(Locale.ROOT))
                        .put("writer", HexFormat.of().toHexDigits(writer))
                        .put("source", origin.source())
                        .put("sinceMs", origin.sinceMs())
                        .put("untilMs", reached.untilMs())
                        .put("listedMs", reached.listedMs())
                        .put("generation", reached.generation());
        ArrayNode losses = node.putArray("losses");
        reached.losses()
                .forEach(sum -> losses.addObject().put("sum", HexFormat.of().toHexDigits(sum)));
        ArrayNode peers = node.putArray("stopped");
        new TreeMap<>(reached.stopped())
                .forEach((peer, atMs) -> peers.addObject().put("peer", peer).put("atMs", atMs));
        ArrayNode rows = node.putArray("objects");
        keys.forEach(key -> rows.addObject().put("key", key));
        return JsonDocument.write(FORMAT, VERSION, node);
    }

    public static CopyState decode(byte[] bytes, String key) {
        JsonFields in = JsonDocument.read(bytes, key, FORMAT, VERSION);
        if (!key.equals(key(in.i64("number")))) {
            throw in.corrupt("entry has another number than its key");
        }
        Map<String, Long> stopped = new HashMap<>();
        in.list("stopped", row -> Map.entry(row.text("peer"), row.i64("atMs")))
                .forEach(row -> stopped.put(row.getKey(), row.getValue()));
        return in.finish(() ->
                new CopyState(
                        in.i64("number"),
                        in.i64("base"),
                        Phase.valueOf(in.text("phase").toUpperCase(Locale.ROOT)),
                        in.hex64("writer"),
                        new Origin(in.text("source"), in.i64("sinceMs")),
                        new Reached(
                                in.i64("untilMs"),
                                in.i64("listedMs"),
                                in.i32("generation"),
                                in.list("losses", row -> row.hex32("sum")),
                                stopped),
                        in.list("objects", row -> ObjectKeys.check(row.text("key")))));
    }
}
