// SPDX-License-Identifier: Apache-2.0
/// What the bucket proves about transactions: how open ones end, and which may be torn.
@NullMarked
package io.varve.recovery.transactions;

import org.jspecify.annotations.NullMarked;
