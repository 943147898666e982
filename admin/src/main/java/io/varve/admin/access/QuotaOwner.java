// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.access;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Whose quota it is: a user's, a client id's, that of both together, or an address's.
///
/// @param user null when the quota does not ask who logs in; [#DEFAULT] for each user without one
///   of its own. The others likewise
public record QuotaOwner(@Nullable String user, @Nullable String clientId, @Nullable String ip) {
    public static final String DEFAULT = "<default>";

    static QuotaOwner of(ClientQuotaEntity entity) {
        Function<String, @Nullable String> name =
                type ->
                        entity.entries().containsKey(type)
                                ? Objects.requireNonNullElse(entity.entries().get(type), DEFAULT)
                                : null;
        return new QuotaOwner(
                name.apply(ClientQuotaEntity.USER),
                name.apply(ClientQuotaEntity.CLIENT_ID),
                name.apply(ClientQuotaEntity.IP));
    }

    private Map<String, String> names() {
        Map<String, String> names = new LinkedHashMap<>();
        Optional.ofNullable(user).ifPresent(name -> names.put(ClientQuotaEntity.USER, name));
        Optional.ofNullable(clientId)
                .ifPresent(name -> names.put(ClientQuotaEntity.CLIENT_ID, name));
        Optional.ofNullable(ip).ifPresent(name -> names.put(ClientQuotaEntity.IP, name));
        return names;
    }

    ClientQuotaEntity entity() {
        Map<String, @Nullable String> entries = new HashMap<>();
        names().forEach((type, name) -> entries.put(type, name.equals(DEFAULT) ? null : name));
        return new ClientQuotaEntity(entries);
    }

    /// Whether it has every name that the other has.
    boolean fits(QuotaOwner filter) {
        return names().entrySet().containsAll(filter.names().entrySet());
    }

    void requireSomebody() throws CommandFailure {
        if (names().isEmpty() || (ip != null && names().size() > 1)) {
            throw new CommandFailure(
                    new Failure(
                            "it is not clear whose quota this is",
                            "name a user, a client id, both, or only an address"));
        }
    }

    /// For a new quota: refuses names that no client would ever have.
    void requireEffect() throws CommandFailure {
        requireSomebody();
        if (names().containsValue("*")) {
            throw new CommandFailure(
                    new Failure(
                            "a star means nothing in a quota",
                            "the default holds for each one without a quota of its own"));
        }
        if (user != null && user.startsWith("User:")) {
            throw new CommandFailure(
                    new Failure(
                            "a quota names a user without its type: " + user, "leave out User:"));
        }
    }

    /// As `user alice with client id app`, or `each user`.
    public String text() {
        return names().entrySet().stream()
                .map(name -> {
                    String type =
                            name.getKey().equals(ClientQuotaEntity.IP)
                                    ? "address"
                                    : name.getKey().replace('-', ' ');
                    return name.getValue().equals(DEFAULT)
                            ? "each " + type
                            : type + " " + name.getValue();
                })
                .collect(Collectors.joining(" with "));
    }
}
