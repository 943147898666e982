// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.http;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.varve.manifest.whole.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A request as a route sees it. Immutable.
///
/// @param target path and query as they were sent
/// @param variables what the route's `{...}` parts matched, in order
/// @param parameters the query's parameters, decoded; the last of a repeated one
/// @param headers by their names in lower case; the first of a repeated one
/// @param body what was sent with it; not copied
public record HttpQuery(
        HttpUser user,
        String target,
        List<String> variables,
        Map<String, String> parameters,
        Map<String, String> headers,
        byte[] body) {
    public HttpQuery {
        variables = List.copyOf(variables);
        parameters = Map.copyOf(parameters);
        headers = Map.copyOf(headers);
    }

    /// A parameter that says yes or no; absent is no.
    public boolean flag(String name) {
        return Boolean.parseBoolean(parameters.getOrDefault(name, "false"));
    }

    public Optional<String> cookie(String name) {
        return Forms.cookie(headers.getOrDefault("cookie", ""), name);
    }

    /// Reads the body as a record. An error names the field, but quotes no value: it may be a
    /// secret.
    public <T> T json(Class<T> type) {
        String where = "";
        try {
            JsonNode tree = Json.STRICT.readTree(body);
            if (tree.isObject()
                    && tree.valueStream()
                            .flatMap(JsonNode::valueStream)
                            .noneMatch(JsonNode::isNull)) {
                return Json.STRICT.treeToValue(tree, type);
            }
        } catch (JsonMappingException e) {
            where = e.getPath().isEmpty() ? "" : ": field=" + e.getPath().getFirst().getFieldName();
        } catch (IOException _) {
            where = ": it is no JSON";
        }
        throw new IllegalArgumentException(
                "the body is not what this route takes"
                        + where
                        + "; /api/v1/openapi.json describes it");
    }
}
