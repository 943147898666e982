// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.cli.shell.Output;
import io.varve.recovery.topic.TopicSource;
import java.util.stream.Collectors;

/// Tells the operator of deleted topics that have the name of the one at hand. Stateless.
final class Namesakes {
    private Namesakes() {}

    static String text(TopicSource source) {
        return "deleted topics of this name: "
                + source.namesakes().stream()
                        .map(TopicSource.Namesake::text)
                        .collect(Collectors.joining(", "));
    }

    /// Says nothing when there are none.
    static void say(Output output, TopicSource source) {
        if (!source.namesakes().isEmpty()) {
            output.say(
                    "taking "
                            + source.topic().name()
                            + "."
                            + source.topic().id()
                            + (source.deleted() ? "; other " : ", which is alive; ")
                            + text(source));
        }
    }
}
