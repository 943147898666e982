// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import org.apache.kafka.common.requests.ApiError;

/// Something about a link cannot be done. The message says what, where and what to do, and has no
/// secret.
public final class LinkRefusal extends Exception {
    private static final long serialVersionUID = 1L;

    static final int INVALID = 400;
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;
    static final int UNAVAILABLE = 503;

    private final int status;

    LinkRefusal(int status, String message) {
        super(message);
        this.status = status;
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
                            error.messageWithFallback()
                                    + "; see `varve link status` before you try again");
        }
    }
}
