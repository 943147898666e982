// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Rows of the metadata under one name. As [ShardRow]: configs of a resource whose type no client
/// can name. Versions that do not know the name pass over them. Immutable.
record ConfigRows(String name) {

    Map<String, String> in(ConfigurationsImage configs) {
        return configs.configMapForResource(resource());
    }

    ConfigResource resource() {
        return new ConfigResource(ConfigResource.Type.UNKNOWN, name);
    }

    /// The record that sets a row, or removes it when the value is null.
    ApiMessageAndVersion record(String key, @Nullable String value) {
        return new ApiMessageAndVersion(
                new ConfigRecord()
                        .setResourceType(ConfigResource.Type.UNKNOWN.id())
                        .setResourceName(name)
                        .setName(key)
                        .setValue(value),
                (short) 0);
    }

    /// Records that set all these rows, by key.
    List<ApiMessageAndVersion> records(Map<String, String> rows) {
        return new TreeMap<>(rows)
                .entrySet().stream().map(row -> record(row.getKey(), row.getValue())).toList();
    }

    boolean has(ConfigRecord record) {
        return record.resourceType() == ConfigResource.Type.UNKNOWN.id()
                && record.resourceName().equals(name);
    }

    /// @throws IllegalArgumentException the line is no such row
    Matcher fields(Pattern form, String line) {
        Matcher row = form.matcher(line);
        if (!row.matches()) {
            throw new IllegalArgumentException(
                    "row cannot be read: rows=" + name + ", line=" + line);
        }
        return row;
    }
}
