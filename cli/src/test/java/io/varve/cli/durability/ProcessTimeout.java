// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

/// A broker did not start in time, or a command did not end. This is the only failure after which
/// `.ci/run` runs a test again. Never throw it while waiting for records or offsets: lost data
/// looks like a time-out there.
public final class ProcessTimeout extends AssertionError {
    ProcessTimeout(String message) {
        super(message);
    }
}
