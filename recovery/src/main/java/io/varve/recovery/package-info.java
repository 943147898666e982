// SPDX-License-Identifier: Apache-2.0
/// What all readers of a bucket report. Everything comes from the bucket; no broker is asked.
@NullMarked
package io.varve.recovery;

import org.jspecify.annotations.NullMarked;
