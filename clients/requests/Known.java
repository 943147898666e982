// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// A line of the file `differences`: `PATTERN [when FACT] ## reason`. Owner: one thread.
final class Known {
    private final String line;
    private final Pattern pattern;
    private final Set<Fact> needed;
    private int count;

    private Known(String line) {
        this.line = line;
        String[] parts = line.split(" ## ", 2)[0].split(" when ", 2);
        // To the end of a word: varve=3 is not varve=37.
        pattern = Pattern.compile("(?:" + parts[0].strip() + ")(?!\\w)");
        needed =
                parts.length == 1
                        ? Set.of()
                        : Set.of(Fact.valueOf(parts[1].strip().toUpperCase(Locale.ROOT)));
    }

    static List<Known> read(Path file) throws IOException {
        List<Known> known = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                known.add(new Known(line));
            }
        }
        return known;
    }

    boolean excuses(String difference, Set<Fact> facts) {
        boolean excuses = pattern.matcher(difference).lookingAt() && facts.containsAll(needed);
        count += excuses ? 1 : 0;
        return excuses;
    }

    /// How often it was met, or the whole line if never.
    String report() {
        return count == 0
                ? "unused         " + line
                : "known  %6d  %s".formatted(count, line.split(" ## ", 2)[1]);
    }
}
