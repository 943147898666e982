// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.rehearsal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The folder of one rehearsal, which only its user can enter. A file in it is locked while the
/// process lives, so the next rehearsal knows and removes what a killed one left. Thread-safe.
public final class ScratchFolder implements AutoCloseable {
    private static final String PREFIX = "varve-rehearsal-";
    private static final String LOCK = "lock";

    /// A put that is on its way may add a file while the folder is emptied.
    private static final int REMOVALS_MAX = 20;

    /// The folders of this process: a look at their locks would release them.
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final FileChannel lock;

    private ScratchFolder(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /// Makes a new folder in `parent`.
    public static ScratchFolder in(Path parent) throws IOException {
        Path path = Files.createTempDirectory(Files.createDirectories(parent).toRealPath(), PREFIX);
        OPEN.add(path);
        Path unlocked = path.resolve(LOCK + ".new");
        FileChannel lock =
                FileChannel.open(unlocked, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        var _ = lock.lock();
        Files.move(unlocked, path.resolve(LOCK));
        return new ScratchFolder(path, lock);
    }

    public Path path() {
        return path;
    }

    /// Removes this user's folders beside it whose processes were killed.
    ///
    /// @param warnings told of what stays
    public void removeAbandoned(Consumer<String> warnings) throws IOException {
        UserPrincipal user = Files.getOwner(path);
        try (DirectoryStream<Path> others =
                Files.newDirectoryStream(path.resolve("..").normalize(), PREFIX + "*")) {
            for (Path other : others) {
                try {
                    if (!OPEN.contains(other)
                            && Files.isDirectory(other, NOFOLLOW_LINKS)
                            && Files.getOwner(other, NOFOLLOW_LINKS).equals(user)) {
                        removeIfUnlocked(other);
                    }
                } catch (NoSuchFileException _) {
                    // It is just being made, or removed.
                } catch (IOException | OverlappingFileLockException e) {
                    warnings.accept(
                            "cannot remove what an earlier rehearsal left: folder="
                                    + other
                                    + ", error="
                                    + e);
                }
            }
        }
    }

    private static void removeIfUnlocked(Path folder) throws IOException {
        try (FileChannel file =
                FileChannel.open(folder.resolve(LOCK), StandardOpenOption.WRITE, NOFOLLOW_LINKS)) {
            if (file.tryLock() != null) {
                remove(folder);
            }
        }
    }

    /// The lock goes last, so that the next rehearsal finishes a removal that was cut short.
    private static void remove(Path folder) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try (Stream<Path> tree = Files.walk(folder)) {
                List<Path> last = List.of(folder.resolve(LOCK), folder);
                for (Path file : tree.filter(each -> !last.contains(each)).toList().reversed()) {
                    Files.deleteIfExists(file);
                }
                Files.deleteIfExists(last.getFirst());
                Files.delete(folder);
                return;
            } catch (DirectoryNotEmptyException | UncheckedIOException e) {
                if (attempt == REMOVALS_MAX) {
                    throw new IOException("files keep appearing: folder=" + folder, e);
                }
            }
        }
    }

    /// Removes the folder. Idempotent.
    @Override
    public synchronized void close() throws IOException {
        if (lock.isOpen()) {
            try (lock) {
                remove(path);
            } finally {
                OPEN.remove(path);
            }
        }
    }
}
