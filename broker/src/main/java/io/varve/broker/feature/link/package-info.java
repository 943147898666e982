// SPDX-License-Identifier: Apache-2.0
/// Links: topics that follow another Kafka cluster, at the same offsets.
@NullMarked
package io.varve.broker.feature.link;

import org.jspecify.annotations.NullMarked;
