// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.broker.log.DurableFile;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.whole.JsonDocument;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the keys that open the secrets of links
/// (docs/decisions/0070-a-links-key-stays-with-the-brokers.md). Each key is a file in every
/// broker's data directory. A broker that lacks one unwraps it with a key of the operator, or asks
/// the other brokers. Thread-safe; only [#clientSettings] and the handlers do not block.
public final class LinkKeys implements LinkSecrets {
    private static final Logger LOG = LoggerFactory.getLogger(LinkKeys.class);

    private static final Duration ASK_LIMIT = Duration.ofSeconds(3);
    private static final Pattern SECRET =
            Pattern.compile("sasl\\.jaas\\.config|ssl\\.keystore\\.key|.*password|.*secret");

    /// A key is there before the row that names it.
    private static final Duration UNUSED_AGE = Duration.ofMinutes(10);

    private final Path folder;
    private final KeptKeys kept;
    private final PeerCall<byte[], byte[]> get;
    private final PeerCall<byte[], byte[]> put;
    private final InstantSource clock;
    private final Map<String, byte[]> keys = new ConcurrentHashMap<>();

    public LinkKeys(Path folder, KeptKeys kept, PeerRouter router, InstantSource clock) {
        this.folder = folder;
        this.kept = kept;
        this.clock = clock;
        get =
                router.call(
                        "link-key-get",
                        Codec.BYTES,
                        Codec.BYTES,
                        ASK_LIMIT,
                        id ->
                                CompletableFuture.completedFuture(
                                        keys.getOrDefault(new String(id, UTF_8), new byte[0])));
        put =
                router.call(
                        "link-key-put",
                        Codec.BYTES,
                        Codec.BYTES,
                        ASK_LIMIT,
                        router.blocking(this::take));
    }

    @Override
    public Optional<Map<String, String>> clientSettings(LinkRow link) {
        LinkRow.Source source = link.source();
        if (source.secrets().isEmpty()) {
            return Optional.of(source.settings());
        }
        LinkRow.Sealed sealed = source.secrets().get();
        return Optional.ofNullable(keys.get(sealed.keyId()))
                .flatMap(key -> LinkCipher.open(key, sealed.text()))
                .map(plain -> {
                    Map<String, String> all = new HashMap<>(source.settings());
                    all.putAll(
                            JsonDocument.parse(new String(plain, UTF_8), "secrets")
                                    .texts("secrets"));
                    return all;
                });
    }

    /// Encrypts the secrets among the settings with a new key, and gives it to the live brokers.
    LinkRow.Source seal(String bootstrap, String clusterId, Map<String, String> settings)
            throws IOException {
        Map<String, String> open = new TreeMap<>(settings);
        // A PEM file with a certificate and its key may be given as either.
        open.entrySet()
                .removeIf(each ->
                        SECRET.matcher(each.getKey()).matches()
                                || each.getValue().contains("PRIVATE KEY"));
        if (open.size() == settings.size()) {
            return new LinkRow.Source(bootstrap, clusterId, open, Optional.empty());
        }
        ObjectNode document = JsonDocument.node();
        ObjectNode secrets = document.putObject("secrets");
        settings.forEach((name, value) -> {
            if (!open.containsKey(name)) {
                secrets.put(name, value);
            }
        });
        byte[] key = LinkCipher.newKey();
        var sealed =
                new LinkRow.Sealed(
                        LinkCipher.idOf(key),
                        LinkCipher.seal(key, JsonDocument.compact(document).getBytes(UTF_8)),
                        Map.of());
        LinkRow.Sealed wrapped = wrapped(sealed, key);
        store(key);
        // A broker that misses it asks later.
        var _ = askOthers(put, key);
        return new LinkRow.Source(bootstrap, clusterId, open, Optional.of(wrapped));
    }

    /// The secrets with their key wrapped by each key that this broker has from the operator. Empty
    /// when that is so already.
    Optional<LinkRow.Sealed> rewrapped(LinkRow.Sealed sealed) throws ObjectStoreException {
        byte[] key = keys.get(sealed.keyId());
        return key == null
                ? Optional.empty()
                : Optional.of(wrapped(sealed, key)).filter(next -> !next.equals(sealed));
    }

    private LinkRow.Sealed wrapped(LinkRow.Sealed sealed, byte[] key) throws ObjectStoreException {
        Map<String, String> wrapped = new HashMap<>();
        kept.all()
                .forEach((name, wrapping) -> {
                    String before = sealed.wrappedKeys().getOrDefault(name, "");
                    wrapped.put(
                            name,
                            LinkCipher.open(wrapping, before).isPresent()
                                    ? before
                                    : LinkCipher.seal(wrapping, key));
                });
        return new LinkRow.Sealed(sealed.keyId(), sealed.text(), wrapped);
    }

    /// Looks for the keys that these links need, and deletes those that none needs.
    ///
    /// @param links all, by metadata that is caught up
    public void tend(List<LinkRow> links) throws IOException {
        List<LinkRow.Sealed> needed =
                links.stream().flatMap(link -> link.source().secrets().stream()).toList();
        for (LinkRow.Sealed sealed : needed) {
            if (!keys.containsKey(sealed.keyId())) {
                find(sealed);
            }
        }
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                String id = file.getFileName().toString();
                if (id.indexOf('.') < 0
                        && needed.stream().noneMatch(sealed -> sealed.keyId().equals(id))
                        && Files.getLastModifiedTime(file)
                                .toInstant()
                                .isBefore(clock.instant().minus(UNUSED_AGE))) {
                    Files.delete(file);
                    keys.remove(id);
                }
            }
        }
    }

    private void find(LinkRow.Sealed sealed) throws IOException {
        Predicate<byte[]> fits =
                key ->
                        key.length == LinkCipher.KEY_BYTES
                                && LinkCipher.idOf(key).equals(sealed.keyId());
        Path file = folder.resolve(sealed.keyId());
        Optional<byte[]> key =
                Files.exists(file)
                        ? Optional.of(Files.readAllBytes(file)).filter(fits)
                        : Optional.empty();
        if (key.isPresent()) {
            keys.put(sealed.keyId(), key.get());
            return;
        }
        key = askOthers(get, sealed.keyId().getBytes(UTF_8)).stream().filter(fits).findFirst();
        if (key.isEmpty()) {
            key =
                    kept.all().entrySet().stream()
                            .flatMap(each ->
                                    LinkCipher.open(
                                            each.getValue(),
                                            sealed.wrappedKeys().getOrDefault(each.getKey(), ""))
                                            .stream())
                            .filter(fits)
                            .findFirst();
        }
        if (key.isPresent()) {
            store(key.get());
        }
    }

    /// A broker that does not answer gives no bytes.
    private static List<byte[]> askOthers(PeerCall<byte[], byte[]> call, byte[] question) {
        return call.toOtherBrokers(question).values().stream()
                .map(answer ->
                        answer.exceptionally(
                                        failure -> {
                                            LOG.debug(
                                                    "a broker does not answer about the key of a link",
                                                    failure);
                                            return new byte[0];
                                        })
                                .join())
                .toList();
    }

    private byte[] take(byte[] key) {
        try {
            store(key);
            return new byte[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void store(byte[] key) throws IOException {
        String id = LinkCipher.idOf(key);
        Files.createDirectories(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        DurableFile.replace(folder.resolve(id), Files.createTempFile(folder, id, ".new"), key);
        keys.put(id, key);
    }
}
