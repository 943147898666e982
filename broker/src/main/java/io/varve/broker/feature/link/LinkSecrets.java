// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.manifest.metadata.LinkRow;
import java.util.Map;
import java.util.Optional;

/// Opens the client settings of a link. Thread-safe; does not block.
@FunctionalInterface
public interface LinkSecrets {
    /// The settings with their secrets, without `bootstrap.servers`. Never log them.
    ///
    /// @return empty while this broker lacks the key; it looks for the key in the background
    Optional<Map<String, String>> clientSettings(LinkRow link);
}
