// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.restore.TopicRestoreView;
import io.varve.broker.feature.restore.TopicRestoreView.Outcome;
import io.varve.broker.feature.restore.TopicRestoreView.Preview;
import io.varve.manifest.whole.Json;
import io.varve.recovery.topic.TopicRequest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// One of the two ways in which topics get into a running cluster: a broker does the work, or this
/// command. Owner: one thread.
interface TopicWork {

    /// Finds out what can be known before anything is written.
    ///
    /// @throws CommandFailure the bucket has not what is asked for, or the cluster would not take
    ///   it
    Preview plan() throws CommandFailure;

    /// Carries the plan out, up to the opening of the topics.
    Outcome run() throws CommandFailure;

    /// Within the cluster's own bucket.
    ///
    /// @param path of the run, among the broker's routes
    record ByBroker(BrokerApi broker, String path, TopicRequest request, Preview plan)
            implements TopicWork {

        /// @return empty when the plan is too large for the broker
        static Optional<TopicWork> planned(BrokerApi broker, String path, TopicRequest request)
                throws CommandFailure {
            return Optional.ofNullable(
                            ask(broker, path + "/plan", request, TopicRestoreView.Planning.class)
                                    .preview())
                    .map(preview -> new ByBroker(broker, path, request, preview));
        }

        @Override
        public Outcome run() throws CommandFailure {
            return ask(broker, path + "/run", request, Outcome.class);
        }

        static <T> T ask(BrokerApi broker, String path, Object request, Class<T> type)
                throws CommandFailure {
            byte[] body =
                    Json.LENIENT.valueToTree(request).toString().getBytes(StandardCharsets.UTF_8);
            return Json.LENIENT.convertValue(broker.post(path, body), type);
        }
    }
}
