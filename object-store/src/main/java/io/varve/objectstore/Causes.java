// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Looks through the exceptions that libraries and futures put around a failure. Stateless.
public final class Causes {
    private Causes() {}

    /// The messages of a failure and its causes, on one line.
    public static String of(Throwable failure) {
        StringBuilder causes = new StringBuilder(String.valueOf(failure.getMessage()));
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause.getMessage() != null && causes.indexOf(cause.getMessage()) < 0) {
                causes.append(": ").append(cause.getMessage());
            }
        }
        return causes.toString();
    }

    /// The first of this type among a failure and its causes.
    public static <T> @Nullable T first(Throwable failure, Class<T> type) {
        for (Throwable next = failure; next != null; next = next.getCause()) {
            if (type.isInstance(next)) {
                return type.cast(next);
            }
        }
        return null;
    }

    public static Throwable root(Throwable failure) {
        return failure.getCause() == null ? failure : root(failure.getCause());
    }

    /// The type and the message of the innermost cause.
    public static String reason(Throwable failure) {
        return root(failure).getClass().getSimpleName() + ": " + root(failure).getMessage();
    }

    /// The failure of a future, without the future's own wrappers.
    public static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? unwrapped(failure.getCause())
                : failure;
    }
}
