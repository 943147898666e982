// SPDX-License-Identifier: Apache-2.0
package io.varve.bench;

/// Ends a load after the whole number of steps that comes nearest to a time. A step is the records
/// of one segment, so that a round pays for as many segments as it fills. A load that is too slow
/// for this ends after one and a half times the time.
record TimeLimit(int seconds, int stepRecords) {
    boolean isReached(int records, long elapsedNs) {
        if (records == 0) {
            return false;
        }
        double elapsed = elapsedNs / 1e9;
        double halfStep = elapsed / records * stepRecords / 2;
        return elapsed >= 1.5 * seconds
                || (records % stepRecords == 0 && elapsed + halfStep >= seconds);
    }
}
