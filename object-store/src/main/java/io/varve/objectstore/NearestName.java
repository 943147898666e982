// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/// Finds what somebody may have meant: the known name with the fewest single-character edits.
/// Stateless.
public final class NearestName {
    /// Below this length, two other letters make another word.
    private static final int SHORT = 8;

    private NearestName() {}

    /// `, nearest=NAME` for a message, or nothing where no known name is near enough to be meant.
    /// Known names are in lower case.
    public static String hint(String typed, Collection<String> known) {
        String written = typed.toLowerCase(Locale.ROOT);
        int most = written.length() < SHORT ? 1 : 2;
        return to(written, known)
                .filter(name -> edits(written, name) <= most)
                .map(name -> ", nearest=" + name)
                .orElse("");
    }

    /// The nearest name, however far it is.
    static String of(String typed, Collection<String> known) {
        return to(typed, known).orElseThrow();
    }

    private static Optional<String> to(String written, Collection<String> known) {
        return known.stream()
                .min(
                        Comparator.<String>comparingInt(name -> edits(written, name))
                                .thenComparing(name -> name));
    }

    /// As [#to], when so few letters differ that it is likely a slip.
    public static Optional<String> similar(String written, Collection<String> known) {
        return to(written, known)
                .filter(near -> edits(written, near) <= (written.length() + 1) / 3);
    }

    private static int edits(String from, String to) {
        int[] previous = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int[] current = new int[to.length() + 1];
            current[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = previous[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replaced, 1 + Math.min(previous[j], current[j - 1]));
            }
            previous = current;
        }
        return previous[to.length()];
    }
}
