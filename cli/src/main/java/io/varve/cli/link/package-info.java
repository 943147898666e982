// SPDX-License-Identifier: Apache-2.0
/// `varve link`: topics that follow another Kafka cluster.
@NullMarked
package io.varve.cli.link;

import org.jspecify.annotations.NullMarked;
