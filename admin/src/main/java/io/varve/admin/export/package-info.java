// SPDX-License-Identifier: Apache-2.0
/// Writes topics from a bucket into a Kafka cluster, or as Parquet files.
@NullMarked
package io.varve.admin.export;

import org.jspecify.annotations.NullMarked;
