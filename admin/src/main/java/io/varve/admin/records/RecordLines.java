// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.admin.CommandFailure;
import io.varve.admin.Steering;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.time.InstantSource;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;

/// Writes records as `varve consume -o json` prints them. Owner: one download.
final class RecordLines {
    /// `varve produce` reads no more in a line, and each takes memory.
    private static final int HEADERS_MAX = 20_000;

    /// A write is the only way to learn that the client has left.
    private static final long SILENCE_MS_MAX = 5_000;

    private static final ObjectMapper JSON =
            new ObjectMapper(
                    new JsonFactoryBuilder()
                            .characterEscapes(new Steering.Escapes())
                            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                            .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                            .build());

    private final Writer out;
    private final InstantSource clock;
    private long sentMs;
    private boolean unsent;

    /// The line's end is held back, so that the blanks of [#keepAlive] make no line of their own.
    private boolean inLine;

    RecordLines(OutputStream out, InstantSource clock) {
        this.out = new WithoutFormulas(new OutputStreamWriter(out, UTF_8));
        this.clock = clock;
        sentMs = clock.millis();
    }

    void write(String topic, int partition, StoredRecord record)
            throws IOException, CommandFailure {
        String problem =
                record.headerCount() > HEADERS_MAX
                        ? "it has more than " + HEADERS_MAX + " headers"
                        : record.problem();
        if (problem != null) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "cannot give a record",
                            "partition="
                                    + partition
                                    + ", offset="
                                    + record.offset()
                                    + ": "
                                    + problem,
                            "use varve consume"));
        }
        Header[] headers =
                record.headers()
                        .map(header -> new RecordHeader(header.key(), header.value()))
                        .toArray(Header[]::new);
        line(
                RecordLine.of(
                        topic,
                        partition,
                        record.offset(),
                        record.timestampMs(),
                        Utils.toNullableArray(record.key()),
                        Utils.toNullableArray(record.value()),
                        headers));
    }

    private void line(Object value) throws IOException {
        if (inLine) {
            out.write('\n');
        }
        JSON.writeValue(out, value);
        inLine = true;
        unsent = true;
    }

    /// Sends something every few seconds: a blank, if a search has found nothing.
    void keepAlive() throws IOException {
        if (clock.millis() - sentMs >= SILENCE_MS_MAX) {
            if (!unsent) {
                out.write(' ');
            }
            out.flush();
            sentMs = clock.millis();
            unsent = false;
        }
    }

    /// Ends with a line that `varve produce` refuses.
    void fail(String why) throws IOException {
        line(Map.of("error", "the download is not complete: " + why));
        end();
    }

    void end() throws IOException {
        if (inLine) {
            out.write('\n');
        }
        out.flush();
    }

    /// A spreadsheet may begin a cell at any comma or semicolon. A formula's first character is
    /// escaped there. In these lines such a place is always inside a string, so the JSON stays
    /// equal.
    private static final class WithoutFormulas extends Writer {
        private final Writer out;
        private boolean atCellStart;

        WithoutFormulas(Writer out) {
            this.out = out;
        }

        @Override
        public void write(char[] text, int offset, int length) throws IOException {
            int start = offset;
            for (int i = offset; i < offset + length; i++) {
                char next = text[i];
                if (atCellStart && "=+-@".indexOf(next) >= 0) {
                    out.write(text, start, i - start);
                    out.write("\\u00" + Integer.toHexString(next));
                    start = i + 1;
                }
                atCellStart =
                        next == ',' || next == ';' || (atCellStart && (next == ' ' || next == '"'));
            }
            out.write(text, start, offset + length - start);
        }

        @Override
        public void flush() throws IOException {
            out.flush();
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }
}
