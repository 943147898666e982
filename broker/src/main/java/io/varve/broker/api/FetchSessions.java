// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.FetchContext;
import org.apache.kafka.server.FetchManager;
import org.apache.kafka.server.FetchSession;
import org.apache.kafka.server.FetchSessionCacheShard;

/// Kafka's sessions (KIP-227): a client with many partitions names only those that change, and is
/// answered only about those. Thread-safe.
final class FetchSessions {
    /// Kafka's defaults: so many clients have a session, and one that is silent for so long may
    /// lose it to another. Each part has its own lock, which every fetch takes.
    private static final int SESSIONS_MAX = 1_000;

    private static final long SESSION_IDLE_MS = 120_000;
    private static final int PARTS = 8;
    private static final int IDS_OF_PART = Integer.MAX_VALUE / PARTS;

    private final FetchManager sessions =
            new FetchManager(
                    Time.SYSTEM,
                    new FetchSession.FetchSessionCache(
                            IntStream.range(0, PARTS).mapToObj(FetchSessions::part).toList()));

    /// Kafka does not tell how large a session is. These are the ids of those that had few
    /// partitions at their last fetch; one that loses its place to another counts as large.
    private final AtomicIntegerArray small = new AtomicIntegerArray(8 * SESSIONS_MAX);

    private static FetchSessionCacheShard part(int number) {
        return new FetchSessionCacheShard(
                SESSIONS_MAX / PARTS, SESSION_IDLE_MS, IDS_OF_PART, number);
    }

    /// The session of a request, with what the request changes.
    ///
    /// @param names of all topics, by id
    FetchContext of(FetchRequest request, Map<Uuid, String> names) {
        FetchMetadata asked = request.metadata();
        // Kafka's cache throws at an id that none of its parts gives out.
        boolean isPossible = asked.sessionId() >= 0 && asked.sessionId() < PARTS * IDS_OF_PART;
        return sessions.newContext(
                request.version(),
                isPossible
                        ? asked
                        : new FetchMetadata(FetchMetadata.INVALID_SESSION_ID, asked.epoch()),
                false,
                request.fetchData(names),
                request.forgottenTopics(names),
                names);
    }

    /// Notes how many partitions the session of a request has.
    void counted(FetchRequest request, int partitions) {
        int id = request.metadata().sessionId();
        if (!request.metadata().isFull()) {
            small.set(placeOf(id), partitions <= FetchPass.FEW_PARTITIONS ? id : 0);
        }
    }

    /// Whether a request and its session are known to have few partitions.
    boolean isSmall(FetchRequest request) {
        int named = 0;
        for (FetchTopic topic : request.data().topics()) {
            named += 1 + topic.partitions().size();
        }
        for (ForgottenTopic topic : request.data().forgottenTopicsData()) {
            named += 1 + topic.partitions().size();
        }
        int id = request.metadata().sessionId();
        return named <= 2 * FetchPass.FEW_PARTITIONS
                && (request.metadata().isFull() || small.get(placeOf(id)) == id);
    }

    private int placeOf(int sessionId) {
        return Math.floorMod(sessionId, small.length());
    }
}
