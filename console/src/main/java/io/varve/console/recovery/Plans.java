// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.broker.http.HttpUser;
import io.varve.console.site.Job;
import io.varve.console.site.Jobs;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The plans that this console has shown. A request to run names only its plan, so nothing else can
/// be run, and each is run once. Thread-safe.
public final class Plans {
    static final Jobs.Kind RESTORE = new Jobs.Kind("restore", 1);

    private static final int KEPT_MAX = 100;

    private final Site site;
    private final SequencedMap<String, Shown> shown = new LinkedHashMap<>(); // under this

    /// What it takes to run a plan.
    ///
    /// @param plan its id
    /// @param confirm the name to type; null when the plan destroys nothing
    /// @param consents each must be given as a parameter that is `true`
    public record Offer(String plan, @Nullable String confirm, List<Consent> consents) {}

    /// Something that the user must agree to by itself.
    public record Consent(String name, String text) {}

    /// Runs in a job.
    @FunctionalInterface
    interface Restore {
        Object run(HttpUser user, Job job) throws Exception;
    }

    /// @param page the address that plans the same again
    record Order(String title, String page, Restore restore) {}

    private record Shown(KafkaPrincipal owner, Offer offer, Order order, @Nullable String job) {}

    Plans(Site site) {
        this.site = site;
    }

    synchronized Offer offer(
            HttpUser user, @Nullable String confirm, List<Consent> consents, Order order) {
        Offer offer = new Offer(UUID.randomUUID().toString(), confirm, List.copyOf(consents));
        shown.put(offer.plan(), new Shown(user.principal(), offer, order, null));
        if (shown.size() > KEPT_MAX) {
            shown.pollFirstEntry();
        }
        return offer;
    }

    /// Runs the plan that the parameter `plan` names, or gives the job that has run it.
    synchronized Job start(Visit visit) throws CommandFailure {
        HttpUser user = visit.user();
        user.requireOnCluster(AclOperation.ALTER);
        Shown plan = shown.get(visit.required("plan"));
        if (plan == null || !plan.owner().equals(user.principal())) {
            throw new CommandFailure(
                    CommandFailure.Kind.NOT_FOUND,
                    new Failure(
                            "this console does not know the plan, so it ran nothing now",
                            "look at the time line, and plan again"));
        }
        if (plan.job() != null) {
            return site.jobs().get(user, plan.job());
        }
        Offer offer = plan.offer();
        if (offer.confirm() != null) {
            visit.requireConfirmation(offer.confirm());
        }
        for (Consent consent : offer.consents()) {
            if (!visit.flag(consent.name())) {
                throw new CommandFailure(
                        new Failure(
                                "nothing was changed, because you have not agreed: "
                                        + consent.text(),
                                "give " + consent.name() + "=true"));
            }
        }
        Job job =
                site.jobs()
                        .start(
                                user,
                                RESTORE,
                                plan.order().title(),
                                running -> plan.order().restore().run(user, running));
        shown.put(offer.plan(), new Shown(plan.owner(), offer, plan.order(), job.id()));
        return job;
    }

    /// Starts work that needs no plan to be read, unless the user's same work is running.
    synchronized Job startAtOnce(HttpUser user, String title, Restore restore)
            throws CommandFailure {
        user.requireOnCluster(AclOperation.ALTER);
        Optional<Job> same =
                site.jobs()
                        .newest(user, RESTORE)
                        .filter(job -> job.view().running() && job.view().title().equals(title));
        return same.isPresent()
                ? same.get()
                : site.jobs().start(user, RESTORE, title, job -> restore.run(user, job));
    }

    /// The address that plans a job's work again.
    synchronized Optional<String> pageOf(Job job) {
        return shown.values().stream()
                .filter(plan -> job.id().equals(plan.job()))
                .map(plan -> plan.order().page())
                .findFirst();
    }
}
