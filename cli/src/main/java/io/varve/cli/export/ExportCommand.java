// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.export;

import io.varve.admin.CommandFailure;
import io.varve.admin.export.Export;
import io.varve.admin.export.ExportReport;
import io.varve.cli.recover.MomentOptions;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.CommandConfig;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.ProgressLine;
import io.varve.cli.shell.Table;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.Moment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve export`
@Command(
        name = "export",
        description =
                "Writes topics from a bucket into a Kafka cluster, or as Parquet files. No Varve broker is needed.",
        footer = {
            "",
            "Only committed records are written. They get new offsets, and groups get the matching ones.",
            "When it is interrupted, run it again: it writes the rest of the same state.",
            "Exit code 1 when records are lost or a group did not get its offsets.",
            "Examples:",
            "  varve export --bucket s3://varve/prod --topic 'orders*' --to kafka-1:9092",
            "  varve export --bucket s3://varve/prod --topic orders --at 14:02 --parquet out"
        })
public final class ExportCommand implements Callable<Integer> {

    @Mixin private final Output output = new Output();
    @Mixin private final BucketAccess bucket = new BucketAccess();
    @Mixin private final MomentOptions moment = new MomentOptions();

    @Option(
            names = "--topic",
            required = true,
            arity = "1..*",
            split = ",",
            description = "a topic, NAME.ID of a deleted one, or a pattern with * and ?",
            paramLabel = "NAME")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--to",
            description = "a broker of the Kafka cluster to write to",
            paramLabel = "HOST:PORT")
    private @Nullable String to;

    @Option(
            names = "--to-config",
            description = "client properties for that cluster: TLS and login",
            paramLabel = "FILE")
    private @Nullable Path toConfig;

    @Option(
            names = "--replication-factor",
            description = "of new topics (default: 3, or the number of brokers if that is less)",
            paramLabel = "N")
    private @Nullable Short replicationFactor;

    @Option(
            names = "--apply-retention",
            description = "switch retention on although it deletes exported records at once")
    private boolean applyRetention;

    @Option(
            names = "--parquet",
            description = "write Parquet files into this folder instead",
            paramLabel = "DIR")
    private @Nullable Path parquet;

    @Option(
            names = "--accept-loss",
            description = "export the rest when something is lost or damaged")
    private boolean acceptLoss;

    @Override
    public Integer call() throws CommandFailure {
        requireOneDestination();
        Moment wanted = moment.moment();
        List<String> names = topics.stream().map(String::strip).toList();
        ExportReport report = new ExportReport();
        try (ObjectStore store = bucket.openUnwritable();
                ProgressLine _ = ProgressLine.onTerminal(output, report::progress)) {
            Export export =
                    new Export(
                            store,
                            names,
                            wanted,
                            moment.given() ? moment.typed() : "newest",
                            acceptLoss,
                            report);
            if (to != null) {
                export.toKafka(
                        to,
                        toConfig == null
                                ? new Properties()
                                : CommandConfig.read("--to-config", toConfig, false),
                        replicationFactor,
                        applyRetention,
                        InstantSource.system());
            } else {
                export.toParquet(Objects.requireNonNull(parquet));
            }
        } catch (RecoveryException | VersionTooNewException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        } catch (CorruptObjectException e) {
            throw new CommandFailure(
                    RecoveryException.damaged(e).getMessage() + ": --bucket=" + bucket.url(), e);
        } catch (ObjectStoreException e) {
            throw bucket.failure("the export is not complete, run it again", e);
        } catch (IOException e) {
            throw new CommandFailure("cannot write the export: --parquet=" + parquet + ": " + e, e);
        } catch (KafkaException e) {
            throw new CommandFailure(
                    "the export is not complete: --to=" + to + ": " + e.getMessage(), e);
        }
        ExportReport.View view = report.view();
        output.print(view, text(view));
        return view.complete() ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }

    private void requireOneDestination() throws CommandFailure {
        if ((to == null) == (parquet == null)) {
            throw new CommandFailure("give either --to HOST:PORT or --parquet DIR");
        }
        if (to == null && (toConfig != null || replicationFactor != null || applyRetention)) {
            throw new CommandFailure(
                    "--to-config, --replication-factor and --apply-retention go with --to only");
        }
        if (replicationFactor != null && replicationFactor < 1) {
            throw new CommandFailure("--replication-factor must be at least 1");
        }
    }

    private static String text(ExportReport.View view) {
        Table table =
                new Table(
                        "TOPIC",
                        "PARTITIONS",
                        "CUT",
                        "RECORDS",
                        "WRITTEN NOW",
                        "OPEN TRANSACTIONS");
        view.topics()
                .forEach(topic ->
                        table.row(
                                topic.name(),
                                topic.partitions(),
                                Objects.requireNonNullElse(topic.cut(), "-"),
                                topic.records(),
                                topic.written(),
                                topic.openTransactions()));
        StringBuilder text = new StringBuilder(table.toString());
        if (!view.groups().isEmpty()) {
            text.append("offsets committed for: ")
                    .append(String.join(", ", view.groups()))
                    .append('\n');
        }
        view.warnings().forEach(line -> text.append("warning: ").append(line).append('\n'));
        view.groupsLeft().forEach(line -> text.append("not committed: ").append(line).append('\n'));
        view.lost().forEach(line -> text.append("lost: ").append(line).append('\n'));
        return text.append(
                        view.complete()
                                ? "the export is complete\n"
                                : "the export is NOT complete\n")
                .toString();
    }
}
