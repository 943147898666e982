// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.mount;

import io.varve.manifest.metadata.MountRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a follower for each mounted bucket on a thread of its own, so that a bucket that hangs
/// delays no other. Thread-safe.
public final class BucketFollowers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BucketFollowers.class);
    private static final long POLL_MS = 1_000;

    private final MountParts parts;
    private final Map<MountRow.Bucket, BucketFollower> followers = new ConcurrentHashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private Set<String> troubled = Set.of(); // the caller of tend

    public BucketFollowers(MountParts parts) {
        this.parts = parts;
    }

    /// Starts and ends followers as the metadata says, and logs new problems.
    public void tend() {
        Set<MountRow.Bucket> wanted =
                MountRow.all(parts.metadata().image().configs()).values().stream()
                        .map(MountRow::bucket)
                        .collect(Collectors.toSet());
        followers.keySet().retainAll(wanted);
        for (MountRow.Bucket bucket : wanted) {
            if (!followers.containsKey(bucket)) {
                BucketFollower follower = new BucketFollower(parts, bucket);
                followers.put(bucket, follower);
                Thread.ofVirtual().name("mount").start(() -> run(bucket, follower));
            }
        }

        Set<String> before = troubled;
        troubled = new HashSet<>();
        for (MountReport report : reports()) {
            if (!report.problems().isEmpty()
                    && troubled.add(report.topic())
                    && !before.contains(report.topic())) {
                LOG.warn(
                        "mount does not follow its writer: topic={}, {}",
                        report.topic(),
                        report.problems().getFirst());
            }
        }
    }

    private void run(MountRow.Bucket bucket, BucketFollower follower) {
        try (follower) {
            do {
                follower.poll();
            } while (!closed.await(POLL_MS, TimeUnit.MILLISECONDS)
                    && follower.equals(followers.get(bucket)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            followers.remove(bucket, follower);
        }
    }

    /// Of the mounts in which this broker has a part.
    public List<MountReport> reports() {
        MetadataImage image = parts.metadata().image();
        List<MountReport> reports = new ArrayList<>();
        MountRow.all(image.configs())
                .forEach((id, row) ->
                        Optional.ofNullable(followers.get(row.bucket()))
                                .flatMap(follower ->
                                        follower.report(image.topics().getTopic(id), row))
                                .ifPresent(reports::add));
        return reports;
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
