// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.CommandFailure;
import io.varve.broker.feature.restore.TopicRestoreView;
import io.varve.broker.feature.restore.TopicRestoreView.Outcome;
import io.varve.broker.feature.restore.TopicRestoreView.Preview;
import io.varve.recovery.topic.TopicRequest;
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

    /// The broker works within the cluster's own bucket.
    record ByBroker(TopicRun target, TopicRequest request, Preview plan) implements TopicWork {
        /// @return empty when the plan is too large for the broker
        static Optional<TopicWork> planned(TopicRun target, TopicRequest request)
                throws CommandFailure {
            return Optional.ofNullable(
                            target.broker()
                                    .post(
                                            target.path() + "/plan",
                                            request,
                                            TopicRestoreView.Planning.class)
                                    .preview())
                    .map(preview -> new ByBroker(target, request, preview));
        }

        @Override
        public Outcome run() throws CommandFailure {
            return target.broker().post(target.path() + "/run", request, Outcome.class);
        }
    }
}
