// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.varve.broker.api.Loggers;
import io.varve.broker.config.BrokerConfigs;
import io.varve.broker.config.DynamicDefaults;
import io.varve.broker.config.Secrets;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.Route;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.service.BrokerContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.image.TopicImage;

/// Answers with this broker's [DebugReport], or fetches another broker's. Thread-safe.
final class DebugReports {
    private static final Duration RELAY_LIMIT = Duration.ofSeconds(30);
    private static final int TOPICS_MAX = 1_000;

    /// Of one part: about 2 MiB.
    private static final int LINES_MAX = 20_000;

    /// Sizes and switches. A property or an agent's argument may be a password.
    private static final Pattern PLAIN_OPTION =
            Pattern.compile("-X[a-z]+\\d+[a-zA-Z]?|-XX:[+-]\\w+|-XX:\\w+=[\\d.]+[a-zA-Z]?");

    private final BrokerContext broker;
    private final Loggers loggers;
    private final Semaphore turn = new Semaphore(1);

    DebugReports(BrokerContext broker, Loggers loggers) {
        this.loggers = loggers;
        this.broker = broker;
    }

    List<Route> routes() {
        return List.of(
                Route.get(DebugReport.PATH, this::answer)
                        .describe(
                                "This broker's settings, metrics, threads and last log lines, without secrets. Takes Alter on the cluster",
                                DebugReport.class),
                broker.asUser()
                        .relay("/api/v1/brokers/{broker}/debug", DebugReport.PATH, RELAY_LIMIT)
                        .describe(
                                "The same of any broker, fetched by this one", DebugReport.class));
    }

    private HttpAnswer answer(HttpQuery query) throws InterruptedException {
        // The log names every topic, group and user.
        query.user().requireOnCluster(AclOperation.ALTER);
        if (!turn.tryAcquire(RELAY_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            return HttpAnswer.error(503, "other debug reports are being made", "try again");
        }
        try {
            Secrets secrets = Secrets.of(broker.config());
            Function<Stream<String>, List<String>> shown =
                    lines -> lines.limit(LINES_MAX).map(secrets::hide).toList();
            return HttpAnswer.json(
                    200,
                    new DebugReport(
                            broker.identity().nodeId(),
                            shown.apply(runtime()),
                            shown.apply(settings()),
                            shown.apply(topics()),
                            shown.apply(
                                    broker.metrics()
                                            .scrape()
                                            .lines()
                                            .filter(line -> !line.startsWith("#"))),
                            shown.apply(threads().stream()),
                            shown.apply(loggers.recentLines().stream())));
        } finally {
            turn.release();
        }
    }

    private Stream<String> runtime() {
        return Stream.of(
                "varve " + broker.info().version(),
                "java " + Runtime.version() + ", " + System.getProperty("java.vendor"),
                System.getProperty("os.name")
                        + " "
                        + System.getProperty("os.version")
                        + ", "
                        + System.getProperty("os.arch"),
                "processors: " + Runtime.getRuntime().availableProcessors(),
                "options: "
                        + ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                                .filter(PLAIN_OPTION.asMatchPredicate())
                                .toList());
    }

    private Stream<String> settings() {
        DynamicDefaults altered = broker.metadata().dynamicDefaults(broker.identity().nodeId());
        return Stream.concat(
                broker.config().values().describe().stream(),
                new BrokerConfigs(broker.config())
                        .describe(altered).stream()
                                .filter(each ->
                                        altered.own().containsKey(each.name())
                                                || altered.cluster().containsKey(each.name()))
                                .filter(each -> !each.sensitive())
                                .map(each ->
                                        each.name()
                                                + " = "
                                                + each.value()
                                                + "    (altered in the cluster)"));
    }

    private Stream<String> topics() {
        ClusterMetadata metadata = broker.metadata();
        return metadata.image().topics().topicsByName().values().stream()
                .sorted(Comparator.comparing(TopicImage::name))
                .limit(TOPICS_MAX)
                .map(topic ->
                        topic.name()
                                + " id="
                                + topic.id()
                                + " partitions="
                                + topic.partitions().size()
                                + " "
                                + new TreeMap<>(metadata.topicConfigs(topic.name())));
    }

    /// Only a dump into a file has the virtual threads. A full disk must not hide the others.
    private List<String> threads() {
        Path folder = broker.directory().temporary();
        Path file = folder.resolve("threads.txt").toAbsolutePath();
        try {
            Files.createDirectories(folder);
            try {
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                        .dumpThreads(
                                file.toString(),
                                HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
                try (Stream<String> lines = Files.lines(file)) {
                    return lines.limit(LINES_MAX).toList();
                }
            } finally {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            List<String> lines = new ArrayList<>(List.of("without virtual threads: " + e));
            Thread.getAllStackTraces()
                    .forEach((thread, stack) -> {
                        lines.add(thread + " " + thread.getState());
                        Arrays.stream(stack).forEach(frame -> lines.add("    at " + frame));
                    });
            return lines;
        }
    }
}
