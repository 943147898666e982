// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.link;

import io.varve.admin.CommandFailure;
import io.varve.admin.links.Links;
import io.varve.admin.recovery.RestorePoints;
import io.varve.broker.feature.link.LinkRoutes;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.broker.metadata.LinkedTopicChanges;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve link create`
@Command(
        name = "create",
        description =
                "Makes topics, their settings and group offsets follow another cluster. The source is only read.",
        footer = {
            "",
            "Linked topics are read-only until they are promoted. docs/migration.md has the steps and the rights that the link needs.",
            "Examples:",
            "  varve link create prod --from kafka-1:9092 --from-config client.properties",
            "  varve link create backup --from kafka-1:9092 --topic 'orders.*' --keep-at-least 365d"
        })
final class LinkCreate implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Option(
            names = "--from",
            required = true,
            paramLabel = "HOST:PORT",
            description =
                    "brokers of the source, with commas between them, as the brokers here reach them")
    private String from = "";

    @Option(
            names = "--from-config",
            paramLabel = "FILE",
            description =
                    "a client.properties with TLS and the login for the source; the stores that it names are read here")
    private @Nullable Path fromConfig;

    @Option(
            names = "--topic",
            paramLabel = "REGEX",
            description = "only topics whose whole name matches; may be repeated")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--group",
            paramLabel = "REGEX",
            description = "only groups whose whole name matches; may be repeated")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--acls",
            description = "the ACLs of topics, groups and transactional ids follow too")
    private boolean acls;

    @Option(
            names = "--follow-deletes",
            description = "delete a topic here when it is deleted at the source")
    private boolean followDeletes;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "a topic setting that counts instead of the source's; may be repeated")
    private Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = "--keep-at-least",
            paramLabel = "TIME",
            description =
                    "for a backup: keep records so long, such as 365d, or as long as the source if that is longer")
    private @Nullable String keepAtLeast;

    @Override
    public Integer call() throws CommandFailure {
        if (keepAtLeast != null) {
            Duration least = RestorePoints.lifetime("--keep-at-least", keepAtLeast);
            if (least == null) {
                throw new CommandFailure(
                        "to keep all records, give --set retention.ms=-1 instead of --keep-at-least");
            }
            overrides.put(LinkedTopicChanges.RETENTION_MIN, String.valueOf(least.toMillis()));
        }
        Map<String, String> settings =
                fromConfig == null ? Map.of() : LinkText.settings(fromConfig, output);
        LinkStatus link =
                new Links(cluster)
                        .create(
                                name,
                                new LinkRoutes.NewLink(
                                        from,
                                        settings,
                                        topics,
                                        groups,
                                        acls,
                                        followDeletes,
                                        overrides));
        output.print(
                link,
                "created "
                        + LinkText.status(link)
                        + (overrides.containsKey("retention.ms") || keepAtLeast != null
                                ? ""
                                : "note: retention follows the source's, so records expire here too; a backup needs --keep-at-least\n"));
        return ExitCode.DONE;
    }
}
