// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.point.RestorePointRoutes;
import io.varve.manifest.hold.RestorePoint;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.TimeText;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.point.PointDetails;
import io.varve.recovery.point.PointSummary;
import io.varve.recovery.snapshot.Lineage;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The restore points of a running cluster. Owner: one thread.
public final class RestorePoints {
    private final Cluster cluster;

    public RestorePoints(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Reads when a point is to expire, as `12h`, `30d` or `never`.
    ///
    /// @param option names the text in a message
    /// @return null for never
    public static @Nullable Duration lifetime(String option, @Nullable String text)
            throws CommandFailure {
        if (text == null || text.strip().equalsIgnoreCase("never")) {
            return null;
        }
        return TimeText.duration(text.toLowerCase(Locale.ROOT))
                .filter(Duration::isPositive)
                .orElseThrow(() ->
                        new CommandFailure(
                                new Failure(
                                        "not a length of time: " + option + "=" + text,
                                        "write 90m, 12h, 30d, 2w or never")));
    }

    /// Without a broker.
    public static PointSummary.All read(ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        PointSummary.All all = PointSummary.readAll(store);
        if (all.points().isEmpty()) {
            var _ = Lineage.read(store); // a wrong URL is no empty list
        }
        return all;
    }

    public PointSummary.All list() throws CommandFailure {
        return broker().get(RestorePointRoutes.PATH, PointSummary.All.class);
    }

    public PointDetails show(String name) throws CommandFailure {
        return broker().get(path(name), PointDetails.class);
    }

    /// Returns when the point is in the bucket.
    ///
    /// @param name null: its time
    /// @param lifetime null: until it is dropped
    public PointSummary create(@Nullable String name, @Nullable Duration lifetime)
            throws CommandFailure {
        if (name != null) {
            try {
                RestorePoint.checkName(name);
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(String.valueOf(e.getMessage()), e);
            }
        }
        StringJoiner query = query(lifetime);
        if (name != null) {
            query.add("name=" + name);
        }
        return broker().post(RestorePointRoutes.PATH + query, PointSummary.class);
    }

    /// @param lifetime from now on; null: until it is dropped
    public PointSummary keep(String name, @Nullable Duration lifetime) throws CommandFailure {
        return broker().post(path(name) + "/keep" + query(lifetime), PointSummary.class);
    }

    /// The point that [#drop] would drop.
    public PointSummary checkDrop(String name) throws CommandFailure {
        return broker().post(path(name) + "/drop?check=true", PointSummary.class);
    }

    public PointSummary drop(String name) throws CommandFailure {
        return broker().post(path(name) + "/drop", PointSummary.class);
    }

    private BrokerApi broker() throws CommandFailure {
        return cluster.brokers().getFirst();
    }

    private static StringJoiner query(@Nullable Duration lifetime) {
        StringJoiner query = new StringJoiner("&", "?", "");
        return lifetime == null ? query : query.add("expires-in-ms=" + lifetime.toMillis());
    }

    private static String path(String name) {
        return RestorePointRoutes.PATH + "/" + URLEncoder.encode(name, UTF_8);
    }
}
