// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.CommandWork;
import io.varve.admin.recovery.TopicRecovery;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.Output;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.topic.TopicRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve topic undelete`: a restore of deleted topics out of the bucket in which the cluster has
/// them.
@Command(
        name = "undelete",
        description =
                "Brings deleted topics back, with their settings and all records at their offsets, until archive.topic.undelete.ms is over. The cluster does it, and copies nothing.",
        footer = {
            "",
            "If the name is in use again, give --as or --in-place.",
            "Examples:",
            "  varve topic undelete orders --with-groups",
            "  varve topic undelete 'orders-*' --as {topic}-old"
        })
public final class TopicUndelete implements Callable<Integer> {
    @Mixin private final Output output = new Output();

    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(
            arity = "1..*",
            paramLabel = "NAME",
            description =
                    "the topic deleted last with this name; NAME.ID for an earlier one; 'orders-*' for all that match")
    private List<String> names = List.of();

    @Mixin private final TopicOptions options = new TopicOptions();

    @Mixin private final MomentOptions moment = new MomentOptions();

    @Mixin private final OffsetGap offsetGap = new OffsetGap();

    @Mixin private final Confirmation confirmation = new Confirmation();

    @Option(names = "--force", hidden = true)
    private boolean force;

    @Option(
            names = "--bucket",
            description =
                    "the cluster's bucket, when it has another URL from here; used only if the brokers cannot do the work",
            paramLabel = "URL")
    private @Nullable String bucket;

    @Option(names = "--key-file", description = BucketAccess.KEY_FILE, paramLabel = "FILE")
    private @Nullable Path keyFile;

    @Override
    public Integer call() throws CommandFailure {
        TopicRequest request =
                options.request(
                        new TopicRequest.Choice(names, true), moment.moment(), offsetGap.offsets());
        return new TopicDialogue(output, cluster, confirmation)
                .restore(request, force, new OwnBucket(), moment.typed(), false);
    }

    private final class OwnBucket implements TopicRecovery.Source {

        @Override
        public boolean isOwn(ClusterInfo info) {
            return true;
        }

        @Override
        public CommandWork.Buckets open(ClusterInfo info, boolean own) throws CommandFailure {
            ObjectStore store =
                    new BucketAccess()
                            .withKeyFile(keyFile)
                            .open("--bucket", bucket == null ? info.bucket() : bucket);
            return new CommandWork.Buckets(store, store, true);
        }
    }
}
