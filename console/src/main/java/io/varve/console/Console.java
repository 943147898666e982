// SPDX-License-Identifier: Apache-2.0
package io.varve.console;

import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Service;
import io.varve.console.access.AccessSection;
import io.varve.console.brokers.Brokers;
import io.varve.console.bucket.BucketSection;
import io.varve.console.groups.GroupsSection;
import io.varve.console.home.Home;
import io.varve.console.links.LinkPages;
import io.varve.console.records.RecordsSection;
import io.varve.console.recovery.RecoverySection;
import io.varve.console.site.Site;
import io.varve.console.topics.TopicsSection;
import java.util.ArrayList;
import java.util.List;

/// The console of a broker: a list of sections, each with its pages and JSON routes. Thread-safe.
public final class Console implements Service {
    private final Site site;
    private final List<Route> routes;

    private Console(Site site, List<List<Route>> sections) {
        this.site = site;
        this.routes = sections.stream().flatMap(List::stream).toList();
    }

    public static Service of(BrokerContext broker) {
        Site site = Site.ofBroker(broker);
        List<List<Route>> sections = new ArrayList<>();
        // In the order of the menu.
        sections.add(Home.routes(site));
        sections.add(TopicsSection.routes(site));
        sections.add(RecordsSection.routes(site));
        sections.add(GroupsSection.routes(site));
        sections.add(Brokers.routes(site));
        sections.add(LinkPages.routes(site));
        sections.add(AccessSection.routes(site));
        sections.add(BucketSection.routes(site, broker.config().archive()));
        sections.add(RecoverySection.routes(site));
        sections.add(site.ownRoutes());
        return new Console(site, sections);
    }

    @Override
    public List<Route> routes() {
        return routes;
    }

    @Override
    public void close() {
        site.close();
    }
}
