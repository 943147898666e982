// SPDX-License-Identifier: Apache-2.0
/// How far the groups that this broker coordinates are behind: decision 0060.
@NullMarked
package io.varve.broker.feature.lag;

import org.jspecify.annotations.NullMarked;
