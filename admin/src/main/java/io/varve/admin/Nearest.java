// SPDX-License-Identifier: Apache-2.0
package io.varve.admin;

import io.varve.objectstore.NearestName;
import io.varve.recovery.Failure;
import java.util.Collection;

/// What a user may have meant by a name that is not there. Stateless.
public final class Nearest {
    private Nearest() {}

    /// @param kind of thing: topic, group
    /// @param see what to do when no name is near
    public static CommandFailure noSuch(
            String kind, String name, Collection<String> known, String see) {

        return new CommandFailure(
                CommandFailure.Kind.NOT_FOUND,
                new Failure(
                        "no such " + kind + ": " + name,
                        NearestName.similar(name, known)
                                .map(near -> "did you mean " + near + "?")
                                .orElse(see)));
    }

    /// As `; did you mean orders?`; nothing when no name is near.
    public static String hint(String name, Collection<String> known) {
        return NearestName.similar(name, known)
                .map(near -> "; did you mean " + near + "?")
                .orElse("");
    }
}
