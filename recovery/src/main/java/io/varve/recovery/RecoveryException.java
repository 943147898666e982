// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import io.varve.manifest.CorruptObjectException;

/// It cannot be done: the bucket holds no cluster, the old cluster lives, or a loss was not
/// accepted. The bucket is as whole as before.
public final class RecoveryException extends Exception implements Failure.Told {
    private static final long serialVersionUID = 1L;

    private final Failure failure;
    private final Failure forPages;

    /// For a failure that has no remedy.
    public RecoveryException(String what) {
        this(new Failure(what, ""));
    }

    public RecoveryException(Failure failure) {
        this(failure, failure);
    }

    /// @param forPages the same for a user who gives no options, and may not see all topics
    public RecoveryException(Failure failure, Failure forPages) {
        super(failure.line());
        this.failure = failure;
        this.forPages = forPages;
    }

    /// An object without which nothing can be planned is damaged.
    public static RecoveryException damaged(CorruptObjectException e) {
        var damaged =
                new RecoveryException(
                        new Failure(
                                "the bucket is damaged: " + e.getMessage(),
                                "run `varve bucket repair`, or restore that object from an old version or a backup"));
        damaged.initCause(e);
        return damaged;
    }

    @Override
    public Failure failure() {
        return failure;
    }

    public Failure forPages() {
        return forPages;
    }
}
