// SPDX-License-Identifier: Apache-2.0
package io.varve.admin;

import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// An operator's command could not do its work. The message is one line: what, where, and what to
/// do. The command line exits with 2; pages and the API answer with the status of its [Kind].
public final class CommandFailure extends Exception implements Failure.Told {
    private static final long serialVersionUID = 1L;

    /// Why it failed.
    public enum Kind {
        INVALID(400),
        DENIED(403),
        NOT_FOUND(404),
        CONFLICT(409),
        UNAVAILABLE(503);

        private final int status;

        Kind(int status) {
            this.status = status;
        }

        /// As in HTTP.
        public int status() {
            return status;
        }

        static Kind ofStatus(int status) {
            return Arrays.stream(values())
                    .filter(kind -> kind.status == status)
                    .findFirst()
                    .orElse(status == 401 ? DENIED : UNAVAILABLE);
        }

        private static Kind of(Throwable cause) {
            return switch (cause) {
                case CommandFailure inner -> inner.kind;
                case AuthorizationException _, AuthenticationException _ -> DENIED;
                case UnknownTopicOrPartitionException _,
                        UnknownTopicIdException _,
                        GroupIdNotFoundException _,
                        TransactionalIdNotFoundException _,
                        ResourceNotFoundException _ ->
                        NOT_FOUND;
                case TopicExistsException _, GroupNotEmptyException _, RecoveryException _ ->
                        CONFLICT;
                case RetriableException _ -> UNAVAILABLE;
                case ApiException _, IllegalArgumentException _ -> INVALID;
                default -> UNAVAILABLE;
            };
        }
    }

    private final Failure failure;
    private final Kind kind;
    private final transient List<String> details;

    /// Of [Kind#INVALID], without a remedy of its own.
    public CommandFailure(String what) {
        this(Kind.INVALID, what);
    }

    public CommandFailure(Kind kind, String what) {
        this(kind, new Failure(what, ""));
    }

    /// Of [Kind#INVALID].
    public CommandFailure(Failure failure) {
        this(Kind.INVALID, failure);
    }

    public CommandFailure(Kind kind, Failure failure) {
        super(failure.line());
        this.failure = failure;
        this.kind = kind;
        this.details = List.of();
    }

    /// The kind follows from the cause.
    ///
    /// @param message ends with the cause's text, which may have a remedy
    public CommandFailure(String message, Throwable cause) {
        this(message, List.of(), cause);
    }

    /// @param details printed below the message, a line each
    public CommandFailure(String message, List<String> details, Throwable cause) {
        this(
                message.equals(cause.getMessage()) ? Failure.of(cause) : Failure.received(message),
                details,
                cause);
    }

    public CommandFailure(Failure failure, Throwable cause) {
        this(failure, List.of(), cause);
    }

    private CommandFailure(Failure failure, List<String> details, Throwable cause) {
        super(failure.line(), cause);
        this.failure = failure;
        this.kind = Kind.of(cause);
        this.details = List.copyOf(details);
    }

    @Override
    public Failure failure() {
        return failure;
    }

    public Kind kind() {
        return kind;
    }

    public List<String> details() {
        return details;
    }
}
