// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.manifest.encryption.MasterKey;
import io.varve.objectstore.ObjectStoreException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// The keys that an operator keeps outside the cluster, and gives to the brokers of a restore. They
/// wrap the keys of links. Thread-safe; blocks for a file, KMS, and a slow hash.
public final class KeptKeys {
    static final String BUCKET_KEY = "object-store.encryption-key-file";
    static final String TOKEN_KEY = "delegation.token.secret.key";

    /// The token key may be a password that somebody chose.
    private static final int ROUNDS = 210_000;

    private final Optional<Path> bucketKeyFile;
    private final String tokenKey;
    private final String clusterId;
    private final Map<String, byte[]> derived = new ConcurrentHashMap<>();

    /// @param tokenKey empty when there is none
    public KeptKeys(Optional<Path> bucketKeyFile, String tokenKey, String clusterId) {
        this.bucketKeyFile = bucketKeyFile;
        this.tokenKey = tokenKey;
        this.clusterId = clusterId;
    }

    /// By the name of their setting.
    ///
    /// @throws ObjectStoreException the bucket's key cannot be read now
    Map<String, byte[]> all() throws ObjectStoreException {
        if (!tokenKey.isEmpty()) {
            derived.computeIfAbsent(TOKEN_KEY, _ -> fromTokenKey());
        }
        if (bucketKeyFile.isPresent() && !derived.containsKey(BUCKET_KEY)) {
            derived.put(
                    BUCKET_KEY, MasterKey.read(bucketKeyFile.get()).derive("varve link key wrap"));
        }
        return Map.copyOf(derived);
    }

    private byte[] fromTokenKey() {
        try {
            byte[] salt = ("varve link key wrap " + clusterId).getBytes(UTF_8);
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(new PBEKeySpec(tokenKey.toCharArray(), salt, ROUNDS, 256))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has PBKDF2", e);
        }
    }
}
