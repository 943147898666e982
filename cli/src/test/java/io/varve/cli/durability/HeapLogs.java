// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import io.varve.cli.shell.ThisProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Measures the heap of the program's processes by the logs of their garbage collectors. Owner: one
/// thread.
final class HeapLogs {
    private static final Pattern COLLECTION = Pattern.compile("M->(\\d+)M");

    private final Path folder;
    private final Map<Path, Integer> charactersRead = new HashMap<>();

    HeapLogs(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /// A command line of the program in 512 MiB, with the collector that `bin/varve` gives it.
    List<String> command(String... arguments) {
        List<String> command = ThisProgram.command("512m", arguments);
        command.addAll(
                1,
                List.of(
                        arguments[0].equals("server") ? "-XX:+UseG1GC" : "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Xlog:gc:file=" + folder.resolve("%p.log") + "::filecount=0"));
        return command;
    }

    /// The most MiB that any process held after a collection, since the last call.
    int largestMiB() throws IOException {
        int largest = 0;
        for (Path file : Folders.files(folder, ".*\\.log")) {
            String log = Files.readString(file);
            String news = log.substring(charactersRead.getOrDefault(file, 0));
            charactersRead.put(file, log.length());
            largest =
                    COLLECTION
                            .matcher(news)
                            .results()
                            .mapToInt(found -> Integer.parseInt(found.group(1)))
                            .reduce(largest, Math::max);
        }
        return largest;
    }
}
