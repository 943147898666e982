// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.service.Jobs;
import io.varve.broker.service.KeyedJobs;
import io.varve.manifest.metadata.MountRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a follower for each mounted bucket on a thread of its own, so that a bucket that hangs
/// delays no other. Thread-safe.
final class BucketFollowers {
    private static final Logger LOG = LoggerFactory.getLogger(BucketFollowers.class);

    private final MountParts parts;
    private final KeyedJobs<MountRow.Bucket, BucketFollower> followers;
    private Set<String> troubled = Set.of(); // the caller of tend

    BucketFollowers(MountParts parts, Jobs jobs) {
        this.parts = parts;
        followers = jobs.keyed("mount", KeyedJobs.Threads.VIRTUAL);
    }

    /// Starts and ends followers as the metadata says, and logs new problems.
    public void tend() {
        Set<MountRow.Bucket> wanted =
                MountRow.all(parts.metadata().image().configs()).values().stream()
                        .map(MountRow::bucket)
                        .collect(Collectors.toSet());
        followers.keep(wanted, bucket -> new BucketFollower(parts, bucket));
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

    /// Of the mounts in which this broker has a part.
    public List<MountReport> reports() {
        MetadataImage image = parts.metadata().image();
        List<MountReport> reports = new ArrayList<>();
        MountRow.all(image.configs())
                .forEach((id, row) ->
                        followers
                                .get(row.bucket())
                                .flatMap(follower ->
                                        follower.report(image.topics().getTopic(id), row))
                                .ifPresent(reports::add));
        return reports;
    }
}
