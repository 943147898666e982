// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.BucketUrlException;
import io.varve.objectstore.ObjectStores;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The second bucket of a cluster. Immutable.
public record CopyConfig(String url, BucketSettings settings) {
    /// Reads the file of settings anew, so credentials can be renewed while the broker runs.
    ///
    /// @return empty without `archive.copy.bucket`
    public static Optional<CopyConfig> of(ConfigValues values) throws InvalidConfigException {
        String url = values.text(BrokerKeys.COPY_BUCKET);
        String file = values.text(BrokerKeys.COPY_SETTINGS);
        if (url.isEmpty()) {
            if (!file.isEmpty()) {
                throw bad(
                        values,
                        BrokerKeys.COPY_SETTINGS,
                        "nothing is copied without "
                                + BrokerKeys.COPY_BUCKET
                                + "; set both or neither");
            }
            return Optional.empty();
        }
        String key = BrokerKeys.COPY_BUCKET;
        try {
            ObjectStores.checkUrl(url);
            if (ObjectStores.overlap(url, values.text(BrokerKeys.ARCHIVE_BUCKET))) {
                throw bad(
                        values,
                        key,
                        "it is archive.bucket, or one lies inside the other; name another bucket, or remove the key");
            }
            key = BrokerKeys.COPY_SETTINGS;
            return Optional.of(
                    new CopyConfig(
                            url,
                            BucketSettings.of(
                                    file.isEmpty()
                                            ? values.bucketSettings()
                                            : read(values, Path.of(file)))));
        } catch (BucketUrlException | InvalidPathException e) {
            throw bad(values, key, String.valueOf(e.getMessage()));
        }
    }

    public static boolean isSet(ConfigValues values) {
        return !values.text(BrokerKeys.COPY_BUCKET).isEmpty();
    }

    private static Map<String, String> read(ConfigValues values, Path file)
            throws InvalidConfigException {
        Map<String, String> keys = new HashMap<>();
        for (Setting setting : ConfigFile.read(file)) {
            if (!setting.name().startsWith(BucketSettings.PREFIX)) {
                throw bad(
                        values,
                        BrokerKeys.COPY_SETTINGS,
                        "only keys that begin with "
                                + BucketSettings.PREFIX
                                + " belong there: line="
                                + setting.origin().describe());
            }
            keys.put(
                    setting.name().substring(BucketSettings.PREFIX.length()),
                    setting.text().strip());
        }
        return keys;
    }

    private static InvalidConfigException bad(ConfigValues values, String key, String why) {
        return new InvalidConfigException(
                List.of(
                        "bad value: key="
                                + key
                                + ", where="
                                + values.get(key).origin().describe()
                                + ": "
                                + why),
                List.of());
    }
}
