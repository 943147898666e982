// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import picocli.CommandLine.Option;

/// The option that gives up consistency for the newest records.
final class IgnoreTicks {
    @Option(
            names = "--ignore-ticks",
            description =
                    "restore each shard to the end of its journals, not to the newest consistent cut; may tear transactions")
    private boolean given;

    boolean given() {
        return given;
    }
}
