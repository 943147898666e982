// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.demo;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What a demo run showed.
///
/// @param steps in order; a run ends with the first that failed
/// @param rpo what the loss of every broker cost
/// @param rto how long it took, from the start of `recover run`
/// @param restoredUntil as `recover run` reported it; null if the demo did not get so far
/// @param requestsBookedOnce all that the cluster holds at the end; 0 if the demo failed
record DemoReport(
        boolean ok,
        long seed,
        String bucket,
        List<Step> steps,
        Rpo rpo,
        Rto rto,
        @Nullable String restoredUntil,
        long requestsBookedOnce) {
    /// One step and its result.
    record Step(String step, boolean ok, double seconds, String result) {}

    /// @param seconds from the oldest record that was lost to the last acknowledged one; 0 when
    ///   none was lost
    /// @param secondsBeforeKill from the oldest record that was lost to the kill
    record Rpo(double seconds, long records, double secondsBeforeKill) {
        String inWords() {
            return records == 0
                    ? "none is lost"
                    : String.format(
                            Locale.ROOT,
                            "%d are lost, all acknowledged in the last %.2f s before the kill",
                            records,
                            secondsBeforeKill);
        }
    }

    record Rto(double firstReadSeconds, double firstWriteSeconds, double groupsReadySeconds) {}
}
