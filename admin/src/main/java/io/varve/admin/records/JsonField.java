// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.ByteBufferInputStream;
import org.jspecify.annotations.Nullable;

/// A condition on one field of a JSON value, tested without building a tree. Immutable.
///
/// ```
/// customer.id              the field is there
/// items[0].sku = A-17      also != < <= > >=, and ~ for "contains"
/// items[*]["a.b"] = "7"    any element; a name with odd characters; only the string, not the number
/// ```
final class JsonField {
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .build();

    private static final Pattern STEP =
            Pattern.compile(
                    "\\G(?:(?:^|\\.)([^.\\[\\]\"\\s=!<>~]++)|\\.?\\[(?:(\\d{1,9})|\\*|\"([^\"]*+)\")])");
    private static final Pattern CONDITION =
            Pattern.compile("\\s*+(?:(==|!=|<=|>=|[=<>~])\\s*+(.+))?", Pattern.DOTALL);

    /// A name, an index, or with neither any element.
    private record Step(@Nullable String name, @Nullable Integer index) {}

    private final List<Step> path;
    private final String operator;
    private final String text;
    private final boolean quoted;
    private final @Nullable BigDecimal number;
    private final @Nullable Needle needle;

    private JsonField(List<Step> path, String operator, String value) {
        this.path = path;
        this.operator = operator;
        quoted = value.matches("(?s)\".*\"|'.*'");
        text = quoted ? value.substring(1, value.length() - 1) : value;
        number = quoted ? null : number(text);
        needle = text.isEmpty() ? null : new Needle(text);
    }

    static JsonField parse(String search) throws CommandFailure {
        String text = search.replaceFirst("^\\$(?=[.\\[])", "");
        List<Step> path = new ArrayList<>();
        int end = 0;
        for (Matcher step = STEP.matcher(text); step.find(); end = step.end()) {
            path.add(
                    new Step(
                            step.group(1) == null ? step.group(3) : step.group(1),
                            step.group(2) == null ? null : Integer.valueOf(step.group(2))));
        }
        Matcher condition = CONDITION.matcher(text.substring(end));
        if (path.isEmpty()
                || !condition.matches()
                || (condition.group(2) != null && condition.group(2).matches("(?s)[=<>~].*"))) {
            throw new CommandFailure(
                    new Failure(
                            "not a search for a JSON field: " + search,
                            "write it like customer.id = 42 or items[*].name ~ lamp, with one of = != < <= > >= ~"));
        }
        return new JsonField(
                path,
                Objects.requireNonNullElse(condition.group(1), ""),
                Objects.requireNonNullElse(condition.group(2), ""));
    }

    private static @Nullable BigDecimal number(String text) {
        try {
            return text.length() > Search.CHARS_MAX ? null : new BigDecimal(text);
        } catch (NumberFormatException _) {
            return null;
        }
    }

    /// False for a value that is no JSON.
    ///
    /// @throws StreamConstraintsException it is JSON beyond the parser's limits
    boolean isIn(ByteBuffer value) throws StreamConstraintsException {
        try (JsonParser parser = JSON.createParser(new ByteBufferInputStream(value.duplicate()))) {
            return parser.nextToken() != null && matches(parser, 0);
        } catch (StreamConstraintsException e) {
            throw e;
        } catch (IOException _) {
            return false;
        }
    }

    /// Passes the value at which the parser stands, unless it matches.
    private boolean matches(JsonParser parser, int depth) throws IOException {
        JsonToken token = parser.currentToken();
        if (depth == path.size()) {
            boolean holds =
                    operator.isEmpty()
                            || (token.isStructStart()
                                    ? operator.equals("!=")
                                    : holds(token, parser.getText()));
            parser.skipChildren();
            return holds;
        } else if (!token.isStructStart()) {
            return false;
        }
        Step step = path.get(depth);
        for (int index = 0; !parser.nextToken().isStructEnd(); index++) {
            boolean wanted;
            if (token == JsonToken.START_OBJECT) {
                wanted = parser.currentName().equals(step.name());
                parser.nextToken();
            } else {
                wanted = step.name() == null && (step.index() == null || step.index() == index);
            }
            if (wanted && matches(parser, depth + 1)) {
                return true;
            }
            parser.skipChildren();
        }
        return false;
    }

    /// Numbers compare exactly, also those in strings, as long ids often are. Other strings compare
    /// by their characters.
    private boolean holds(JsonToken token, String found) {
        if (operator.equals("~")) {
            return needle == null || needle.isIn(ByteBuffer.wrap(found.getBytes(UTF_8)));
        }
        boolean string = token == JsonToken.VALUE_STRING;
        BigDecimal foundNumber = number == null ? null : number(found);
        int order;
        if (number != null && foundNumber != null) {
            order = foundNumber.compareTo(number);
        } else if (number == null && (string || (!quoted && found.equals(text)))) {
            order = found.compareTo(text);
        } else {
            return operator.equals("!=");
        }
        return switch (operator) {
            case "!=" -> order != 0;
            case "<" -> order < 0;
            case "<=" -> order <= 0;
            case ">" -> order > 0;
            case ">=" -> order >= 0;
            default -> order == 0;
        };
    }
}
