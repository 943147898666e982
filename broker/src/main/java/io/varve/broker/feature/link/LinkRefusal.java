// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.recovery.Failure;
import org.apache.kafka.common.requests.ApiError;

/// Something about a link cannot be done. The message says what, where and what to do, and has no
/// secret.
public final class LinkRefusal extends Exception implements Failure.Told {
    private static final long serialVersionUID = 1L;

    static final int INVALID = 400;
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;
    static final int UNAVAILABLE = 503;

    private final int status;

    private final Failure failure;

    /// @param line as the controller or the source has sent it
    LinkRefusal(int status, String line) {
        this(status, Failure.received(line));
    }

    LinkRefusal(int status, Failure failure) {
        super(failure.line());
        this.status = status;
        this.failure = failure;
    }

    @Override
    public Failure failure() {
        return failure;
    }

    /// As in HTTP.
    public int status() {
        return status;
    }

    static void check(ApiError error) throws LinkRefusal {
        switch (error.error()) {
            case NONE -> {}
            case RESOURCE_NOT_FOUND ->
                    throw new LinkRefusal(NOT_FOUND, error.messageWithFallback());
            case INVALID_CONFIG -> throw new LinkRefusal(INVALID, error.messageWithFallback());
            case INVALID_REQUEST, UNSUPPORTED_VERSION ->
                    throw new LinkRefusal(CONFLICT, error.messageWithFallback());
            default ->
                    throw new LinkRefusal(
                            UNAVAILABLE,
                            new Failure(
                                    error.messageWithFallback(),
                                    "see `varve link status` before you try again"));
        }
    }
}
