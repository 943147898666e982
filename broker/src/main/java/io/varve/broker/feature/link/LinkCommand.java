// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.varve.manifest.metadata.LinkRow;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What an operator asks of a link. Those with client settings hold secrets, and do not print them.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
@JsonSubTypes({
    @JsonSubTypes.Type(LinkCommand.Create.class),
    @JsonSubTypes.Type(LinkCommand.Pause.class),
    @JsonSubTypes.Type(LinkCommand.Resume.class),
    @JsonSubTypes.Type(LinkCommand.Promote.class),
    @JsonSubTypes.Type(LinkCommand.Delete.class)
})
public sealed interface LinkCommand {
    String name();

    record Create(String name, String from, Map<String, String> settings, LinkRow.Options options)
            implements LinkCommand {
        @Override
        public String toString() {
            return "Create[" + name + "]";
        }
    }

    record Pause(String name) implements LinkCommand {}

    /// What is null stays as it is.
    record Resume(
            String name,
            @Nullable String from,
            @Nullable Map<String, String> settings,
            boolean acceptLoss)
            implements LinkCommand {
        @Override
        public String toString() {
            return "Resume[" + name + "]";
        }
    }

    /// @param topic a regular expression; null for the whole link
    record Promote(String name, @Nullable String topic, boolean force) implements LinkCommand {}

    record Delete(String name) implements LinkCommand {}
}
