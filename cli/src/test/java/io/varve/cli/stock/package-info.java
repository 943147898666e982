// SPDX-License-Identifier: Apache-2.0
/// Stock Kafka as processes, for tests that need the real one beside Varve.
@NullMarked
package io.varve.cli.stock;

import org.jspecify.annotations.NullMarked;
