// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import io.varve.admin.CommandFailure;
import io.varve.admin.bucket.BucketSight;
import io.varve.broker.http.Route;
import io.varve.console.site.Job;
import io.varve.console.site.Paging;
import io.varve.console.site.Problem;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditSummary;
import io.varve.recovery.audit.AuditView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The last audit's findings, and starting an audit. Thread-safe.
public record AuditPages(Site site, Checks checks) {
    /// @param audit null when there is none
    public record View(@Nullable Report audit) {}

    /// @param bucket the URL under which it was audited
    /// @param advice the findings that the user may see, by kind, worst first
    /// @param findings one page of them
    /// @param findingCount of all pages
    /// @param hidden findings about topics that the user may not describe
    public record Report(
            AuditSummary summary,
            String bucket,
            String startedAt,
            long objects,
            long bytes,
            long requests,
            List<Advice> advice,
            List<AuditView.Found> findings,
            int findingCount,
            int hidden) {}

    public record Advice(String severity, String kind, String remedy, long findings) {}

    /// @param report null when there is none
    /// @param reading whether a newer one may come
    /// @param problem why the bucket's report could not be read
    /// @param job the visitor's newest audit or repair
    public record Page(
            Header header,
            @Nullable Report report,
            Paging paging,
            boolean reading,
            @Nullable Problem problem,
            Job.@Nullable View job) {}

    List<Route> routes() {
        return List.of(
                site.page("/bucket/audit", visit -> visit.render("bucket/audit", page(visit))),
                site.form(
                        "/bucket/audit",
                        visit -> {
                            var _ = checks.audit(visit.user(), level(visit));
                            return visit.done("/bucket/audit", "");
                        }),
                site.get("/api/v1/bucket/audit", this::view)
                        .describe(
                                "The last audit, with its findings and their remedies",
                                View.class,
                                BucketSection.OFFSET,
                                BucketSection.LIMIT),
                site.post(
                                "/api/v1/bucket/audit",
                                visit -> checks.audit(visit.user(), level(visit)).view())
                        .describe("Start an audit, as a job", Job.View.class, LEVEL));
    }

    static final String LEVEL = "level: names, indexes (the default) or bytes";

    static AuditLevel level(Visit visit) throws CommandFailure {
        String name = visit.parameter("level").orElse(AuditLevel.INDEXES.label());
        return Arrays.stream(AuditLevel.values())
                .filter(level -> level.label().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailure(
                                new Failure(
                                        "no such level",
                                        "level=" + name,
                                        "give names, indexes or bytes")));
    }

    private View view(Visit visit) throws CommandFailure {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        // A reading that runs may have begun before the newest audit ended.
        var _ = checks.stored().await(BucketSection.API_WAIT);
        checks.stored().refresh();
        var state = checks.stored().await(BucketSection.API_WAIT);
        Problem problem = BucketSection.seen(visit, state.problem());
        if (state.reading() || problem != null) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure(
                            "cannot read the last audit: "
                                    + (problem == null
                                            ? "the bucket does not answer"
                                            : problem.message()),
                            "try again"));
        }
        return new View(report(visit, checks.last(state).orElse(null)));
    }

    private Page page(Visit visit) throws CommandFailure {
        Header header = Header.of(site, visit);
        // Before the report: a job that is done has left its report.
        Job.View job = site.jobs().newest(visit.user(), Checks.KIND).map(Job::view).orElse(null);
        if (!visit.isPart()) {
            checks.stored().refresh();
        }
        var state = checks.stored().await(BucketSection.PAGE_WAIT);
        Report report = report(visit, checks.last(state).orElse(null));
        return new Page(
                header,
                report,
                Paging.of(visit, report == null ? 0 : report.findingCount()),
                state.reading(),
                BucketSection.seen(visit, state.problem()),
                job);
    }

    private static @Nullable Report report(Visit visit, @Nullable AuditView audit)
            throws CommandFailure {
        if (audit == null) {
            return null;
        }
        BucketSight sight = new BucketSight(visit.user());
        List<AuditView.Found> seen = audit.findings().stream().filter(sight::sees).toList();
        Map<Advice, Long> counts =
                seen.stream()
                        .collect(
                                Collectors.groupingBy(
                                        found ->
                                                new Advice(
                                                        found.severity(),
                                                        found.kind(),
                                                        found.remedy(),
                                                        0),
                                        LinkedHashMap::new,
                                        Collectors.counting()));
        List<Advice> advice = new ArrayList<>();
        counts.forEach((each, count) ->
                advice.add(new Advice(each.severity(), each.kind(), each.remedy(), count)));
        return new Report(
                AuditSummary.of(audit),
                audit.bucket(),
                audit.startedAt(),
                audit.objects(),
                audit.bytes(),
                audit.requests(),
                advice,
                Paging.of(visit, seen.size()).rowsOf(seen).stream().map(sight::of).toList(),
                seen.size(),
                audit.findings().size() - seen.size());
    }
}
