// SPDX-License-Identifier: Apache-2.0
package io.varve.console.access;

import io.varve.admin.CommandFailure;
import io.varve.admin.access.Acls;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.utils.SecurityUtils;
import org.jspecify.annotations.Nullable;

/// The routes of the access section, and what its tabs share. Stateless.
public final class AccessSection {
    private AccessSection() {}

    public static List<Route> routes(Site site) {
        BrokerConfig.Authorization authorization =
                site.broker().orElseThrow().config().authorization();
        return Stream.of(
                        new UserRoutes(authorization).routes(site),
                        new AclRoutes(authorization).routes(site),
                        QuotaRoutes.routes(site),
                        AuditLogRoutes.routes(site))
                .flatMap(List::stream)
                .toList();
    }

    /// A tab whose right is missing keeps the other tabs, and says which right it takes.
    static Route tab(Site site, String path, AclOperation right, Site.Handler<HttpAnswer> handler) {
        return site.page(
                path,
                visit ->
                        visit.user().mayOnCluster(right) || visit.isPart()
                                ? handler.answer(visit)
                                : visit.render(
                                        403, "access/denied", SecurityUtils.operationName(right)));
    }

    static Acls.Actor actor(Visit visit) {
        return new Acls.Actor(
                visit.user().principal().toString(), visit.user().address().getHostAddress());
    }

    /// A change that takes the user's own access needs `lockOut`.
    ///
    /// @param why null when it takes nothing
    static void requireIntent(Visit visit, @Nullable String why) throws CommandFailure {
        if (why != null && !visit.flag("lockOut")) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(why, "give lockOut=true to do it anyway"));
        }
    }

    /// The same for a dialog: the warning, with a box that lets the form pass. Empty when it may
    /// pass.
    static Optional<HttpAnswer> warning(Visit visit, @Nullable String why) throws CommandFailure {
        if (why != null && visit.isPart() && !visit.flag("lockOut")) {
            return Optional.of(visit.render(409, "access/lockout", why));
        }
        requireIntent(visit, why);
        return Optional.empty();
    }

    /// Whether the text has the words of the parameter `search`.
    static Predicate<String> search(Visit visit) {
        List<String> words =
                List.of(
                        visit.parameter("search")
                                .orElse("")
                                .toLowerCase(Locale.ROOT)
                                .split("\\s+", -1));
        return text -> words.stream().allMatch(text.toLowerCase(Locale.ROOT)::contains);
    }
}
