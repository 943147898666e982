// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.varve.admin.CommandFailure;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The JSON that an export keeps at its destination (docs/formats/export-v1.md). Stateless.
final class ExportJson {
    static final int VERSION = 1;

    private static final ObjectMapper JSON =
            new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    private ExportJson() {}

    static byte[] write(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("no JSON for " + value.getClass(), e);
        }
    }

    /// @param where for messages
    static <T> T read(byte @Nullable [] bytes, Class<T> type, String where) throws CommandFailure {
        try {
            JsonNode tree = JSON.readTree(bytes == null ? new byte[0] : bytes);
            if (tree.path("version").asInt() != VERSION) {
                throw new CommandFailure(
                        "not the state of an export, or one of a later version of varve: " + where);
            }
            return JSON.treeToValue(tree, type);
        } catch (IOException e) {
            throw new CommandFailure("the state of the export is damaged: " + where, e);
        }
    }
}
