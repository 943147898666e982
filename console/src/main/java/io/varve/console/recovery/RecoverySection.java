// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.broker.http.Route;
import io.varve.console.site.Site;
import java.util.ArrayList;
import java.util.List;

/// The routes below `/recovery` and `/api/v1/recovery`. Stateless.
public final class RecoverySection {
    private RecoverySection() {}

    public static List<Route> routes(Site site) {
        BucketReads reads = new BucketReads(site);
        Plans plans = new Plans(site);
        List<Route> routes = new ArrayList<>(new TimelinePages(site, reads).routes());
        routes.addAll(new DeletedPages(site, reads).routes());
        routes.addAll(new PointPages(site).routes());
        routes.addAll(new RunPages(site, plans).routes());
        if (site.broker().isPresent()) {
            routes.addAll(new MomentPages(site, reads).routes());
            routes.addAll(new TopicRestorePages(site, reads, plans).routes());
            routes.addAll(new GroupRestorePages(site, reads, plans).routes());
            routes.addAll(new SettingUndoPages(site, reads).routes());
            routes.addAll(new RecordUndoPages(site, reads).routes());
            routes.addAll(new UnfinishedPages(site, plans).routes());
            routes.addAll(new RehearsalPages(site).routes());
        } else {
            routes.addAll(new ClusterRestorePages(site, reads, plans).routes());
        }
        return routes;
    }
}
