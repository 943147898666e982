// SPDX-License-Identifier: Apache-2.0
/// Links to other Kafka clusters: creating, watching and promoting them.
@NullMarked
package io.varve.admin.links;

import org.jspecify.annotations.NullMarked;
