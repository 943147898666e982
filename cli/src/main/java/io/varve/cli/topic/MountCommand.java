// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.topic;

import io.varve.admin.CommandFailure;
import io.varve.admin.topics.Mounts;
import io.varve.broker.feature.mount.MountRoutes;
import io.varve.broker.feature.mount.MountStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.objectstore.BucketUrlException;
import io.varve.objectstore.ObjectStores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `varve mount`
@Command(
        name = "mount",
        description =
                "Shows a topic of another cluster's bucket here: read-only, without a copy, following its writer.",
        footer = {
            "",
            "The brokers read the bucket, with their own credentials or those of --bucket-config.",
            "Repeat the command to give a mount another URL or other files.",
            "Exit code 1 when the topic is mounted and cannot be read yet.",
            "Example:",
            "  varve mount orders --bucket s3://kafka-archive/prod --as prod-orders"
        })
public final class MountCommand implements Callable<Integer> {
    private static final Duration START_LIMIT = Duration.ofSeconds(30);
    private static final Duration LOOK = Duration.ofMillis(250);

    @Mixin private final Output output = new Output();

    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Spec private @Nullable CommandSpec spec;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "its name at the writer")
    private String topic = "";

    @Option(
            names = "--bucket",
            required = true,
            paramLabel = "URL",
            description = "the writer's bucket, as the brokers reach it")
    private String bucket = "";

    @Option(names = "--as", paramLabel = "NAME", description = "its name here (default: the same)")
    private @Nullable String name;

    @Option(
            names = "--bucket-config",
            paramLabel = "FILE",
            description =
                    "file on every broker, with bucket=URL and object-store.* keys such as credentials")
    private @Nullable Path bucketConfig;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "file on every broker, with the key of an encrypted bucket")
    private @Nullable Path keyFile;

    @Override
    public Integer call() throws CommandFailure, InterruptedException {
        try {
            ObjectStores.checkUrl(bucket.strip());
        } catch (BucketUrlException e) {
            throw new CommandFailure("--bucket: " + e.getMessage(), e);
        }
        // A profile's key is that of this cluster's bucket, and on this machine.
        boolean hasKey =
                Objects.requireNonNull(spec)
                        .commandLine()
                        .getParseResult()
                        .hasMatchedOption("--key-file");
        Mounts mounts = new Mounts(cluster);
        MountStatus mount =
                mounts.mount(
                        Objects.requireNonNullElse(name, topic),
                        new MountRoutes.NewMount(
                                bucket,
                                topic,
                                absolute(bucketConfig),
                                hasKey ? absolute(keyFile) : null));
        for (long looks = START_LIMIT.dividedBy(LOOK);
                looks > 0 && mount.state() == MountStatus.State.starting;
                looks--) {
            Thread.sleep(LOOK);
            mount = mounts.status(mount.topic());
        }
        output.print(
                mount,
                "topic "
                        + mount.topic()
                        + "\n"
                        + MountText.one(mount)
                        + "a mount is no backup: records that the writer deletes are gone here too\n");
        return mount.state() == MountStatus.State.following ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }

    private static @Nullable String absolute(@Nullable Path file) {
        return file == null ? null : file.toAbsolutePath().toString();
    }
}
