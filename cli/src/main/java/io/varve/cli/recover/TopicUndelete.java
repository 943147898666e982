// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.broker.http.AdminView.Flushed;
import io.varve.cli.recover.TopicRecovery.Wanted;
import io.varve.cli.shell.BrokerHttp;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.CommandFailure;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.topic.TopicPlanner;
import io.varve.recovery.topic.TopicSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve topic undelete`: a restore of one topic out of the bucket in which the cluster has it.
@Command(
        name = "undelete",
        description =
                "Brings a deleted topic back, with its settings and all records at their offsets, until archive.topic.undelete.ms is over. Group offsets do not come back.",
        footer = {
            "",
            "If the name is in use again, give --as.",
            "Examples:",
            "  varve topic undelete orders",
            "  varve topic undelete orders --as orders-old"
        })
public final class TopicUndelete implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "the topic deleted last with this name; NAME.ID for an earlier one")
    private String name = "";

    @Option(names = "--as", description = "its new name (default: its own)", paramLabel = "NEW")
    private @Nullable String as;

    @Option(
            names = "--bucket",
            description =
                    "the cluster's bucket, when it has another URL from here (default: asked of the broker)",
            paramLabel = "URL")
    private @Nullable String bucket;

    @Option(names = "--key-file", description = BucketAccess.KEY_FILE, paramLabel = "FILE")
    private @Nullable Path keyFile;

    @Override
    public Integer call() throws CommandFailure {
        long startNs = System.nanoTime();
        List<BrokerHttp> brokers = cluster.brokers();
        BrokerHttp broker = brokers.getFirst();
        ClusterInfo info = broker.get("/api/v1/cluster", ClusterInfo.class);
        String url = bucket == null ? info.bucket() : bucket;
        for (BrokerHttp each : brokers) {
            // the topic may have lived and gone a moment ago
            var _ = each.post("/api/v1/archive/flush?segments=false", Flushed.class);
        }
        try (ObjectStore store = new BucketAccess().withKeyFile(keyFile).open("--bucket", url)) {
            TopicSource found = deleted(store);
            Namesakes.say(output, found);
            List<Wanted> wanted =
                    List.of(new Wanted(found, as == null ? found.topic().name() : as));
            TopicRecovery recovery = new TopicRecovery(store, store, broker, info, output::say);
            recovery.check(wanted);
            TopicRunView view = recovery.run(wanted, "varve topic undelete", startNs);
            output.print(view, view.text());
            return ExitCode.DONE;
        } catch (RecoveryException | VersionTooNewException e) {
            throw new CommandFailure(e.getMessage() + ": --bucket=" + url, e);
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot undelete "
                            + name
                            + ", nothing that was there is changed; run it again: --bucket="
                            + url
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    /// A producer or a consumer may have created the topic again as soon as it was deleted.
    private TopicSource deleted(ObjectStore store)
            throws CommandFailure, IOException, RecoveryException {
        TopicSource found = TopicPlanner.plan(store, List.of(name)).getFirst();
        if (found.deleted()) {
            return found;
        }
        if (found.namesakes().isEmpty() || !name.equals(found.topic().name())) {
            throw new CommandFailure(
                    "topic is not deleted: "
                            + name
                            + "; `varve recover run --topic "
                            + name
                            + " --as NEW` makes a copy"
                            + (found.namesakes().isEmpty() ? "" : "; " + Namesakes.text(found)));
        }
        String last = found.namesakes().getFirst().fullName();
        if (as == null) {
            throw new CommandFailure(
                    "topic was created again after its deletion: "
                            + name
                            + "; "
                            + Namesakes.text(found)
                            + "; `varve topic undelete "
                            + last
                            + " --as NEW` brings it back under another name");
        }
        return TopicPlanner.plan(store, List.of(last)).getFirst();
    }
}
