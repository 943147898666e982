// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.service;

import java.util.List;

/// The program that this broker is a part of, which can be started a second time.
@FunctionalInterface
public interface OwnProgram {
    /// The command line up to the program's arguments. The first word is the JVM.
    ///
    /// @param heap as `-Xmx` takes it
    List<String> command(String heap);
}
