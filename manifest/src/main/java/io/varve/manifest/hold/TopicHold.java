// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.hold;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.whole.PutOnce;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/// The hold of a topic that a restore makes (docs/formats/borrowed-rows-v3.md). It is the first
/// thing that the restore writes: it keeps the objects that the topic borrows, and tells whose the
/// new folder is until the cluster knows the topic. Immutable.
///
/// @param sequence a hold is replaced by one of the next number that keeps less
/// @param run the same for runs that would write the same; hex digits
public record TopicHold(
        String topicName,
        Uuid topicId,
        int sequence,
        String run,
        long createdAtMs,
        List<String> keys) {
    /// The `run` of the hold of a topic into which deleted records were put back.
    public static final String PUT_BACK = "putBack";

    private static final String WHO = "topic-";
    private static final Pattern KEY =
            Pattern.compile(BucketKeys.HOLDS_PREFIX + WHO + "([\\w-]{22})-(\\d{1,9})\\.json");
    private static final Pattern REASON =
            Pattern.compile("restored topic: name=(\\S+), run=(\\w*)");

    public TopicHold {
        keys = List.copyOf(keys);
    }

    /// The key of the hold that a restore puts.
    public static String firstKey(Uuid topicId) {
        return BucketKeys.holds(who(topicId, 0));
    }

    private static String who(Uuid topicId, int sequence) {
        return WHO + topicId + "-" + sequence;
    }

    public String key() {
        return BucketKeys.holds(who(topicId, sequence));
    }

    /// The hold that takes this one's place.
    public TopicHold next(List<String> fewer, long nowMs) {
        return new TopicHold(topicName, topicId, sequence + 1, run, nowMs, fewer);
    }

    /// Puts it, if absent.
    ///
    /// @return false when another one has its key
    public boolean put(ObjectStore store) throws ObjectStoreException {
        Hold hold =
                new Hold(
                        who(topicId, sequence),
                        "restored topic: name=" + topicName + ", run=" + run,
                        createdAtMs,
                        keys,
                        List.of());
        return WholeObjects.putOnce(store, key(), MarkerCodec.encode(hold))
                instanceof PutOnce.Ours<?>;
    }

    /// A hold as a listing shows it.
    ///
    /// @param writtenAt the store's time
    public record Listed(Uuid topicId, int sequence, String key, Instant writtenAt) {

        /// @return empty when it is gone
        /// @throws CorruptObjectException it is damaged
        public Optional<TopicHold> read(ObjectStore store) throws ObjectStoreException {
            return WholeObjects.find(store, key).map(bytes -> of(MarkerCodec.hold(bytes, key)));
        }

        private TopicHold of(Hold hold) {
            Matcher reason = REASON.matcher(hold.reason());
            if (!reason.matches() || !hold.key().equals(key)) {
                throw new CorruptObjectException("not the hold of a restored topic: object=" + key);
            }
            return new TopicHold(
                    reason.group(1),
                    topicId,
                    sequence,
                    reason.group(2),
                    hold.createdAtMs(),
                    hold.keys());
        }
    }

    /// The holds of each topic, oldest first.
    public static Collection<List<Listed>> list(ObjectStore store) throws ObjectStoreException {
        Map<Uuid, List<Listed>> holds = new TreeMap<>();
        for (ObjectInfo object : WholeObjects.list(store, BucketKeys.HOLDS_PREFIX)) {
            Matcher name = KEY.matcher(object.key());
            if (name.matches()) {
                Listed listed =
                        new Listed(
                                Uuid.fromString(name.group(1)),
                                Integer.parseInt(name.group(2)),
                                object.key(),
                                object.lastModified());
                holds.computeIfAbsent(listed.topicId(), _ -> new ArrayList<>()).add(listed);
            }
        }
        holds.values().forEach(own -> own.sort(Comparator.comparingInt(Listed::sequence)));
        return holds.values();
    }
}
