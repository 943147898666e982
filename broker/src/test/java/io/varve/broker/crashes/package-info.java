// SPDX-License-Identifier: Apache-2.0
/// The test that takes each moment in a cluster's life for its last one. docs/TESTING.md explains
/// it. A new kind of state needs a client in `Workload`, its part of `ClientHistory` and `Served`,
/// and a check in `Examination`.
@NullMarked
package io.varve.broker.crashes;

import org.jspecify.annotations.NullMarked;
