// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps other users of the machine out of `log.dirs` and the cache, which hold records, the audit
/// log and the users' credentials. Stateless.
public final class PrivateFolders {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFolders.class);
    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rwx------");

    /// Folders of `log.dirs` with data of users. `raft` is one too, but is made only when Raft
    /// begins: [DataDirectory#served].
    private static final List<String> WITH_DATA =
            List.of("shards", "audit", "documents", "archiving", "copying", "cache");

    private static final Pattern OTHER_OWN =
            Pattern.compile(
                    "raft(\\.large-tables)?|tmp|link-keys|bucket|ballast|\\.lock|lost\\+found|(varve|bucket|altered-tls)\\.properties(\\.new)?");

    private PrivateFolders() {}

    /// Makes what is missing, for this user only. A folder that exists and is open to everybody is
    /// closed if it holds only the broker's files. Otherwise, or if it is another user's, the
    /// broker's folders inside it are closed. Rights of a folder that is closed to others stay as
    /// they are. Never fails: whoever uses a folder reports what is wrong with it.
    public static void prepare(Path dataDir, Path cacheDir) {
        if (!close(
                dataDir, name -> WITH_DATA.contains(name) || OTHER_OWN.matcher(name).matches())) {
            WITH_DATA.forEach(name -> closeOrWarn(dataDir.resolve(name), _ -> true));
            if (Files.exists(dataDir.resolve("raft"))) {
                closeOrWarn(dataDir.resolve("raft"), _ -> true);
            }
        } else if (cacheDir.startsWith(dataDir)) {
            return;
        }
        closeOrWarn(cacheDir, name -> name.endsWith(".block") || name.equals("lost+found"));
    }

    /// Makes a folder for this user only, unless it exists. Its parents get the usual rights.
    static void create(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(folder)) {
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PRIVATE));
        }
    }

    private static void closeOrWarn(Path folder, Predicate<String> isOwn) {
        if (!close(folder, isOwn) && Files.isDirectory(folder)) {
            LOG.warn(
                    "every user of this machine can read data of the broker: directory={}; give the broker a directory of its own, or run chmod o-rwx on it",
                    folder);
        }
    }

    /// @return whether other users are kept out now
    private static boolean close(Path folder, Predicate<String> isOwn) {
        try {
            create(folder);
            if (!isOpen(folder)) {
                return true;
            }
            if (isShared(folder, isOwn)) {
                return false;
            }
            Files.setPosixFilePermissions(folder, PRIVATE);
            LOG.info("directory is now closed to other users: directory={}", folder);
            return !isOpen(folder);
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    private static boolean isOpen(Path folder) throws IOException {
        return Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_EXECUTE);
    }

    /// The sticky bit marks a folder for everybody, such as `/tmp`, also while it is empty.
    private static boolean isShared(Path folder, Predicate<String> isOwn) throws IOException {
        int sticky = 1 << 9;
        try (Stream<Path> entries = Files.list(folder)) {
            return ((Integer) Files.getAttribute(folder, "unix:mode") & sticky) != 0
                    || !entries.allMatch(entry -> isOwn.test(entry.getFileName().toString()));
        }
    }
}
