// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.MountChanges.Mount;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.metadata.MountRow;
import io.varve.objectstore.BucketUrlException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import java.net.HttpURLConnection;
import java.nio.file.InvalidPathException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Mounts and unmounts topics. A refusal has changed nothing. Thread-safe; blocks.
public record MountCommands(MountParts parts) {
    /// Each has a client with connections of its own.
    private static final int BUCKETS_MAX = 32;

    /// @param name in this cluster
    /// @param topic at the writer
    /// @param configFile, keyFile on the brokers; empty when not given
    public record Wish(String name, String topic, String url, String configFile, String keyFile) {
        MountRow.Bucket bucket(String clusterId) {
            return new MountRow.Bucket(url, clusterId, configFile, keyFile);
        }
    }

    /// @param status as in HTTP
    public record Outcome(int status, String message) {
        static final Outcome DONE = new Outcome(HttpURLConnection.HTTP_OK, "");

        public boolean done() {
            return status == HttpURLConnection.HTTP_OK;
        }

        static Outcome of(ApiError error) {
            return error.isSuccess()
                    ? DONE
                    : new Outcome(
                            error.exception() instanceof RetriableException
                                    ? HttpURLConnection.HTTP_UNAVAILABLE
                                    : HttpURLConnection.HTTP_CONFLICT,
                            error.messageWithFallback());
        }

        /// For a name that is no mount.
        public static Outcome notMounted(String name) {
            return new Outcome(
                    HttpURLConnection.HTTP_NOT_FOUND,
                    "no such mount: topic=" + name + "; `varve mounts` lists them");
        }
    }

    private interface Work {
        Outcome on(ObjectStore store, String clusterId)
                throws ObjectStoreException, RecoveryException;
    }

    /// Whether this broker can read the bucket.
    Outcome tryBucket(Wish wish) {
        return withBucket(wish, (_, _) -> Outcome.DONE);
    }

    /// On the controller. The same topic under the same name gets the new URL and files, and keeps
    /// its groups.
    Outcome mount(Wish wish) {
        MetadataImage image = parts.metadata().image();
        return withBucket(
                wish,
                (store, clusterId) ->
                        mount(
                                image,
                                wish,
                                wish.bucket(clusterId),
                                new WriterMetadata(store, clusterId)
                                        .poll(parts.nanos().getAsLong())));
    }

    private Outcome mount(
            MetadataImage image, Wish wish, MountRow.Bucket bucket, WriterState writer) {
        if (MountRow.all(image.configs()).values().stream()
                        .map(MountRow::bucket)
                        .filter(other -> !other.equals(bucket))
                        .distinct()
                        .count()
                >= BUCKETS_MAX) {
            return conflict(
                    "too many buckets are mounted: limit="
                            + BUCKETS_MAX
                            + "; unmount the topics of one");
        }
        Mount wanted = writer.mount(bucket, wish.topic()).orElse(null);
        if (wanted == null) {
            return new Outcome(
                    HttpURLConnection.HTTP_NOT_FOUND,
                    "the bucket holds no such topic: topic="
                            + wish.topic()
                            + ", bucket="
                            + wish.url()
                            + "; `varve recover plan --cluster` lists its topics");
        }
        String further =
                ClusterMetadata.topicConfigs(writer.image(), wish.topic()).get(MountRow.MARK);
        if (further != null) {
            return conflict(
                    "the topic is only mounted there: topic="
                            + wish.topic()
                            + "; mount it from "
                            + further);
        }
        TopicImage present = image.topics().getTopic(wish.name());
        if (present == null) {
            return Outcome.of(parts.controller().mounts().create(wish.name(), wanted).join());
        }
        Mount before =
                Mount.of(image, present.id())
                        .filter(mount ->
                                mount.row().topic().equals(wish.topic())
                                        && mount.row()
                                                .bucket()
                                                .clusterId()
                                                .equals(bucket.clusterId()))
                        .orElse(null);
        if (before == null) {
            return conflict(
                    "a topic of this name already exists: topic="
                            + wish.name()
                            + "; give another name with --as");
        }
        Mount after = writer.follow(before, bucket);
        if (!after.row().stopped().isEmpty()) {
            return conflict(after.row().stopped());
        }
        // The follower of an unchanged bucket writes the rows.
        return bucket.equals(before.row().bucket())
                ? Outcome.DONE
                : Outcome.of(
                        parts.controller()
                                .mounts()
                                .replace(present, before, after, writer.wentBack(before, after))
                                .join());
    }

    /// On the controller.
    Outcome unmount(String name) {
        MetadataImage image = parts.metadata().image();
        TopicImage topic = image.topics().getTopic(name);
        return topic == null || !MountRow.isMounted(image.configs(), topic.id())
                ? Outcome.notMounted(name)
                : Outcome.of(parts.controller().mounts().remove(topic).join());
    }

    private Outcome withBucket(Wish wish, Work work) {
        try (ObjectStore store = parts.buckets().open(wish.bucket(""))) {
            return work.on(store, WriterBuckets.clusterOf(store));
        } catch (BucketUrlException | InvalidPathException e) {
            return new Outcome(HttpURLConnection.HTTP_BAD_REQUEST, String.valueOf(e.getMessage()));
        } catch (ObjectStoreException
                | RecoveryException
                | CorruptObjectException
                | VersionTooNewException e) {
            return conflict("cannot read the bucket " + wish.url() + ": " + e.getMessage());
        }
    }

    private static Outcome conflict(String message) {
        return new Outcome(HttpURLConnection.HTTP_CONFLICT, message);
    }
}
