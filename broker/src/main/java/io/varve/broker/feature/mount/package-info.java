// SPDX-License-Identifier: Apache-2.0
/// Mounts: topics that are read from another cluster's bucket, without a copy.
@NullMarked
package io.varve.broker.feature.mount;

import org.jspecify.annotations.NullMarked;
