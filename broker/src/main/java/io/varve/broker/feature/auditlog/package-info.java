// SPDX-License-Identifier: Apache-2.0
/// Lets users read a broker's audit log.
@NullMarked
package io.varve.broker.feature.auditlog;

import org.jspecify.annotations.NullMarked;
