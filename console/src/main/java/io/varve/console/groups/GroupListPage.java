// SPDX-License-Identifier: Apache-2.0
package io.varve.console.groups;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupLags;
import io.varve.broker.feature.lag.GroupOrder;
import io.varve.broker.feature.lag.GroupQuery;
import io.varve.console.site.Paging;
import io.varve.console.site.Show;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of the list of groups.
public record GroupListPage(GroupQuery query, GroupLags.Groups groups, Paging paging) {
    /// Those that a group of any type can be in.
    public static final List<String> STATES =
            List.of(
                    "Stable",
                    "Empty",
                    "PreparingRebalance",
                    "CompletingRebalance",
                    "Assigning",
                    "Reconciling",
                    "NotReady");

    static GroupListPage of(Visit visit) throws CommandFailure, InterruptedException {
        String state = visit.parameter("state").orElse("");
        if (!state.isEmpty() && STATES.stream().noneMatch(state::equalsIgnoreCase)) {
            throw new CommandFailure(
                    new Failure(
                            "no such state: " + state, "give one of " + String.join(", ", STATES)));
        }
        var query =
                new GroupQuery(
                        visit.parameter("search").orElse(""),
                        state,
                        visit.parameter("topic").orElse(""),
                        GroupOrder.parse(visit.parameter("sort").orElse("name")),
                        visit.flag("reverse"),
                        GroupsSection.rowsUpToPage(visit));
        GroupLags.Groups first = new GroupLags(visit.cluster()).list(query);
        Paging paging = Paging.of(visit, first.counts().groups());
        return new GroupListPage(
                query,
                new GroupLags.Groups(
                        GroupsSection.rowsOf(paging, first.groups()),
                        first.counts(),
                        first.sampledAt(),
                        first.gaps()),
                paging);
    }

    public boolean filtered() {
        return !(query.search() + query.state() + query.topic()).isEmpty();
    }

    /// A second click on a column turns its order round.
    public String sortLink(GroupOrder order) {
        return Show.link(
                "/groups",
                "search",
                query.search(),
                "state",
                query.state(),
                "topic",
                query.topic(),
                "sort",
                order.label(),
                "reverse",
                (order == query.order() && !query.reversed()) ? true : null);
    }

    public @Nullable String ariaSort(GroupOrder order) {
        return order == query.order() ? LagShow.direction(order, query.reversed()) : null;
    }
}
