// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.ClusterRestore;
import io.varve.admin.recovery.RetentionView;
import io.varve.admin.recovery.RunView;
import io.varve.admin.rehearsal.RestoreTimes;
import io.varve.broker.config.HostPort;
import io.varve.broker.feature.undo.UndoRequest;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.BackgroundRead;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.TimeText;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.restore.LivingBrokers;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.snapshot.BucketSurvey;
import io.varve.recovery.snapshot.RestoreMoments;
import io.varve.recovery.topic.TopicRequest;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve recover run`
@Command(
        name = "run",
        description =
                "Claims the cluster's next generation and prepares it in the bucket; brokers started on empty directories open it. Or brings topics back into a cluster that runs.",
        footer = {
            "",
            "Interrupted anywhere, it is simply run again. Exit code 1 when something was lost.",
            "Examples:",
            "  varve recover run --cluster --bucket file:///var/lib/varve/bucket",
            "  varve recover run --cluster --at 14:02 --bucket file:///var/lib/varve/bucket",
            "  varve recover run --topic 'orders*' --at 14:02 --in-place --with-groups --bucket file:///var/lib/varve/bucket",
            "  varve recover run --topic orders --at 14:02 --in-place --keep-later --bucket file:///var/lib/varve/bucket",
            "  varve recover run --topic orders --bootstrap 127.0.0.1:9092 --bucket file:///var/lib/varve/bucket"
        })
final class RecoverRun implements Callable<Integer> {
    @Mixin private final Output output = new Output();

    @ArgGroup(multiplicity = "1")
    private RecoverScope scope = new RecoverScope();

    @Mixin private final BucketAccess bucket = new BucketAccess();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final MomentOptions moment = new MomentOptions();
    @Mixin private final OffsetGap offsetGap = new OffsetGap();
    @Mixin private final IgnoreTicks ignoreTicks = new IgnoreTicks();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--force",
            description =
                    "go on although a broker was alive a short time ago; a cluster that still runs is stopped for good")
    private boolean force;

    @Option(
            names = "--accept-loss",
            description = "restore the rest when something is lost or damaged")
    private boolean acceptLoss;

    @Option(
            names = "--wait",
            description =
                    "wait for a broker of the restored cluster there, and measure the time to restore",
            paramLabel = "HOST:PORT")
    private @Nullable String wait;

    @Mixin private final TopicOptions topicOptions = new TopicOptions();

    @Option(
            names = "--keep-later",
            description =
                    "with --in-place: only put back what was deleted after the time, and keep all that came later; no client is interrupted")
    private boolean keepLater;

    @Option(
            names = "--until",
            description =
                    "with --keep-later, for compacted topics: keys that were deleted after this time stay deleted",
            paramLabel = "TIME")
    private @Nullable String until;

    @Option(
            names = "--copy",
            description =
                    "copy the topics' records also within the cluster's own bucket, so that they share no objects")
    private boolean copy;

    @Option(
            names = "--target-bucket",
            description = "bucket of the running cluster (default: asked of the broker)",
            paramLabel = "URL")
    private @Nullable String targetBucket;

    @Option(
            names = "--target-key-file",
            description = "key of the running cluster's bucket, if it is not that of --key-file",
            paramLabel = "FILE")
    private @Nullable Path targetKeyFile;

    @Override
    public Integer call() throws CommandFailure {
        long startNs = System.nanoTime();
        List<String> topics = scope.topics();
        if (until != null && !keepLater) {
            throw new CommandFailure(
                    "--until goes with --keep-later only; varve recover leave-out takes a stretch of time out of topics");
        }
        if (!topics.isEmpty()) {
            return restoreTopics(topics);
        }
        if (keepLater) {
            throw new CommandFailure("--keep-later goes with --topic only");
        }
        topicOptions.refuseForCluster();
        if (copy) {
            throw new CommandFailure("--copy goes with --topic only");
        }
        if (wait != null && HostPort.parse(wait) == null) {
            throw new CommandFailure("not an address: --wait=" + wait + "; give HOST:PORT");
        }
        RecoveryOptions options = options();
        bucket.requireWritable();
        try (ObjectStore store = bucket.open()) {
            BucketSurvey survey;
            try (var names = BackgroundRead.start(() -> BucketSurvey.read(store))) {
                // Found once, and refused before anybody is asked to stop a cluster.
                options =
                        options.withMoment(
                                RestoreMoments.meantBy(
                                        store, options.moment(), options.offsetGap()));
                survey = names.await();
            }
            if (!confirmed(store, survey, options)) {
                return ExitCode.DONE;
            }
            ClusterRestore restore =
                    new ClusterRestore(
                            store,
                            options,
                            "varve recover run",
                            InstantSource.system(),
                            output::say);
            // After a question, the survey is out of date.
            RecoveryReport report = confirmation.unasked() ? restore.run(survey) : restore.run();
            RunView.Rto rto =
                    wait == null
                            ? null
                            : new RestoreTimes(
                                            wait,
                                            cluster.clientProperties(wait),
                                            startNs,
                                            output::say)
                                    .measure(report.topics());
            RunView view = RunView.of(report, rto);
            RetentionText.printAfter(
                    output,
                    view,
                    ReportText.run(view),
                    RetentionView.ofRun(store, report, InstantSource.system()));
            return restore.isWhole(report) ? ExitCode.DONE : ExitCode.BAD_NEWS;
        } catch (RecoveryException | VersionTooNewException e) {
            throw new CommandFailure(e.getMessage() + ": --bucket=" + bucket.url(), e);
        } catch (CorruptObjectException e) {
            throw new CommandFailure(
                    RecoveryException.damaged(e).getMessage() + ": --bucket=" + bucket.url(), e);
        } catch (ObjectStoreException e) {
            throw bucket.failure(
                    "cannot recover " + scope.named() + "; run it again, it goes on where it was",
                    e);
        }
    }

    /// A cluster that may still run is not given up with a mere "y".
    private boolean confirmed(ObjectStore store, BucketSurvey survey, RecoveryOptions options)
            throws CommandFailure, ObjectStoreException, RecoveryException {
        Optional<LivingBrokers.Activity> recent =
                LivingBrokers.recent(store, survey, RecoveryOptions.ALIVE_INTERVAL);
        if (recent.isEmpty()) {
            return confirmation.granted(output, intent(store, options));
        }
        LivingBrokers.Activity activity = recent.get();
        if (!force && !confirmation.dryRun()) {
            ClusterRestore.requireStopped(store, activity);
        }
        output.say(
                "THIS WILL STOP A RUNNING CLUSTER: cluster "
                        + activity.clusterId()
                        + " wrote "
                        + activity.what()
                        + " to this bucket "
                        + Math.max(0, activity.age().toSeconds())
                        + " s ago. Brokers that still run stop within 10 s and cannot start again on their disks; records that are not in the bucket by then are lost. To try a restore, use `varve recover rehearse`.");
        return confirmation.grantedByTyping(
                output, intent(store, options), "the cluster's id", activity.clusterId());
    }

    private int restoreTopics(List<String> topics) throws CommandFailure {
        if (acceptLoss || wait != null || ignoreTicks.given()) {
            throw new CommandFailure(
                    "--accept-loss, --wait and --ignore-ticks go with --cluster only");
        }
        if (keepLater) {
            return putBack(topics);
        }
        TopicRequest request =
                topicOptions.request(
                        new TopicRequest.Choice(topics, false),
                        moment.moment(),
                        offsetGap.offsets());
        return new TopicDialogue(output, cluster, confirmation)
                .restore(
                        request,
                        force,
                        new NamedBucket(bucket, targetBucket, targetKeyFile),
                        moment.typed() + " " + bucket.url(),
                        copy);
    }

    private int putBack(List<String> topics) throws CommandFailure {
        TopicRequest request =
                topicOptions.request(
                        new TopicRequest.Choice(topics, false),
                        moment.moment(),
                        offsetGap.offsets());
        if (!moment.given()
                || !request.naming()
                        .equals(new TopicRequest.Naming(TopicRequest.Naming.TOPIC, true))) {
            throw new CommandFailure(
                    "--keep-later needs --in-place, and --at or --point; it takes no --as");
        }
        if (request.withGroups()
                || request.offsetGap() > 0
                || copy
                || force
                || targetBucket != null
                || targetKeyFile != null) {
            throw new CommandFailure(
                    "--keep-later leaves groups and offsets alone, and copies nothing: it takes no --with-groups, --offset-gap, --copy, --force or --target-bucket");
        }
        return new UndoDialogue(output, bucket, cluster, confirmation)
                .undo(
                        new UndoRequest(
                                UndoRequest.Kind.PUT_BACK,
                                topics,
                                new UndoRequest.When(request.atMs(), request.point()),
                                until == null
                                        ? null
                                        : UndoDialogue.time("--until", until, Instant.now())));
    }

    /// What would be done, in words. Costs a plan, so that it is asked for only when somebody reads
    /// it.
    private String intent(ObjectStore store, RecoveryOptions options)
            throws ObjectStoreException, RecoveryException {
        if (confirmation.unasked()) {
            return "restore " + scope.named() + " in " + bucket.url();
        }
        RecoveryPlan plan = RecoveryPlanner.plan(store, options);
        return "restore cluster "
                + plan.clusterId()
                + " in "
                + bucket.url()
                + " as generation "
                + plan.target()
                + " from generation "
                + plan.source()
                + (plan.rewind().isEmpty()
                        ? ""
                        : " as of "
                                + TimeText.show(
                                        plan.restoredUntil().orElseThrow(), ZoneId.systemDefault()))
                + "; the old brokers are shut out for ever: topics="
                + plan.topics().size()
                + ", groups="
                + plan.groups().size()
                + ", lowered group offsets="
                + plan.lowered().size()
                + ", lost="
                + plan.lost().size()
                + "; "
                + RecoveryPlan.READERS_WITHOUT_GROUP;
    }

    private RecoveryOptions options() throws CommandFailure {
        RecoveryOptions options =
                RecoveryOptions.careful(ClusterRestore.runner())
                        .withOffsetGap(offsetGap.offsets())
                        .withMoment(moment.moment(ignoreTicks));
        if (force) {
            options = options.withForce();
        }
        return acceptLoss ? options.withAcceptLoss() : options;
    }
}
