// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.broker.config.TopicConfigs;
import io.varve.broker.http.RetentionRoutes;
import io.varve.broker.http.RetentionRoutes.RetentionState;
import io.varve.cli.shell.BrokerHttp;
import io.varve.cli.shell.CommandFailure;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.topic.TopicSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/// Carries a topic's defaults into the running cluster that it is restored into. Immutable.
///
/// @param target retention as that cluster applies it; empty when its version does not tell
record ImportedSettings(Optional<RetentionState> target) {
    /// These suit a cluster's machines, not a topic's records.
    private static final Set<String> OF_THE_TARGET =
            Set.of(
                    "min.insync.replicas",
                    "segment.bytes",
                    "local.retention.ms",
                    "local.retention.bytes");

    static ImportedSettings askedOf(BrokerHttp broker) throws CommandFailure {
        return new ImportedSettings(broker.find(RetentionRoutes.PATH, RetentionState.class));
    }

    /// The topic's own configs, and each of its defaults that the target does not share.
    SortedMap<String, String> configs(TopicSource source) {
        Map<String, String> own = source.topic().configs();
        SortedMap<String, String> configs = source.settings().topicConfigs(Map.of(), Map.of());
        configs.entrySet()
                .removeIf(config ->
                        OF_THE_TARGET.contains(config.getKey())
                                || !TopicConfigs.withoutEffect(Set.of(config.getKey())).isEmpty()
                                || config.getValue().equals(defaults().get(config.getKey())));
        configs.putAll(own);
        return configs;
    }

    /// What retention would do with these topics in the target.
    ///
    /// @throws CommandFailure a topic needs a hold, and not every broker would keep it
    RetentionView forecast(ObjectStore store, List<TopicSource> sources)
            throws CommandFailure, ObjectStoreException {
        RetentionView view = RetentionView.ofTopics(store, sources, defaults());
        boolean keepsHolds = target.filter(state -> state.olderBrokers().isEmpty()).isPresent();
        if (view.holdsAny() && !keepsHolds) {
            throw new CommandFailure(
                    "retention would delete restored records at once, and brokers of an earlier version cannot hold it: topics="
                            + view.topics().stream()
                                    .filter(RetentionView.Topic::held)
                                    .map(RetentionView.Topic::topic)
                                    .toList()
                            + "; upgrade all brokers of the running cluster first");
        }
        return view;
    }

    private Map<String, String> defaults() {
        return target.map(RetentionState::topicDefaults).orElse(Map.of());
    }
}
