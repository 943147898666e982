// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import io.varve.admin.bucket.SparingStore;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.http.FreeText;
import io.varve.broker.http.Route;
import io.varve.console.site.Problem;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.objectstore.StorePrices;
import io.varve.objectstore.governed.Priority;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The routes below `/bucket` and `/api/v1/bucket`, and what they share. Stateless.
public final class BucketSection {
    /// So long a page waits for the bucket; after that it polls.
    static final Duration PAGE_WAIT = Duration.ofMillis(100);

    static final Duration API_WAIT = Duration.ofSeconds(10);
    static final String OFFSET = "offset: the first row";
    static final String LIMIT = "limit: rows, at most 1,000 (default: 50)";

    private BucketSection() {}

    public static List<Route> routes(Site site, BrokerConfig.Archive config) {
        return routes(
                site, StorePrices.ofBucket(config.bucketUrl(), config.bucketSettings().prices()));
    }

    public static List<Route> routes(Site site, StorePrices prices) {
        Usage usage = new Usage(site, prices);
        Checks checks = new Checks(site, usage);
        List<Route> routes = new ArrayList<>(new OverviewPages(site, usage, checks).routes());
        routes.addAll(new AuditPages(site, checks).routes());
        routes.addAll(new RepairPages(site, checks).routes());
        if (site.broker().isPresent()) {
            routes.addAll(new ArchiveActions(site, usage).routes());
        }
        return routes;
    }

    /// The bucket for one piece of long work.
    static SparingStore spared(Site site) {
        return new SparingStore(
                site.broker()
                        .map(broker -> broker.bucket(Priority.BACKGROUND))
                        .orElse(site.bucket()),
                site.broker().isPresent());
    }

    /// A store's error names a key, and so a topic.
    static @Nullable Problem seen(Visit visit, @Nullable Problem problem) {
        if (problem == null) {
            return null;
        }
        String whole = problem.message() + " " + problem.remedy();
        return FreeText.seenBy(visit.user(), whole).equals(whole)
                ? problem
                : new Problem(
                        problem.status(), "the bucket cannot be read", FreeText.HIDDEN, List.of());
    }
}
