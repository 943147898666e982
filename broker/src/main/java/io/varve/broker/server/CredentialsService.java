// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.FirstUsers;
import io.varve.broker.metadata.TokenChanges;
import io.varve.broker.metadata.UserChanges;
import io.varve.broker.security.DelegationTokens;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import java.time.Duration;

/// Renews certificates, makes the first users, and removes expired delegation tokens.
record CredentialsService(BrokerParts parts) implements Service {
    private static final Duration CERTIFICATES_INTERVAL = Duration.ofSeconds(10);
    private static final Duration FIRST_USERS_INTERVAL = Duration.ofSeconds(1);

    @Override
    public void start(Jobs jobs) {
        Credentials credentials = parts.credentials();
        jobs.repeat("certificates", CERTIFICATES_INTERVAL, credentials.security::renew);
        credentials.firstUsers.ifPresent(
                first -> jobs.repeat("first-users", FIRST_USERS_INTERVAL, () -> !haveUsers(first)));
        DelegationTokens tokens = credentials.tokens;
        if (tokens.enabled()) {
            var changes =
                    new TokenChanges(parts.control().controller, tokens, parts.basics().clock);
            jobs.every(
                    "expired-tokens",
                    Duration.ofMillis(tokens.settings().delegationTokenExpiryCheckIntervalMs()),
                    () -> {
                        var _ = changes.removeExpired();
                    });
        }
    }

    private boolean haveUsers(FirstUsers first) {
        Controller controller = parts.control().controller;
        return !parts.storage().metadata.image().scram().isEmpty()
                || (controller.active() && new UserChanges(controller).makeFirst(first).join());
    }
}
