// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.objectstore.TimeText;
import io.varve.recovery.Failure;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The moment that a request names. Without a time and a point it is the newest state. Immutable.
public record When(@Nullable Instant at, @Nullable String point) {
    static final String AT = "at: a time, as 2026-03-01T14:02:00Z, 14:02 (UTC) or 20m ago";
    static final String POINT = "point: a restore point, instead of a time";

    static When of(Visit visit, Site site) throws CommandFailure {
        return of(visit.parameter("at").orElse(null), visit.parameter("point").orElse(null), site);
    }

    static When of(@Nullable String at, @Nullable String point, Site site) throws CommandFailure {
        if (at != null && point != null) {
            throw new CommandFailure(
                    new Failure("at and point name two moments", "give one of them"));
        }
        if (at != null && Moment.Before.named(at).isPresent()) {
            return new When(null, at.strip());
        }
        return new When(at == null ? null : time(at, site), point);
    }

    /// Pages show UTC, so that is the zone of a time that names none.
    static Instant time(String text, Site site) {
        return TimeText.parse(text, site.clock().instant(), ZoneOffset.UTC)
                .truncatedTo(ChronoUnit.MILLIS);
    }

    /// A time to the millisecond, for a cut.
    public static String exact(String iso) {
        return DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS 'UTC'", Locale.ROOT)
                .withZone(ZoneOffset.UTC)
                .format(Instant.parse(iso));
    }

    Moment moment() {
        if (point != null) {
            return Moment.named(point);
        }
        return at == null ? Moment.NEWEST_TICK : new Moment.At(at);
    }

    /// An address with this moment. `20m ago` has become a time, so it stays the same.
    public String link(String path) {
        return Show.link(path, "at", at, "point", point);
    }

    public String text() {
        if (point != null) {
            return (moment() instanceof Moment.Point ? "restore point " : "the cut ") + point;
        }
        return at == null ? "the newest state" : Show.time(at);
    }
}
