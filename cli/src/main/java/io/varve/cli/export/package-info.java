// SPDX-License-Identifier: Apache-2.0
/// `varve export`: topics from a bucket into a Kafka cluster or into Parquet files.
@NullMarked
package io.varve.cli.export;

import org.jspecify.annotations.NullMarked;
