// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.bucket;

import io.varve.admin.CommandFailure;
import io.varve.admin.archive.ArchiveLag;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.http.FreeText;
import io.varve.broker.http.HttpUser;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.recovery.Failure;
import io.varve.recovery.audit.AuditView;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Leaves out of what is known about the bucket the topics that a user may not describe. Messages
/// can name any topic, so they go through [FreeText]. Immutable.
public record BucketSight(HttpUser user) {
    public boolean sees(AuditView.Found found) {
        return seesTopic(found.topic()) && seesKey(found.key());
    }

    /// Of a finding that the user [#sees].
    public AuditView.Found of(AuditView.Found found) {
        return new AuditView.Found(
                found.kind(),
                found.severity(),
                key(found.key()),
                found.topic(),
                found.partition(),
                found.baseOffset(),
                found.endOffset(),
                found.bytes(),
                text(found.message()),
                found.remedy());
    }

    /// Of a row whose key the user sees.
    public Repairs.Row of(Repairs.Row row) {
        return new Repairs.Row(key(row.key()), row.state(), text(row.wrong()), text(row.how()));
    }

    /// Hidden topics count with those that are not listed.
    public BucketCost of(BucketCost all) {
        Map<Boolean, List<BucketCost.TopicRow>> seen =
                all.topics().stream()
                        .collect(Collectors.partitioningBy(row -> seesTopic(row.topic())));
        List<BucketCost.TopicRow> hidden = seen.getOrDefault(false, List.of());
        BucketCost.Others others = all.otherTopics();
        return new BucketCost(
                all.objects(),
                all.bytes(),
                all.monthlyUsd(),
                all.prices(),
                all.kinds(),
                all.doomed(),
                all.window(),
                seen.getOrDefault(true, List.of()),
                new BucketCost.Others(
                        others.topics() + hidden.size(),
                        others.objects()
                                + hidden.stream().mapToLong(BucketCost.TopicRow::objects).sum(),
                        others.bytes()
                                + hidden.stream().mapToLong(BucketCost.TopicRow::bytes).sum()),
                all.notes().stream().map(this::text).distinct().toList());
    }

    public ArchiveLag of(ArchiveLag all) {
        return new ArchiveLag(
                all.shards().stream()
                        .map(shard ->
                                new ArchiveLag.Shard(
                                        shard.shard(),
                                        shard.leader(),
                                        shard.lagMs(),
                                        shard.lagBytes(),
                                        shard.damagedSegments().stream().map(this::key).toList()))
                        .toList(),
                all.failingJobs().stream()
                        .map(job ->
                                new FailingJob(
                                        job.job(),
                                        job.broker(),
                                        job.shard(),
                                        job.stopped(),
                                        text(job.error())))
                        .toList(),
                all.paused(),
                all.silent());
    }

    public CommandFailure of(CommandFailure failure) {
        String message = String.valueOf(failure.getMessage());
        return text(message).equals(message)
                ? failure
                : new CommandFailure(
                        failure.kind(), new Failure("it could not be done", FreeText.HIDDEN));
    }

    public String text(String text) {
        return FreeText.seenBy(user, text);
    }

    public boolean seesKey(String key) {
        return !key.startsWith(BucketKeys.TOPICS_PREFIX) || seesTopic(key.split("/", -1)[1]);
    }

    /// People choose the names of some objects.
    private String key(String key) {
        return switch (BucketKeys.parse(key)) {
            case ObjectName.Unknown _, ObjectName.Hold _, ObjectName.RestorePoint _ -> text(key);
            default -> seesKey(key) ? key : FreeText.HIDDEN;
        };
    }

    private boolean seesTopic(@Nullable String topic) {
        return topic == null || user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    }
}
