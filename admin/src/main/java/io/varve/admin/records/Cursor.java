// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.ByteUtils;
import org.apache.kafka.common.utils.Utils;

/// Where a read stands between two steps. It comes back from the client, so it grants nothing and
/// may hold anything.
record Cursor(Uuid topicId, RecordPage.Totals totals, List<Range> ranges) {
    private static final List<Range.State> STATES = List.of(Range.State.values());

    /// @param fingerprint of the query
    String text(int fingerprint) {
        LongStream numbers =
                LongStream.concat(
                        LongStream.of(
                                fingerprint,
                                topicId.getMostSignificantBits(),
                                topicId.getLeastSignificantBits(),
                                totals.records(),
                                totals.offsetsRead(),
                                totals.bytesRead(),
                                totals.unreadable(),
                                totals.offsetsSkipped(),
                                totals.offsetsHeldBack(),
                                ranges.size()),
                        ranges.stream()
                                .flatMapToLong(range ->
                                        LongStream.of(
                                                range.partition(),
                                                STATES.indexOf(range.state()),
                                                range.from(),
                                                range.size())));
        long[] all = numbers.toArray();
        ByteBuffer bytes =
                ByteBuffer.allocate(Arrays.stream(all).mapToInt(ByteUtils::sizeOfVarlong).sum());
        Arrays.stream(all).forEach(number -> ByteUtils.writeVarlong(number, bytes));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Utils.toArray(bytes.flip()));
    }

    static Cursor parse(String text, int fingerprint) throws CommandFailure {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            LongSupplier in = () -> ByteUtils.readVarlong(bytes);
            if (in.getAsLong() != fingerprint) {
                throw new IllegalArgumentException();
            }
            var topicId = new Uuid(in.getAsLong(), in.getAsLong());
            var totals =
                    new RecordPage.Totals(
                            in.getAsLong(),
                            in.getAsLong(),
                            in.getAsLong(),
                            in.getAsLong(),
                            in.getAsLong(),
                            in.getAsLong());
            SequencedMap<Integer, Range> ranges = new LinkedHashMap<>();
            for (long left = in.getAsLong(); left > 0; left--) {
                int partition = Math.toIntExact(in.getAsLong());
                Range.State state = STATES.get(Math.toIntExact(in.getAsLong()));
                long from = in.getAsLong();
                long to = Math.addExact(from, in.getAsLong());
                if (from < 0
                        || to < from
                        || ranges.put(partition, new Range(partition, state, from, to)) != null) {
                    throw new IllegalArgumentException();
                }
            }
            return new Cursor(topicId, totals, List.copyOf(ranges.values()));
        } catch (IllegalArgumentException
                | BufferUnderflowException
                | ArithmeticException
                | IndexOutOfBoundsException _) {
            throw new CommandFailure(
                    new Failure(
                            "next is damaged, or belongs to another query",
                            "send it whole, with the parameters of the request that gave it"));
        }
    }
}
