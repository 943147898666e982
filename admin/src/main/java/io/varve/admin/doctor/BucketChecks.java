// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.doctor;

import io.varve.admin.doctor.Check.Area;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ProbeResult;
import io.varve.objectstore.ReadProbe;
import io.varve.objectstore.StoreTraits;
import io.varve.objectstore.StoreTraits.Trait;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Looks whether a restore could begin from a bucket. Only reads. Stateless.
public final class BucketChecks {
    private BucketChecks() {}

    /// @param clusterId whose bucket it should be; null when no broker said it
    /// @throws ObjectStoreException the bucket cannot be read
    public static List<Check> of(ObjectStore store, @Nullable String clusterId, InstantSource clock)
            throws ObjectStoreException {
        ProbeResult probe = ReadProbe.run(store, "probe/doctor-absent", clock);
        probe.requirePassed();
        List<Check> checks =
                new ArrayList<>(
                        List.of(
                                Area.bucket.ok(
                                        "access", "this machine can list and read " + store.url()),
                                identity(store, clusterId)));
        StoreTraits traits = probe.traits();
        checks.add(
                switch (store.url().startsWith("file:") ? new Trait.Absent() : traits.expiry()) {
                    case Trait.Absent _ ->
                            Area.bucket.ok(
                                    "lifecycle",
                                    "no rule deletes objects or makes them unreadable");
                    case Trait.Present(String how) ->
                            Area.bucket.failed(
                                    "lifecycle",
                                    "lifecycle rules destroy the archive: " + how,
                                    "disable them for Varve's prefix, and set retention.ms of the topics instead");
                    case Trait.Unknown(String why) ->
                            Area.bucket.skipped(
                                    "lifecycle",
                                    why,
                                    "see for yourself that no lifecycle rule covers Varve's prefix");
                });
        checks.add(protection(store.url(), traits));
        if (traits.lateness() instanceof Trait.Present(String how)) {
            checks.add(
                    Area.bucket.warning(
                            "consistency",
                            "writes of other machines are seen late: " + how,
                            "mount it with actimeo=0"));
        }
        return checks;
    }

    private static Check identity(ObjectStore store, @Nullable String clusterId)
            throws ObjectStoreException {
        Optional<String> found;
        try {
            found = ClusterFiles.identity(store).map(ClusterIdentity::clusterId);
        } catch (CorruptObjectException | VersionTooNewException e) {
            return Area.bucket.failed(
                    "cluster",
                    String.valueOf(e.getMessage()),
                    "run `varve audit` with the brokers' version");
        }
        if (found.isEmpty()) {
            return Area.bucket.failed(
                    "cluster",
                    "the bucket holds no cluster",
                    "compare the URL with archive.bucket of the brokers; if it is right, run `varve audit`");
        }
        return clusterId == null || clusterId.equals(found.get())
                ? Area.bucket.ok("cluster", "it holds cluster " + found.get())
                : Area.bucket.failed(
                        "cluster",
                        "it holds cluster " + found.get() + ", and the brokers are of " + clusterId,
                        "give the URL of the brokers' archive.bucket");
    }

    private static Check protection(String url, StoreTraits traits) {
        if (url.startsWith("file:")) {
            return Area.bucket.warning(
                    "protection",
                    "the bucket is a directory, as safe as its disk",
                    "use an object store in production, or keep a copy with `varve bucket copy --follow`");
        }
        String remedy = "see docs/protect-bucket.md";
        if (traits.versions() instanceof Trait.Present
                || traits.softDelete() instanceof Trait.Present) {
            return Area.bucket.ok(
                    "protection",
                    "deleted objects are kept; `varve bucket verify-access` says for how long");
        }
        return traits.versions() instanceof Trait.Unknown(String why)
                ? Area.bucket.skipped("protection", why, remedy)
                : Area.bucket.warning(
                        "protection",
                        "versioning is off: what is deleted from the bucket is gone",
                        "turn it on; " + remedy);
    }
}
