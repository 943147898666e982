// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.varve.manifest.whole.Json;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// A line of the audit log, as people read it.
///
/// @param user empty without a login
/// @param outcome `done`, `failed` or `refused`
/// @param detail what was asked for; at most 1,000 characters
/// @param result the errors, or the status; empty when all went well
/// @param position from there, reading backwards gives this entry again
public record AuditEntry(
        int broker,
        String time,
        String user,
        String from,
        String request,
        String outcome,
        String detail,
        String result,
        String position) {
    private static final int DETAIL_CHARS_MAX = 1_000;

    private static final Set<String> NOISE =
            Set.of("timeoutMs", "iterations", "salt", "saltedPassword", "hmac");

    private static final List<String> ACL_FIELDS =
            List.of(
                    "permissionType",
                    "principal",
                    "principalFilter",
                    "operation",
                    "resourcePatternType",
                    "patternTypeFilter",
                    "resourceType",
                    "resourceTypeFilter",
                    "resourceName",
                    "resourceNameFilter",
                    "host",
                    "hostFilter");

    /// Empty for what is no whole line, as after a crash.
    static Optional<AuditEntry> parse(int broker, String text, String position) {
        try {
            JsonNode line = Json.STRICT.readTree(text);
            String time = Instant.parse(line.path("time").asText()).toString();
            String request = line.path("request").asText();
            StringJoiner words = new StringJoiner(" ");
            describe(request, "", line.path(line.has("refused") ? "refused" : "asked"), words);
            String detail = words.toString();
            String errors = errors(line.path("result"));
            String outcome =
                    line.has("refused")
                                    || errors.contains("AUTHORIZATION_FAILED")
                                    || errors.equals("status 403")
                            ? "refused"
                            : errors.isEmpty() ? "done" : "failed";
            String result =
                    Stream.of(
                                    errors,
                                    line.has("repeated")
                                            ? "and " + line.path("repeated") + " times before"
                                            : "",
                                    line.has("leftOutBefore")
                                            ? line.path("leftOutBefore")
                                                    + " entries before it were lost"
                                            : "")
                            .filter(part -> !part.isEmpty())
                            .collect(Collectors.joining("; "));
            return Optional.of(
                    new AuditEntry(
                            broker,
                            time,
                            line.path("user").asText(),
                            line.path("from").asText(),
                            request,
                            outcome,
                            detail,
                            result,
                            position));
        } catch (JsonProcessingException | DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static String errors(JsonNode result) {
        if (result.isInt()) {
            return result.asInt() < 400 ? "" : "status " + result;
        }
        return result.propertyStream()
                .map(Map.Entry::getKey)
                .filter(error -> !error.equals("NONE"))
                .collect(Collectors.joining(", "));
    }

    /// The request's values as `name=value`, without those that say nothing.
    private static void describe(String request, String field, JsonNode node, StringJoiner words) {
        if (node.has("permissionType")) {
            words.add(acl(request, node));
        } else if (node.isObject()) {
            node.properties()
                    .forEach(child -> describe(request, child.getKey(), child.getValue(), words));
        } else if (node.isArray()) {
            if (!node.isEmpty() && (field.equals("deletions") || field.equals("upsertions"))) {
                words.add(field.equals("deletions") ? "delete" : "set password");
            }
            node.forEach(child -> describe(request, field, child, words));
        } else if (!node.isNull() && !node.equals(BooleanNode.FALSE) && !NOISE.contains(field)) {
            words.add(
                    (field.isEmpty() ? "" : field.replaceFirst("Filter$", "") + "=")
                            + (node.isNumber() ? number(request, field, node) : node.asText()));
        }
    }

    /// As `ALLOW User:alice READ PREFIXED TOPIC orders-;`. What a filter leaves open is left out.
    private static String acl(String request, JsonNode acl) {
        StringJoiner words = new StringJoiner(" ", "", ";");
        for (String field : ACL_FIELDS) {
            JsonNode value = acl.path(field);
            String text = value.isNumber() ? number(request, field, value) : value.asText("");
            boolean host = field.startsWith("host");
            if (!text.isEmpty()
                    && !(value.isNumber() && text.equals("LITERAL"))
                    && !(host && text.equals("*"))) {
                words.add(host ? "from " + text : text);
            }
        }
        return words.toString();
    }

    private static String number(String request, String field, JsonNode node) {
        byte code = (byte) node.asInt();
        return switch (field) {
            case "resourceType", "resourceTypeFilter" ->
                    request.endsWith("Acls")
                            ? ResourceType.fromCode(code).name()
                            : ConfigResource.Type.forId(code).name();
            case "resourcePatternType", "patternTypeFilter" -> PatternType.fromCode(code).name();
            case "operation" -> AclOperation.fromCode(code).name();
            case "permissionType" -> AclPermissionType.fromCode(code).name();
            case "configOperation" -> String.valueOf(AlterConfigOp.OpType.forId(code));
            case "mechanism" -> ScramMechanism.fromType(code).mechanismName();
            default -> node.decimalValue().stripTrailingZeros().toPlainString();
        };
    }

    /// A search looks at the whole entry; an answer has a bounded size.
    AuditEntry shortened() {
        return detail.length() <= DETAIL_CHARS_MAX
                ? this
                : new AuditEntry(
                        broker,
                        time,
                        user,
                        from,
                        request,
                        outcome,
                        detail.substring(0, DETAIL_CHARS_MAX - 1) + "…",
                        result,
                        position);
    }

    /// @param words in lower case
    boolean hasAll(List<String> words) {
        String text =
                String.join(" ", time, user, from, request, outcome, detail, result)
                        .toLowerCase(Locale.ROOT);
        return words.stream().allMatch(text::contains);
    }
}
