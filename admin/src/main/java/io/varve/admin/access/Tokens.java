// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.access;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.utils.SecurityUtils;
import org.jspecify.annotations.Nullable;

/// Delegation tokens: logins as a user that end after some days. Owner: one command.
public final class Tokens {
    private final Cluster cluster;
    private final Admin admin;

    /// A token without its secret.
    ///
    /// @param expiresAt unless it is renewed
    /// @param endsAt no renewal goes further
    public record Token(
            String id, String owner, List<String> renewers, String expiresAt, String endsAt) {
        static Token of(DelegationToken token) {
            var info = token.tokenInfo();
            return new Token(
                    info.tokenId(),
                    info.ownerAsString(),
                    List.copyOf(info.renewersAsString()),
                    Instant.ofEpochMilli(info.expiryTimestamp()).toString(),
                    Instant.ofEpochMilli(info.maxTimestamp()).toString());
        }
    }

    /// @param hmac the password that goes with the token's id
    public record NewToken(Token token, String hmac) {}

    public Tokens(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /// @param owner null: the user who asks
    /// @param lifetime null: as long as the brokers allow
    public NewToken create(
            @Nullable String owner, List<String> renewers, @Nullable Duration lifetime)
            throws CommandFailure {
        List<KafkaPrincipal> principals = new ArrayList<>();
        for (String renewer : renewers) {
            principals.add(SecurityUtils.parseKafkaPrincipal(Acl.principalOf(renewer)));
        }
        var options = new CreateDelegationTokenOptions().renewers(principals);
        if (owner != null) {
            options.owner(SecurityUtils.parseKafkaPrincipal(Acl.principalOf(owner)));
        }
        if (lifetime != null) {
            options.maxLifetimeMs(lifetime.toMillis());
        }
        DelegationToken token =
                ask(
                        "cannot create a token",
                        admin.createDelegationToken(options).delegationToken());
        return new NewToken(Token.of(token), token.hmacAsBase64String());
    }

    /// Those that the user may see, the next to expire first.
    public List<Token> list() throws CommandFailure {
        return visible().stream()
                .sorted(Comparator.comparingLong(token -> token.tokenInfo().expiryTimestamp()))
                .map(Token::of)
                .toList();
    }

    public Token find(String id) throws CommandFailure {
        return Token.of(withSecret(id));
    }

    public Token renew(String id) throws CommandFailure {
        var _ =
                ask(
                        "cannot renew token " + id,
                        admin.renewDelegationToken(withSecret(id).hmac()).expiryTimestamp());
        return find(id);
    }

    /// At once.
    public void expire(String id) throws CommandFailure {
        var _ =
                ask(
                        "cannot end token " + id,
                        admin.expireDelegationToken(withSecret(id).hmac()).expiryTimestamp());
    }

    private List<DelegationToken> visible() throws CommandFailure {
        return ask("cannot list tokens", admin.describeDelegationToken().delegationTokens());
    }

    private DelegationToken withSecret(String id) throws CommandFailure {
        return visible().stream()
                .filter(token -> token.tokenInfo().tokenId().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailure(
                                CommandFailure.Kind.NOT_FOUND,
                                new Failure(
                                        "no such token: " + id,
                                        "varve token list shows those that you may see")));
    }

    private <T> T ask(String what, KafkaFuture<T> answer) throws CommandFailure {
        try {
            return cluster.ask(what, answer);
        } catch (CommandFailure e) {
            throw switch (e.getCause()) {
                case DelegationTokenDisabledException cause ->
                        new CommandFailure(
                                new Failure(
                                        String.valueOf(e.getMessage()),
                                        "set delegation.token.secret.key, the same on all brokers"),
                                cause);
                case UnsupportedByAuthenticationException cause ->
                        new CommandFailure(
                                new Failure(
                                        String.valueOf(e.getMessage()),
                                        "log in with a password or a certificate"),
                                cause);
                case null, default -> e;
            };
        }
    }
}
