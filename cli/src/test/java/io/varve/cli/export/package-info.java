// SPDX-License-Identifier: Apache-2.0
/// Tests of `varve export`.
@NullMarked
package io.varve.cli.export;

import org.jspecify.annotations.NullMarked;
