// SPDX-License-Identifier: Apache-2.0
/// Tries a restore in scratch space, with a real broker and real clients.
@NullMarked
package io.varve.admin.rehearsal;

import org.jspecify.annotations.NullMarked;
