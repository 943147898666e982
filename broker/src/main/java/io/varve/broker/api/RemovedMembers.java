// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.varve.broker.coordinator.GroupResets;
import java.time.Duration;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;

/// Guides clients back into a group that was reset or restored under them (decision 0078). A client
/// that is told that it is no member may still commit the position that it had, without a member
/// epoch or with its new one. So its connection commits nothing until it has read the group's
/// offsets. Thread-safe.
final class RemovedMembers {
    /// A client that keeps its offsets elsewhere never reads them. Retries of a commit come sooner.
    private static final Duration REFUSED_AT_MOST = Duration.ofSeconds(10);

    private static final int CLIENTS_MAX = 100_000;

    private final GroupResets resets;
    private final Cache<Client, Boolean> told =
            Caffeine.newBuilder()
                    .maximumSize(CLIENTS_MAX)
                    .expireAfterWrite(REFUSED_AT_MOST)
                    .build();

    private record Client(String connection, String group) {}

    RemovedMembers(GroupResets resets) {
        this.resets = resets;
    }

    /// The error for a request of a member. Its group may be younger than the restored moment.
    /// Clients fail for good when a group is not found, and join again when they are unknown.
    ///
    /// @param memberEpoch that the client has sent
    /// @param errorCode that the coordinator has answered
    short answer(RequestContext context, String group, int memberEpoch, short errorCode) {
        Errors error = Errors.forCode(errorCode);
        boolean removed =
                switch (error) {
                    case UNKNOWN_MEMBER_ID,
                            ILLEGAL_GENERATION,
                            FENCED_MEMBER_EPOCH,
                            GROUP_ID_NOT_FOUND ->
                            true;
                    default -> false;
                };
        if (!removed || memberEpoch <= 0 || !resets.isRecent(group)) {
            return errorCode;
        }
        told.put(new Client(context.connectionId(), group), true);
        return error == Errors.GROUP_ID_NOT_FOUND ? Errors.UNKNOWN_MEMBER_ID.code() : errorCode;
    }

    /// The error for a member's OffsetFetch. Java's consumer throws UNKNOWN_MEMBER_ID out of
    /// `poll`. Told to wait, it asks again, and its next heartbeat makes it join again.
    short answerFetch(String group, int memberEpoch, short errorCode) {
        return errorCode == Errors.UNKNOWN_MEMBER_ID.code()
                        && memberEpoch > 0
                        && resets.isRecent(group)
                ? Errors.COORDINATOR_LOAD_IN_PROGRESS.code()
                : errorCode;
    }

    boolean mayCommit(RequestContext context, String group) {
        return told.getIfPresent(new Client(context.connectionId(), group)) == null;
    }

    void hasReadOffsets(RequestContext context, String group) {
        told.invalidate(new Client(context.connectionId(), group));
    }
}
