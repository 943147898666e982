// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.log;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Small files that are written as a whole. Stateless.
public final class DurableFile {
    private DurableFile() {}

    /// Writes a file or replaces it: after a crash it is the old one or the new one. Durable when
    /// this returns.
    ///
    /// @param temporary where it is written first, in the same directory; one that a crash left is
    ///   overwritten
    public static void replace(Path file, Path temporary, byte[] content) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        try (FileChannel channel =
                FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(
                temporary,
                file,
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
        syncFolder(requireNonNull(temporary.toAbsolutePath().getParent()));
    }

    /// Makes the names in a folder durable: new, renamed and deleted ones.
    public static void syncFolder(Path folder) throws IOException {
        try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
            names.force(true);
        }
    }
}
