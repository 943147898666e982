// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.access;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.Nearest;
import io.varve.broker.security.Users;
import io.varve.recovery.Failure;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.jspecify.annotations.Nullable;

/// The users who log in with a password. Owner: one command or one request.
public final class Accounts {
    /// A client picks either.
    public static final List<ScramMechanism> MECHANISMS =
            List.of(ScramMechanism.SCRAM_SHA_512, ScramMechanism.SCRAM_SHA_256);

    private final Cluster cluster;
    private final Admin admin;

    /// One user.
    public record Account(String user, List<String> mechanisms) {}

    /// Asked only after the name has been checked.
    @FunctionalInterface
    public interface Password {
        String read() throws CommandFailure;
    }

    public Accounts(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /// Sorted by name.
    public List<Account> list() throws CommandFailure {
        return new TreeMap<>(
                        Rights.ask(
                                cluster,
                                "cannot list users",
                                "Describe",
                                admin.describeUserScramCredentials().all()))
                .values().stream()
                        .map(user ->
                                new Account(
                                        user.name(),
                                        user.credentialInfos().stream()
                                                .map(info -> info.mechanism().mechanismName())
                                                .sorted()
                                                .toList()))
                        .toList();
    }

    /// @throws CommandFailure one of them does not exist
    public List<Account> find(List<String> names) throws CommandFailure {
        List<Account> all = list();
        List<String> known = all.stream().map(Account::user).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw Nearest.noSuch("user", name, known, "varve user list shows who there is");
            }
        }
        return all.stream().filter(account -> names.contains(account.user())).toList();
    }

    /// @throws CommandFailure no user may have this name
    public static void requireName(String name) throws CommandFailure {
        if (!name.matches("[^\\p{Cntrl}\",\\[\\]]+")) {
            throw new CommandFailure(
                    "a name has no control characters, quotes, commas and brackets: " + name);
        }
    }

    /// Only for new users: one that exists may log in by PLAIN, and needs new passwords.
    public static void requireScramName(String name) throws CommandFailure {
        if (!Users.fitsScram(name)) {
            throw new CommandFailure(
                    new Failure(
                            "a user of this name could not log in by SCRAM: " + name,
                            "use only ASCII characters"));
        }
    }

    /// @param ifExists what to tell the person who names a user that exists; null to give that user
    ///   the password
    public Account create(String name, @Nullable String ifExists, Password password)
            throws CommandFailure {
        requireName(name);
        if ((ifExists != null || !Users.fitsScram(name))
                && list().stream().anyMatch(account -> account.user().equals(name))) {
            if (ifExists != null) {
                throw new CommandFailure(
                        CommandFailure.Kind.CONFLICT,
                        new Failure("user exists: " + name, ifExists));
            }
        } else {
            requireScramName(name);
        }
        return store("cannot create user " + name, name, password.read());
    }

    /// For a user that exists. Its sessions in the console end.
    public Account setPassword(String name, Password password) throws CommandFailure {
        var _ = find(List.of(name));
        return store("cannot change the password of " + name, name, password.read());
    }

    private Account store(String what, String name, String password) throws CommandFailure {
        if (password.isEmpty() || password.contains("\n") || password.contains("\r")) {
            throw new CommandFailure(
                    new Failure(
                            "the password is empty or has several lines",
                            "user=" + name,
                            "give one line"));
        }
        for (ScramMechanism mechanism : MECHANISMS) {
            alter(
                    what,
                    new UserScramCredentialUpsertion(
                            name, new ScramCredentialInfo(mechanism, Users.ITERATIONS), password));
        }
        return new Account(name, MECHANISMS.stream().map(ScramMechanism::mechanismName).toList());
    }

    /// Its ACLs and quotas stay.
    public void delete(Account account) throws CommandFailure {
        for (String mechanism : account.mechanisms()) {
            alter(
                    "cannot delete user " + account.user(),
                    new UserScramCredentialDeletion(
                            account.user(), ScramMechanism.fromMechanismName(mechanism)));
        }
    }

    /// One request for each mechanism: Kafka takes a user once in a request.
    private void alter(String what, UserScramCredentialAlteration change) throws CommandFailure {
        var _ =
                Rights.ask(
                        cluster,
                        what,
                        "Alter",
                        admin.alterUserScramCredentials(List.of(change))
                                .all()
                                .thenApply(_ -> true));
    }

    /// Why the actor should think twice about deleting these users; null when it is none of them.
    public static @Nullable String lockOut(List<String> names, Acls.@Nullable Actor actor) {
        return actor != null
                        && names.stream().anyMatch(name -> actor.principal().equals("User:" + name))
                ? "this deletes "
                        + actor.principal()
                        + ", which is you: you could not log in any more"
                : null;
    }
}
