// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Names that a link leaves alone, because this cluster has taken them over
/// (docs/formats/links-v1.md). Immutable.
public final class LinkLeftovers {
    /// Promoted topics. The link never creates them again, also when they were deleted here.
    public static final LinkLeftovers TOPICS = new LinkLeftovers(new ConfigRows("link-promoted"));

    /// Groups that have committed offsets of linked topics here.
    public static final LinkLeftovers GROUPS =
            new LinkLeftovers(new ConfigRows("link-moved-groups"));

    private final ConfigRows rows;

    private LinkLeftovers(ConfigRows rows) {
        this.rows = rows;
    }

    public SortedSet<String> of(ConfigurationsImage configs, String link) {
        return rows.in(configs).keySet().stream()
                .filter(key -> key.startsWith(link + "/"))
                .map(key -> key.substring(link.length() + 1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public ApiMessageAndVersion added(String link, String name) {
        return rows.record(link + "/" + name, "");
    }

    public ApiMessageAndVersion removed(String link, String name) {
        return rows.record(link + "/" + name, null);
    }

    /// The records that make the metadata forget all names of a link.
    public List<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, String link) {
        return of(configs, link).stream().map(name -> removed(link, name)).toList();
    }
}
