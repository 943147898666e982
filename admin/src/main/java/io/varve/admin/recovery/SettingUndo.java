// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.config.ConfigScope;
import io.varve.admin.config.Configs;
import io.varve.admin.topics.TopicSettings;
import io.varve.recovery.Failure;
import io.varve.recovery.history.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/// Gives a setting the value that it had before an event, and changes nothing else. Owner: one
/// command or one request.
public final class SettingUndo {
    private final Configs configs;

    /// @param now, back null when the scope has no value of its own
    /// @param warnings a sentence each
    public record Plan(
            ConfigScope scope,
            String key,
            @Nullable String now,
            @Nullable String back,
            List<String> warnings) {

        public boolean changesNothing() {
            return Objects.equals(now, back);
        }

        public String text() {
            return changesNothing()
                    ? key + " of " + scope.text() + " is " + shown(back) + " again already"
                    : "set "
                            + key
                            + " of "
                            + scope.text()
                            + " from "
                            + shown(now)
                            + " back to "
                            + shown(back);
        }
    }

    public SettingUndo(Cluster cluster, Admin admin) {
        this.configs = new Configs(cluster, admin);
    }

    /// Changes nothing, and has the cluster check the old value.
    public Plan plan(Event.Setting change) throws CommandFailure {
        ConfigScope scope =
                new ConfigScope(
                        ConfigScope.Kind.valueOf(
                                change.scope().toUpperCase(Locale.ROOT).replace('-', '_')),
                        change.of());
        if (change.hidesValues()) {
            throw new CommandFailure(
                    "the time line keeps no secrets: give "
                            + change.name()
                            + " of "
                            + scope.text()
                            + " its old value with varve config set --from-file");
        }
        String now = own(scope, change.name());
        List<String> warnings = new ArrayList<>();
        if (!Objects.equals(now, change.from())) {
            if (!Objects.equals(now, change.to())) {
                warnings.add(
                        "it was changed again after this event, which had set "
                                + shown(change.to()));
            }
            if (Configs.deletesWidely(scope, change.name())
                    || (scope.kind() == ConfigScope.Kind.TOPIC
                            && TopicSettings.removes(change.name()))) {
                warnings.add(
                        "records that were removed meanwhile do not come back, and the old value removes what it would have removed");
            }
            alter(scope, change.name(), change.from(), true);
        }
        return new Plan(scope, change.name(), now, change.from(), warnings);
    }

    /// @throws CommandFailure also when the setting has changed since the plan
    public void apply(Plan plan) throws CommandFailure {
        if (!Objects.equals(own(plan.scope(), plan.key()), plan.now())) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            plan.key() + " has changed since the plan",
                            "nothing was changed, make a new plan"));
        }
        alter(plan.scope(), plan.key(), plan.back(), false);
    }

    private @Nullable String own(ConfigScope scope, String key) throws CommandFailure {
        Configs.Value value = configs.get(scope, List.of(key)).getFirst();
        return value.source().equals(scope.kind().word()) ? value.value() : null;
    }

    private void alter(ConfigScope scope, String key, @Nullable String value, boolean dryRun)
            throws CommandFailure {
        configs.alter(
                scope,
                value == null ? Map.of() : Map.of(key, value),
                value == null ? List.of(key) : List.of(),
                dryRun);
    }

    private static String shown(@Nullable String value) {
        return Objects.requireNonNullElse(value, "the default");
    }
}
