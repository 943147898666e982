// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.TextFile;
import io.varve.objectstore.encrypted.DataKey;
import io.varve.objectstore.s3.AwsKms;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/// The key that people keep, in a file: 32 random bytes in Base64, or wrapped by AWS KMS. It wraps
/// data keys, and one of them is derived from it, so that it alone opens what was encrypted with
/// that one. Immutable; never shows its secret.
public final class MasterKey {
    /// More is no key.
    private static final int FILE_BYTES_MAX = 16_384;

    private static final byte[] WRAPPING = "varve key wrap".getBytes(US_ASCII);
    private static final byte[] DATA = "varve data key".getBytes(US_ASCII);

    private final Path file;
    private final byte[] secret;

    private final boolean wrapped;

    private MasterKey(Path file, byte[] secret, boolean wrapped) {
        this.file = file;
        this.secret = secret;
        this.wrapped = wrapped;
    }

    /// Asks KMS when it has wrapped the key.
    ///
    /// @throws ObjectStoreException.Denied the file cannot be read, or has no key, or KMS refuses
    public static MasterKey read(Path file) throws ObjectStoreException {
        byte[] text;
        try {
            text = asWritten(TextFile.read(file, FILE_BYTES_MAX).text()).getBytes(UTF_8);
        } catch (IOException e) {
            throw new ObjectStoreException.Denied(
                    "cannot read the key of the bucket: file=" + file + ", error=" + e.getMessage(),
                    e);
        }
        if (WrappedSecret.isOne(text)) {
            return new MasterKey(file, unwrapped(text, file), true);
        }
        return new MasterKey(
                file,
                secret(text)
                        .orElseThrow(() ->
                                new ObjectStoreException.Denied(
                                        "not the key of a bucket: file="
                                                + file
                                                + "; it must have 32 bytes in Base64, as `varve bucket encrypt` writes them",
                                        null)),
                false);
    }

    /// The text as Varve wrote it: a mail or an editor may have wrapped or indented a plain key. A
    /// wrapped key is a document whose checksum covers its lines and their indentation.
    private static String asWritten(String text) {
        return text.strip().startsWith("{")
                ? text.strip()
                        .lines()
                        .filter(line -> !line.isBlank())
                        .map(line -> line.stripTrailing() + "\n")
                        .collect(Collectors.joining())
                : text.lines().map(TextFile::stripped).collect(Collectors.joining());
    }

    private static byte[] unwrapped(byte[] text, Path file) throws ObjectStoreException {
        try {
            WrappedSecret found = WrappedSecret.decode(text, file.toString());
            return found.kms().unwrap(found.bytes());
        } catch (CorruptObjectException | VersionTooNewException | IllegalArgumentException e) {
            throw new ObjectStoreException.Denied(String.valueOf(e.getMessage()), e);
        }
    }

    /// Says nothing about what is wrong: it may be another secret.
    private static Optional<byte[]> secret(byte[] text) {
        try {
            byte[] secret = Base64.getDecoder().decode(text);
            return Optional.of(secret).filter(bytes -> bytes.length == DataKey.BYTES);
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    /// Makes a key in a new file that only its owner can read, durably.
    ///
    /// @param random must be hard to guess
    public static MasterKey create(Path file, RandomGenerator random) throws IOException {
        byte[] secret = new byte[DataKey.BYTES];
        random.nextBytes(secret);
        write(file, (Base64.getEncoder().encodeToString(secret) + "\n").getBytes(US_ASCII));
        return new MasterKey(file, secret, false);
    }

    /// Has KMS make a key, and writes it as only KMS can read it.
    public static MasterKey create(Path file, AwsKms kms) throws IOException {
        AwsKms.NewKey made = kms.makeKey();
        write(file, WrappedSecret.of(made.wrappedBy(), made.wrapped()).encode());
        return new MasterKey(file, made.secret(), true);
    }

    private static void write(Path file, byte[] text) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        try (FileChannel out =
                FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")))) {
            ByteBuffer bytes = ByteBuffer.wrap(text);
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
            names.force(true);
        }
    }

    /// Whether the file is useless to who may not use a key of KMS.
    public boolean isWrapped() {
        return wrapped;
    }

    /// Tells keys apart without telling anything about them.
    public long id() {
        return DataKey.idOf(secret);
    }

    public Path file() {
        return file;
    }

    /// The id of the data key that is derived from this key.
    public long dataKeyId() {
        return dataKey().id();
    }

    /// A key for another purpose than the bucket's objects. It tells nothing about this one.
    public byte[] derive(String purpose) {
        return DataKey.derive(secret, purpose.getBytes(US_ASCII));
    }

    /// The data key that needs no wrapping: lost wrappings cannot lose it.
    DataKey dataKey() {
        return new DataKey(DataKey.derive(secret, DATA));
    }

    /// AES key wrap, RFC 3394.
    byte[] wrap(DataKey key) {
        try {
            Cipher cipher = Cipher.getInstance("AESWrap");
            cipher.init(Cipher.WRAP_MODE, wrapping());
            return cipher.wrap(new SecretKeySpec(key.secret(), "AES"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot wrap a key", e);
        }
    }

    /// Empty when it was not wrapped by this key, or was changed.
    Optional<DataKey> unwrap(byte[] wrapped) {
        try {
            Cipher cipher = Cipher.getInstance("AESWrap");
            cipher.init(Cipher.UNWRAP_MODE, wrapping());
            byte[] unwrapped = cipher.unwrap(wrapped, "AES", Cipher.SECRET_KEY).getEncoded();
            return Optional.of(new DataKey(unwrapped));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private SecretKeySpec wrapping() {
        return new SecretKeySpec(DataKey.derive(secret, WRAPPING), "AES");
    }

    @Override
    public String toString() {
        return "MasterKey[file=" + file + ", id=" + DataKey.text(id()) + "]";
    }
}
