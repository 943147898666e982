// SPDX-License-Identifier: Apache-2.0
/// The pages about links to other Kafka clusters.
@NullMarked
package io.varve.console.links;

import org.jspecify.annotations.NullMarked;
