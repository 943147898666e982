// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.util.SortedMap;
import java.util.TreeMap;

/// The faults of one restore: the first example of each kind. Owner: the test's thread.
final class Verdicts {
    final SortedMap<String, String> examples = new TreeMap<>();

    void wrong(String kind, Object example) {
        examples.computeIfAbsent(kind, _ -> example.toString());
    }
}
