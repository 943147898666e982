// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.PlanView;
import io.varve.admin.recovery.RetentionView;
import io.varve.broker.config.ArchivedSettings;
import io.varve.cli.server.LoadedConfig;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RestoredSettings;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.RestoreMoments;
import io.varve.recovery.topic.TopicRequest;
import io.varve.recovery.topic.TopicRestorePlan;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve recover plan`
@Command(
        name = "plan",
        description =
                "What a restore would bring back, what is lost, and what it costs; changes nothing.",
        footer = {
            "",
            "Exit code 1 when something is lost or damaged.",
            "Examples:",
            "  varve recover plan --cluster --bucket file:///var/lib/varve/bucket",
            "  varve recover plan --cluster --at 14:02 --bucket file:///var/lib/varve/bucket",
            "  varve recover plan --topic orders --bucket file:///var/lib/varve/bucket"
        })
final class RecoverPlan implements Callable<Integer> {
    @Mixin private final Output output = new Output();

    @ArgGroup(multiplicity = "1")
    private RecoverScope scope = new RecoverScope();

    @Mixin private final BucketAccess bucket = new BucketAccess();
    @Mixin private final MomentOptions moment = new MomentOptions();

    @Mixin private final TopicOptions topicOptions = new TopicOptions();
    @Mixin private final OffsetGap offsetGap = new OffsetGap();
    @Mixin private final IgnoreTicks ignoreTicks = new IgnoreTicks();

    @Option(
            names = "--config",
            description =
                    "the file of the brokers that will serve it: its topic defaults count in what retention would delete",
            paramLabel = "FILE")
    private @Nullable Path config;

    @Override
    public Integer call() throws CommandFailure {
        long gap = offsetGap.offsets();
        Moment wanted = moment.moment(ignoreTicks);
        if (scope.topics().isEmpty()) {
            topicOptions.refuseForCluster();
        }
        if (ignoreTicks.given() && !scope.topics().isEmpty()) {
            throw new CommandFailure("--ignore-ticks goes with --cluster only");
        }
        Map<String, String> newFile =
                config == null
                        ? Map.of()
                        : ArchivedSettings.namedDefaults(LoadedConfig.ofFile(config));
        try (ObjectStore store = bucket.open()) {
            if (!scope.topics().isEmpty()) {
                TopicRestorePlan planned =
                        TopicRestorePlan.of(
                                store,
                                topicOptions.request(
                                        new TopicRequest.Choice(scope.topics(), false),
                                        wanted,
                                        gap));
                planned.notes().forEach(output::say);
                TopicPlanView plan = TopicPlanView.of(bucket.url(), planned);
                RetentionText.printAfter(
                        output,
                        plan,
                        plan.text(),
                        RetentionView.ofTopics(
                                store, planned.sources(), newFile, InstantSource.system()));
                return plan.lost().isEmpty() ? ExitCode.DONE : ExitCode.BAD_NEWS;
            }
            RecoveryPlan planned =
                    RecoveryPlanner.plan(store, RestoreMoments.meantBy(store, wanted, gap), gap);
            PlanView plan = PlanView.of(bucket.url(), planned);
            RetentionText.printAfter(
                    output,
                    plan,
                    ReportText.plan(plan),
                    RetentionView.ofCluster(
                            store,
                            RestoredSettings.of(planned),
                            planned.topics(),
                            newFile,
                            InstantSource.system()));
            return plan.lost().isEmpty() ? ExitCode.DONE : ExitCode.BAD_NEWS;
        } catch (RecoveryException | VersionTooNewException e) {
            throw new CommandFailure(e.getMessage() + ": --bucket=" + bucket.url(), e);
        } catch (ObjectStoreException e) {
            throw bucket.failure("cannot plan " + scope.named(), e);
        }
    }
}
