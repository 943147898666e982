// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import io.varve.admin.CommandFailure;
import io.varve.broker.http.Route;
import io.varve.console.site.Job;
import io.varve.console.site.Paging;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import io.varve.recovery.audit.AuditLevel;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Repairs: first a preview that writes nothing, then the repair with the preview's settings.
/// Thread-safe.
public record RepairPages(Site site, Checks checks) {
    /// @param job the visitor's newest audit or repair
    /// @param shown the newest of them that is a finished preview or repair
    public record Page(
            Header header,
            Job.@Nullable View job,
            Job.@Nullable View shown,
            Checks.@Nullable Repaired result,
            Paging paging) {}

    List<Route> routes() {
        return List.of(
                site.page("/bucket/repair", visit -> visit.render("bucket/repair", page(visit))),
                site.form(
                        "/bucket/repair/preview",
                        visit -> {
                            var _ = preview(visit);
                            return visit.done("/bucket/repair", "");
                        }),
                site.form(
                        "/bucket/repair",
                        visit -> {
                            var _ = repair(visit);
                            return visit.done("/bucket/repair", "");
                        }),
                site.post("/api/v1/bucket/repair/preview", this::preview)
                        .describe(
                                "Start a job that says what a repair would do",
                                Job.View.class,
                                AuditPages.LEVEL,
                                "acceptLoss: true lets readers pass over offsets that cannot be brought back"),
                site.post("/api/v1/bucket/repair", this::repair)
                        .describe(
                                "Start a repair with the settings of a preview, as a job",
                                Job.View.class,
                                "preview: id of your finished preview",
                                "confirm: with acceptLoss, the last part of the bucket's URL"));
    }

    private Job.View preview(Visit visit) throws CommandFailure {
        return checks.repair(visit.user(), AuditPages.level(visit), false, visit.flag("acceptLoss"))
                .view();
    }

    private Job.View repair(Visit visit) throws CommandFailure {
        visit.user().requireOnCluster(AclOperation.ALTER);
        String id = visit.parameter("preview").orElse("");
        Checks.Repaired preview =
                site.jobs().of(visit.user()).stream()
                        .filter(job -> job.id().equals(id))
                        .flatMap(job -> job.view().resultAs(Checks.Repaired.class).stream())
                        .filter(result -> !result.written())
                        .findFirst()
                        .orElseThrow(() ->
                                new CommandFailure(
                                        CommandFailure.Kind.CONFLICT,
                                        new Failure(
                                                "a repair needs a finished preview",
                                                "start one, and give its id as preview")));
        if (preview.acceptLoss()) {
            visit.requireConfirmation(Header.of(site, visit).name());
        }
        return checks.repair(
                        visit.user(),
                        AuditLevel.valueOf(preview.level().toUpperCase(Locale.ROOT)),
                        true,
                        preview.acceptLoss())
                .view();
    }

    private Page page(Visit visit) throws CommandFailure {
        Header header = Header.of(site, visit);
        List<Job.View> jobs =
                site.jobs().of(visit.user()).stream()
                        .map(Job::view)
                        .filter(job -> job.kind().equals(Checks.KIND.name()))
                        .toList();
        Optional<Job.View> shown =
                jobs.stream().filter(job -> job.result() instanceof Checks.Repaired).findFirst();
        Checks.Repaired result =
                shown.flatMap(job -> job.resultAs(Checks.Repaired.class)).orElse(null);
        return new Page(
                header,
                jobs.isEmpty() ? null : jobs.getFirst(),
                shown.orElse(null),
                result,
                Paging.of(visit, result == null ? 0 : result.objects().size()));
    }
}
