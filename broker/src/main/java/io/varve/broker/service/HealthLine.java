// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.service;

/// A problem of a feature, for `varve cluster health` and the console. A subject that has no
/// constant here is shown as a failing job of that name. Immutable.
public record HealthLine(String subject, String text) {
    public static final String LINKS = "links";
    public static final String MOUNTS = "mounts";

    /// The text is the time at which the last rehearsal failed.
    public static final String REHEARSAL = "rehearsal";
}
