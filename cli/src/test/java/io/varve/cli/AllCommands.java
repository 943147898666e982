// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import picocli.CommandLine.Model.CommandSpec;

/// Gives tests of other packages the model of all commands. Stateless.
public final class AllCommands {
    private AllCommands() {}

    public static CommandSpec root() {
        return Main.commandLine().getCommandSpec();
    }
}
