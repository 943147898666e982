// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import io.varve.objectstore.BucketSettings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;

/// Takes secrets out of text that leaves a broker. Varve logs none; a library or an error message
/// might. Immutable.
public final class Secrets {
    /// Knows no value, and hides only what looks like a secret.
    public static final Secrets UNKNOWN = new Secrets(List.of());

    private static final String HIDDEN = "[hidden]";

    /// A shorter value would be found in ordinary words.
    private static final int CHARS_MIN = 4;

    private static final Pattern SECRET_NAME =
            Pattern.compile("password|secret|token$|credential|jaas|key$");

    /// The parts of a value that may be quoted alone: passwords of a JAAS line, lines of a PEM
    /// file.
    private static final Pattern PART =
            Pattern.compile(
                    "(?:password|user_[^=\\s]+|[sS]ecret)\\s*=\\s*(?:\"([^\"]+)\"|'([^']+)'|([^\\s;]+))|([A-Za-z0-9+/=%]{24,})");

    /// The first group is kept. What is replaced has no quote and no backslash, so JSON stays
    /// valid.
    private static final List<Pattern> SHAPES =
            List.of(
                    Pattern.compile("(://)[^/@\\s\"\\\\]+(?=@)"),
                    Pattern.compile(
                            "(?i)((?:password|secret|token|signature|credential|\\bsig)=(?:\\\\*\")?)[^\\s\"\\\\&,;]+"),
                    Pattern.compile("(?i)(authorization[:=] ?(?:basic|bearer) )[\\w+/=.~-]+"));

    private final List<String> values;

    private Secrets(List<String> values) {
        this.values = values;
    }

    public static Secrets of(BrokerConfig config) {
        ConfigValues all = config.values();
        Map<String, String> given = new HashMap<>();
        all.all()
                .forEach((name, value) ->
                        given.put(
                                name,
                                value.value() instanceof Password password
                                        ? password.value()
                                        : value.shown()));
        all.ofListeners().forEach((name, setting) -> given.put(name, setting.text()));
        all.bucketSettings().forEach((name, text) -> given.put(BucketSettings.PREFIX + name, text));
        given.remove(BrokerKeys.ARCHIVE_BUCKET);
        given.remove(BrokerKeys.COPY_BUCKET);
        given.entrySet()
                .removeIf(each -> !ArchivedSettings.isSecret(each.getKey(), each.getValue()));
        all.unused()
                .forEach((name, setting) -> {
                    if (SECRET_NAME.matcher(name).find()) {
                        given.put(name, setting.text());
                    }
                });
        return new Secrets(
                given.values().stream()
                        .flatMap(Secrets::withParts)
                        .filter(value -> value.length() >= CHARS_MIN)
                        .distinct()
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .toList());
    }

    private static Stream<String> withParts(String value) {
        return Stream.concat(
                Stream.of(value),
                PART.matcher(value)
                        .results()
                        .flatMap(found ->
                                IntStream.rangeClosed(1, found.groupCount()).mapToObj(found::group))
                        .filter(Objects::nonNull));
    }

    public String hide(String text) {
        String shown = text;
        for (String value : values) {
            shown = shown.replace(value, HIDDEN);
        }
        for (Pattern shape : SHAPES) {
            shown = shape.matcher(shown).replaceAll("$1" + HIDDEN);
        }
        return shown;
    }
}
