// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.network;

import io.netty.buffer.Unpooled;
import io.varve.objectstore.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.Utils;

/// Hands a request to a handler without a connection. Stateless.
public final class InnerRequests {
    private InnerRequests() {}

    /// @param workers may block; they copy the records of a fetch into the response
    /// @return a response that holds on to nothing of the broker's
    public static CompletableFuture<AbstractResponse> answer(
            RequestHandler handler,
            RequestContext context,
            AbstractRequest body,
            int sizeBytes,
            Executor workers) {
        var request =
                new Request(context, body, Unpooled.EMPTY_BUFFER, sizeBytes, () -> true, null);
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(handler::handle, workers)
                .exceptionally(failure -> body.getErrorResponse(Causes.unwrapped(failure)))
                .thenApplyAsync(
                        response ->
                                withRecordsCopied(
                                        Objects.requireNonNull(
                                                response, "the request has no response"),
                                        body),
                        workers);
    }

    /// A fetch from the bucket may bring one large batch for each partition. Those beyond the
    /// request's limit are left out, so that only one is copied.
    private static AbstractResponse withRecordsCopied(
            AbstractResponse response, AbstractRequest request) {
        if (response instanceof FetchResponse fetched && request instanceof FetchRequest fetch) {
            long copied = 0;
            try {
                for (var topic : fetched.data().responses()) {
                    for (var partition : topic.partitions()) {
                        if (partition.records() instanceof OutgoingRecords records) {
                            boolean fits =
                                    copied == 0
                                            || copied + records.sizeInBytes() <= fetch.maxBytes();
                            copied += fits ? records.sizeInBytes() : 0;
                            partition.setRecords(
                                    fits
                                            ? MemoryRecords.readableRecords(copy(records))
                                            : MemoryRecords.EMPTY);
                            records.release();
                        }
                    }
                }
            } finally {
                NettyWritable.releaseRecords(response);
            }
        }
        return response;
    }

    private static ByteBuffer copy(OutgoingRecords records) {
        ByteBuffer all = ByteBuffer.allocate(records.sizeInBytes());
        for (OutgoingRecords.Part part : records.parts()) {
            switch (part) {
                case OutgoingRecords.BufferPart memory ->
                        memory.buffers().forEach(each -> all.put(each.duplicate()));
                case OutgoingRecords.FilePart file -> {
                    try {
                        Utils.readFullyOrFail(
                                file.channel(),
                                all.slice(all.position(), file.length()),
                                file.position(),
                                "records");
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    all.position(all.position() + file.length());
                }
            }
        }
        return all.flip();
    }
}
