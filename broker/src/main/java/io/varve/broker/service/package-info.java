// SPDX-License-Identifier: Apache-2.0
/// A feature gets what it needs of its broker from here: the context, and background jobs.
@NullMarked
package io.varve.broker.service;

import org.jspecify.annotations.NullMarked;
