// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.manifest.metadata.LinkAccidents;
import java.util.Locale;

/// Something that keeps a linked partition from being a whole copy of its source.
///
/// @param message what happened, where, and what to do
public record Accident(Kind kind, String message) {

    static Accident of(LinkAccidents.Stop stop) {
        return new Accident(Kind.valueOf(stop.kind()), stop.message());
    }

    /// What an accident does to the partition.
    public enum Effect {
        /// The source no longer continues the copy. Stored in the metadata; nothing more is
        /// fetched.
        STOPS,

        /// The link tries again, and goes on when the cause is gone. Only the leader knows of it.
        PASSES
    }

    /// The names are stored; the labels are shown in status and metrics.
    public enum Kind {
        TOPIC_RECREATED(Effect.STOPS),
        LOG_TRUNCATED(Effect.STOPS),
        MARKER_LOST(Effect.STOPS),
        EPOCH_TOO_HIGH(Effect.STOPS),

        TOPIC_MISSING(Effect.PASSES),
        OTHER_CLUSTER(Effect.PASSES),
        CORRUPT_BATCH(Effect.PASSES),
        BATCH_TOO_LARGE(Effect.PASSES),
        NOT_AUTHORIZED(Effect.PASSES),
        LOGIN_REFUSED(Effect.PASSES),
        KEY_MISSING(Effect.PASSES),
        UNREACHABLE(Effect.PASSES),
        COPY_UNREADABLE(Effect.PASSES),
        CANNOT_WRITE(Effect.PASSES);

        private final Effect effect;

        Kind(Effect effect) {
            this.effect = effect;
        }

        public Effect effect() {
            return effect;
        }

        /// As in `log-truncated`.
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
