// SPDX-License-Identifier: Apache-2.0
/// Restores and undeletes topics while the cluster runs.
@NullMarked
package io.varve.broker.feature.restore;

import org.jspecify.annotations.NullMarked;
