// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Attempt;
import io.varve.admin.cluster.Survey;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.Secrets;
import io.varve.broker.feature.status.BrokerReport;
import io.varve.broker.feature.status.DebugReport;
import io.varve.broker.http.AdminView.BrokerState;
import io.varve.cli.server.LoadedConfig;
import io.varve.cli.shell.Output;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Fills the zip file of `varve debug bundle`, and notes what it cannot get. Owner: one command;
/// [#progress] is thread-safe.
final class BundleFile implements AutoCloseable {
    private static final Duration BROKER_LIMIT = Duration.ofSeconds(40);

    private final ZipOutputStream zip;
    private final List<String> entries = new CopyOnWriteArrayList<>();
    private final List<String> missing = new ArrayList<>();
    private final SortedSet<Integer> brokers = new TreeSet<>();

    BundleFile(Path file) throws IOException {
        zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
    }

    void add(Examination examination) throws IOException {
        add("doctor.txt", DoctorCommand.text(examination.diagnosis()).lines().toList());
        addJson("doctor.json", examination.diagnosis());
        Optional<Survey> survey = examination.survey();
        if (survey.isEmpty()) {
            missing.add(
                    "all brokers: none gave its report, doctor.txt says why; run this on a broker's machine with --http, or attach the brokers' logs");
            return;
        }
        addJson("health.json", survey.get().health());
        addJson("state.json", survey.get().state());
        for (BrokerReport report : survey.get().reports().values()) {
            addJson("broker-" + report.info().nodeId() + "/report.json", report);
        }
        List<BrokerApi> reached = examination.brokers();
        for (DebugReport report :
                Attempt.values(
                        Attempt.each(
                                reached,
                                BROKER_LIMIT,
                                broker -> broker.get(DebugReport.PATH, DebugReport.class)))) {
            add(report);
        }
        addOthers(survey.get(), reached.getFirst());
    }

    /// A broker's HTTP listener may be open only to its own machine.
    private void addOthers(Survey survey, BrokerApi relay) throws IOException {
        List<Integer> others =
                survey.state().brokers().stream()
                        .map(BrokerState::nodeId)
                        .filter(id -> !brokers.contains(id))
                        .toList();
        List<Attempt<DebugReport>> attempts =
                Attempt.each(
                        others,
                        BROKER_LIMIT,
                        id -> {
                            if (survey.reports().containsKey(id)
                                    && !survey.details().containsKey(id)) {
                                throw new CommandFailure(
                                        "it runs an older version; attach its log and the output of `varve server check-config`");
                            }
                            return relay.get("/api/v1/brokers/" + id + "/debug", DebugReport.class);
                        });
        for (int i = 0; i < others.size(); i++) {
            try {
                add(attempts.get(i).get());
            } catch (CommandFailure e) {
                missing.add(
                        "broker "
                                + others.get(i)
                                + ": "
                                + Secrets.UNKNOWN.hide(String.valueOf(e.getMessage())));
            }
        }
    }

    private void add(DebugReport report) throws IOException {
        if (brokers.add(report.nodeId())) {
            String folder = "broker-" + report.nodeId() + "/";
            add(folder + "runtime.txt", report.runtime());
            add(folder + "settings.txt", report.settings());
            add(folder + "topics.txt", report.topics());
            add(folder + "metrics.txt", report.metrics());
            add(folder + "threads.txt", report.threads());
            add(folder + "log.txt", report.log());
        }
    }

    void addConfig(Path file) throws IOException {
        try {
            BrokerConfig config = LoadedConfig.ofFile(file);
            add(
                    "config.txt",
                    config.values().describe().stream().map(Secrets.of(config)::hide).toList());
        } catch (CommandFailure _) {
            // Its problems may quote a line of the file, and nothing says which lines are secret.
            missing.add(file + ": it cannot be used; `varve server check-config` says why");
        }
    }

    private void addJson(String name, Object value) throws IOException {
        add(name, Output.toJson(value).lines().toList());
    }

    private void add(String name, List<String> lines) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        for (String line : lines) {
            zip.write((Secrets.UNKNOWN.hide(line) + "\n").getBytes(UTF_8));
        }
        zip.closeEntry();
        entries.add(name);
    }

    String progress() {
        return "collecting from the brokers: " + entries.size() + " files";
    }

    List<Integer> brokers() {
        return List.copyOf(brokers);
    }

    List<String> entries() {
        return List.copyOf(entries);
    }

    List<String> missing() {
        return List.copyOf(missing);
    }

    @Override
    public void close() throws IOException {
        try (zip) {
            if (!missing.isEmpty()) {
                add("missing.txt", missing);
            }
        }
    }
}
