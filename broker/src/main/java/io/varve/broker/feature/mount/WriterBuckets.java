// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.metadata.MountRow;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.RequestMeter;
import io.varve.objectstore.StoreAccess;
import io.varve.objectstore.TextFile;
import io.varve.objectstore.governed.GovernedBucket;
import io.varve.objectstore.governed.GovernorLimits;
import io.varve.objectstore.governed.Priority;
import io.varve.objectstore.governed.StoreGovernor;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Opens the buckets of writers, for reading only. A URL and the names of files come from a
/// request, so no secret of this broker goes to an address that only the request names, and no
/// message quotes a file. Thread-safe; blocks.
///
/// @param ownUrl, own of this broker's bucket
public record WriterBuckets(String ownUrl, BucketSettings own, InstantSource clock) {
    private static final String BUCKET = "bucket";
    private static final int FILE_BYTES_MAX = 64 << 10;
    private static final Pattern ENDPOINT = Pattern.compile("[?&]endpoint=([^&]*)");

    /// @throws BucketUrlException the URL or a setting is wrong
    ObjectStore open(MountRow.Bucket bucket) throws ObjectStoreException {
        String url = bucket.url();
        ObjectStores.checkUrl(url);
        if (ObjectStores.overlap(url, ownUrl)) {
            throw denied(
                    "the URL names this cluster's own bucket; `varve recover run --topic NAME --as NEW` gives a topic a second name");
        }
        BucketSettings settings =
                bucket.configFile().isEmpty()
                        ? ownSettings(url)
                        : settingsIn(Path.of(bucket.configFile()), url);
        var governor =
                new StoreGovernor(GovernorLimits.of(url, settings.rates()), System::nanoTime);
        ObjectStore stored =
                new GovernedBucket(
                                ObjectStores.openUnwritable(
                                        url, StoreAccess.of(settings, governor)),
                                governor,
                                new RequestMeter())
                        .allAs(Priority.READ);
        try {
            return BucketEncryption.open(
                    stored,
                    bucket.keyFile().isEmpty()
                            ? settings.encryptionKeyFile()
                            : Optional.of(Path.of(bucket.keyFile())),
                    new SecureRandom(),
                    clock);
        } catch (ObjectStoreException | RuntimeException e) {
            stored.close();
            throw e;
        }
    }

    /// The cluster that writes a bucket.
    static String clusterOf(ObjectStore store) throws ObjectStoreException {
        return ClusterFiles.identity(store)
                .orElseThrow(() ->
                        new ObjectStoreException.NotFound(
                                "bucket holds no cluster: missing=varve.json; check the URL and its prefix",
                                null))
                .clusterId();
    }

    /// A request to S3 is signed for its host. The tokens of Azure and Google work for any holder.
    private BucketSettings ownSettings(String url) throws ObjectStoreException {
        List<String> others =
                endpoints(url)
                        .filter(endpoint -> endpoints(ownUrl).noneMatch(endpoint::equals))
                        .toList();
        if (!others.isEmpty() && !url.startsWith("s3:")) {
            throw denied(
                    "the broker's own credentials are not sent to another endpoint: endpoint="
                            + others.getFirst()
                            + "; give --bucket-config");
        }
        return own;
    }

    private static Stream<String> endpoints(String url) {
        return ENDPOINT.matcher(url).results().map(found -> found.group(1));
    }

    private static BucketSettings settingsIn(Path file, String url) throws ObjectStoreException {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(TextFile.read(file, FILE_BYTES_MAX).text()));
        } catch (IOException | IllegalArgumentException e) {
            throw denied(
                    "cannot read the bucket's settings: file="
                            + file
                            + ", error="
                            + e.getMessage()
                            + "; every broker needs this file");
        }
        if (!TextFile.stripped(lines.getProperty(BUCKET, "")).equals(url)) {
            throw denied(
                    "the settings are not meant for this bucket: file="
                            + file
                            + "; the file needs the line "
                            + BUCKET
                            + "="
                            + url);
        }
        lines.remove(BUCKET);
        Map<String, String> keys = new HashMap<>();
        for (String name : lines.stringPropertyNames()) {
            if (!name.startsWith(BucketSettings.PREFIX)) {
                throw denied(
                        "the bucket's settings have an unknown line: file="
                                + file
                                + "; it takes "
                                + BUCKET
                                + " and the keys "
                                + BucketSettings.PREFIX
                                + "*");
            }
            keys.put(
                    name.substring(BucketSettings.PREFIX.length()),
                    TextFile.stripped(lines.getProperty(name)));
        }
        return BucketSettings.of(keys);
    }

    private static ObjectStoreException denied(String message) {
        return new ObjectStoreException.Denied(message, null);
    }
}
