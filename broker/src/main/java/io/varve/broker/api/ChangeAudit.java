// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.varve.broker.audit.AuditLog;
import io.varve.broker.coordinator.GroupResets;
import io.varve.broker.network.Request;
import io.varve.objectstore.Causes;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.network.RequestConvertToJson;
import org.jspecify.annotations.Nullable;

/// Writes requests that change the cluster into the audit log, without their secrets. Thread-safe.
final class ChangeAudit {
    /// Longer requests are cut off.
    private static final int CHARACTERS_MAX = 8_192;

    private static final Set<ApiKeys> CHANGES =
            Collections.unmodifiableSet(
                    EnumSet.of(
                            ApiKeys.CREATE_TOPICS,
                            ApiKeys.DELETE_TOPICS,
                            ApiKeys.CREATE_PARTITIONS,
                            ApiKeys.DELETE_RECORDS,
                            ApiKeys.ALTER_CONFIGS,
                            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                            ApiKeys.CREATE_ACLS,
                            ApiKeys.DELETE_ACLS,
                            ApiKeys.ALTER_CLIENT_QUOTAS,
                            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                            ApiKeys.CREATE_DELEGATION_TOKEN,
                            ApiKeys.RENEW_DELEGATION_TOKEN,
                            ApiKeys.EXPIRE_DELEGATION_TOKEN,
                            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                            ApiKeys.ELECT_LEADERS,
                            ApiKeys.UPDATE_FEATURES,
                            ApiKeys.UNREGISTER_BROKER,
                            ApiKeys.DELETE_GROUPS,
                            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                            ApiKeys.OFFSET_DELETE));

    private static final Pattern TOOLS = Pattern.compile("adminclient-|varve");
    private static final Set<String> SECRETS = Set.of("salt", "saltedPassword", "hmac");
    private static final TextNode HIDDEN = new TextNode("[hidden]");

    private final AuditLog log;

    ChangeAudit(AuditLog log) {
        this.log = log;
    }

    CompletionStage<@Nullable AbstractResponse> answer(
            Request request, Supplier<CompletionStage<@Nullable AbstractResponse>> handler) {
        RequestContext user = request.context();
        if (!CHANGES.contains(user.header.apiKey()) && !isSeek(request)) {
            return handler.get();
        }
        JsonNode asked = asked(request); // now: what is refused leaves the request
        return handler.get()
                .whenComplete((answer, failure) -> {
                    ObjectNode result = JsonNodeFactory.instance.objectNode();
                    if (answer != null) {
                        answer.errorCounts()
                                .forEach((error, count) -> result.put(error.name(), count));
                    } else if (failure != null) {
                        result.put(Causes.unwrapped(failure).getClass().getSimpleName(), 1);
                    }
                    log.change(
                            user.principal().toString(),
                            user.clientAddress().getHostAddress(),
                            user.header.apiKey().name,
                            asked,
                            result);
                });
    }

    /// Consumers that assign partitions themselves also commit without a member, too often for the
    /// log. Tools are told from them by their client id.
    private static boolean isSeek(Request request) {
        return request.body() instanceof OffsetCommitRequest commit
                && commit.data().generationIdOrMemberEpoch() < 0
                && (TOOLS.matcher(String.valueOf(request.context().clientId())).lookingAt()
                        || GroupResets.isAskedBy(commit.data()));
    }

    private static JsonNode asked(Request request) {
        JsonNode all = RequestConvertToJson.request(request.body());
        hideSecrets(all, false);
        String text = all.toString();
        return text.length() <= CHARACTERS_MAX
                ? all
                : new TextNode(text.substring(0, CHARACTERS_MAX) + "...");
    }

    /// @param ofBroker whether it is about configs of a broker, whose values may be secrets
    private static void hideSecrets(JsonNode node, boolean ofBroker) {
        boolean broker =
                ofBroker || node.path("resourceType").asInt(-1) == ConfigResource.Type.BROKER.id();
        if (node instanceof ObjectNode fields) {
            fields.propertyStream()
                    .map(java.util.Map.Entry::getKey)
                    .filter(name -> SECRETS.contains(name) || (broker && name.equals("value")))
                    .toList()
                    .forEach(name -> fields.set(name, HIDDEN));
        }
        node.forEach(child -> hideSecrets(child, broker));
    }
}
