// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `bin/real-sizes`: takes one large partition through everything that writes or reads segments.
/// Owner: one thread.
@Command(
        name = "real-sizes",
        mixinStandardHelpOptions = true,
        description =
                "One large partition through segments, merging, repair, undelete, import, encryption, compaction, audit and restore.")
public final class RealSizes implements Callable<Integer> {

    /// Local log, journals, segments, the undeleted and the imported topic, and temporary files.
    private static final int COPIES = 6;

    @Option(
            names = "--megabytes",
            paramLabel = "N",
            description = "size of the partition (default: ${DEFAULT-VALUE})")
    private long megabytes = 5_000;

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description = "where to work; needs six times the size (default: ${DEFAULT-VALUE})")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new RealSizes()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        long usable = Files.getFileStore(parent).getUsableSpace() / 1_000_000;
        if (megabytes < 1 || COPIES * megabytes > usable) {
            System.err.println(
                    "real-sizes: --megabytes must be from 1 to "
                            + usable / COPIES
                            + " in "
                            + parent);
            return 2;
        }
        Path folder = Files.createTempDirectory(parent, "varve-real-sizes-");
        try {
            new LargePartition(folder, megabytes * 1_000_000, System.out).run();
        } catch (Exception | AssertionError e) {
            System.err.println("real-sizes: failed; logs and buckets stay in " + folder);
            throw e;
        }
        Folders.deleteAll(folder);
        return 0;
    }
}
