// SPDX-License-Identifier: Apache-2.0
package io.varve.console.records;

import io.varve.admin.CommandFailure;
import io.varve.admin.inside.InnerCluster;
import io.varve.admin.records.NewRecord;
import io.varve.admin.records.ReadLimits;
import io.varve.admin.records.RecordDownloads;
import io.varve.admin.records.RecordPage;
import io.varve.admin.records.RecordQuery;
import io.varve.admin.records.RecordReads;
import io.varve.admin.records.RecordView;
import io.varve.broker.http.Forms;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// The JSON routes and the downloads of records. Thread-safe.
record RecordRoutes(Site site, RecordReads reads, RecordDownloads downloads) {
    private static final String RECORDS = "/api/v1/topics/{name}/records";
    private static final String ONE = RECORDS + "/{partition}/{offset}";
    private static final long TIME_MS = 5_000;
    private static final long BYTES = 256 << 20;

    static String path(String topic) {
        return RECORDS.replace("{name}", Forms.encode(topic));
    }

    List<Route> routes() {
        return List.of(
                site.get(RECORDS, this::read)
                        .describe(
                                "Reads or searches records, one step at a time",
                                RecordPage.class,
                                parameters(
                                        "next: of the step before, with the same parameters as then",
                                        "limit: most records, up to "
                                                + ReadLimits.RECORDS_MAX
                                                + " (default "
                                                + Paging.ROWS
                                                + ")",
                                        "timeMs: how long to read, up to "
                                                + ReadLimits.TIME_MS_MAX
                                                + " (default "
                                                + TIME_MS
                                                + ")",
                                        "bytes: how much to read (default " + BYTES + ")")),
                site.post(
                                RECORDS,
                                visit ->
                                        produce(
                                                site,
                                                visit,
                                                visit.variable(0),
                                                visit.body(NewRecord.class)))
                        .describe("Writes one record", NewRecord.Written.class)
                        .taking(NewRecord.class),
                site.get(RECORDS + "/download", this::lines)
                        .describe(
                                "Whole records as JSON lines, oldest first in each partition",
                                String.class,
                                parameters("limit: most records (default: all)")),
                site.get(ONE, this::one)
                        .describe("One record, with up to 64 KiB of its value", RecordView.class),
                site.get(ONE + "/key", visit -> bytes(visit, true))
                        .describe("The bytes of a record's key", String.class),
                site.get(ONE + "/value", visit -> bytes(visit, false))
                        .describe("The bytes of a record's value", String.class));
    }

    private static String[] parameters(String... more) {
        return Stream.concat(RecordParameters.MEANINGS.stream(), Stream.of(more))
                .toArray(String[]::new);
    }

    private RecordPage read(Visit visit) throws CommandFailure, InterruptedException {
        RecordQuery query = RecordParameters.of(visit, visit.variable(0)).query(visit);
        var limits =
                new ReadLimits(
                        (int) visit.number("limit", 1, ReadLimits.RECORDS_MAX, Paging.ROWS),
                        visit.number("timeMs", 1, ReadLimits.TIME_MS_MAX, TIME_MS),
                        visit.number("bytes", 1, Long.MAX_VALUE, BYTES),
                        false);
        return reads.read(visit.cluster(), query, visit.parameter("next").orElse(null), limits);
    }

    static NewRecord.Written produce(Site site, Visit visit, String topic, NewRecord record)
            throws CommandFailure, InterruptedException {
        visit.user().require(AclOperation.WRITE, ResourceType.TOPIC, topic);
        return record.writeTo(visit.cluster(), topic, site.clock());
    }

    private RecordView one(Visit visit) throws CommandFailure, IOException, InterruptedException {
        visit.user().require(AclOperation.READ, ResourceType.TOPIC, visit.variable(0));
        if (!visit.variable(1).matches("\\d{1,9}") || !visit.variable(2).matches("\\d{1,18}")) {
            throw new CommandFailure(
                    new Failure(
                            "not a partition and an offset: "
                                    + visit.variable(1)
                                    + "/"
                                    + visit.variable(2),
                            "give two numbers"));
        }
        return reads.one(
                visit.cluster(),
                visit.variable(0),
                Integer.parseInt(visit.variable(1)),
                Long.parseLong(visit.variable(2)));
    }

    private HttpAnswer lines(Visit visit) throws CommandFailure, InterruptedException {
        RecordQuery query = RecordParameters.of(visit, visit.variable(0)).query(visit);
        long limit = visit.number("limit", 1, Long.MAX_VALUE, Long.MAX_VALUE);
        return file(
                visit.user(),
                "application/x-ndjson",
                query.topic() + ".jsonl",
                downloads.lines(visit.cluster(), query, limit));
    }

    private HttpAnswer bytes(Visit visit, boolean key)
            throws CommandFailure, IOException, InterruptedException {
        RecordView record = one(visit);
        String topic = visit.variable(0);
        return file(
                visit.user(),
                "application/octet-stream",
                topic
                        + "-"
                        + record.partition()
                        + "-"
                        + record.offset()
                        + (key ? "-key" : "-value")
                        + ".bin",
                downloads.bytes(visit.cluster(), topic, record, key));
    }

    /// @param name of an existing topic, so with nothing but letters, digits and `._-`
    private HttpAnswer file(
            HttpUser user, String type, String name, RecordDownloads.Download download) {
        // File systems take 255 characters, and a prefix keeps the file from being hidden or taken
        // for an option.
        String safe = "records-" + name.substring(Math.max(0, name.length() - 200));
        return HttpAnswer.streamed(
                        type,
                        out -> {
                            var buffered =
                                    new BufferedOutputStream(
                                            new ImpatientOutput(out, ImpatientOutput.LIMIT),
                                            64 << 10);
                            try (InnerCluster cluster = site.open(user)) {
                                download.writeTo(cluster, buffered);
                                buffered.flush();
                            } catch (CommandFailure e) {
                                throw new IOException(e.getMessage(), e);
                            }
                        })
                .with("Content-Disposition", "attachment; filename=\"" + safe + "\"");
    }
}
