// SPDX-License-Identifier: Apache-2.0
package io.varve.console;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.victools.jsonschema.generator.CustomDefinition;
import com.github.victools.jsonschema.generator.FieldScope;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaBuilder;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;
import io.varve.broker.http.Route;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The OpenAPI document, and the table of the docs, as they follow from a broker's routes.
final class OpenApiDocument {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

    private final List<Route> routes;
    private final SchemaBuilder schemas = generator().buildMultipleSchemaDefinitions();

    /// The body of every error.
    record Failure(Reason error) {
        record Reason(String message, String remedy) {}
    }

    OpenApiDocument(List<Route> all) {
        routes =
                all.stream()
                        .filter(route -> route.path().startsWith("/api/"))
                        .sorted(Comparator.comparing(Route::path).thenComparing(Route::method))
                        .toList();
    }

    List<Route> routes() {
        return routes;
    }

    private static SchemaGenerator generator() {
        var config =
                new SchemaGeneratorConfigBuilder(
                                SchemaVersion.DRAFT_2020_12, OptionPreset.PLAIN_JSON)
                        .with(
                                Option.DEFINITIONS_FOR_ALL_OBJECTS,
                                Option.DEFINITION_FOR_MAIN_SCHEMA,
                                Option.MAP_VALUES_AS_ADDITIONAL_PROPERTIES,
                                Option.EXTRA_OPEN_API_FORMAT_VALUES,
                                Option.PLAIN_DEFINITION_KEYS);
        config.forFields()
                .withIgnoreCheck(field ->
                        field.getAnnotationConsideringFieldAndGetter(JsonIgnore.class) != null)
                .withNullableCheck(field -> !field.isFakeContainerItemScope() && mayBeNull(field))
                .withRequiredCheck(field -> !mayBeNull(field));
        config.forTypesInGeneral()
                .withTypeAttributeOverride(
                        (schema, type, _) -> addQuestions(schema, type.getType().getErasedType()))
                .withPropertySorter((_, _) -> 0)
                .withDefinitionNamingStrategy((key, _) -> {
                    Class<?> type = key.getType().getErasedType();
                    return type.getName().startsWith("io.varve.")
                            ? type.getName().replaceFirst(".*\\.", "").replace('$', '.')
                            : "Map";
                })
                .withCustomDefinitionProvider((type, context) -> {
                    if (type.isInstanceOf(JsonNode.class)) {
                        return new CustomDefinition(JSON.createObjectNode(), true);
                    }
                    return type.isInstanceOf(Map.class)
                                    && type.typeParametersFor(Map.class).size() == 2
                            ? new CustomDefinition(
                                    JSON.createObjectNode()
                                            .put("type", "object")
                                            .set(
                                                    "additionalProperties",
                                                    context.createDefinitionReference(
                                                            type.typeParametersFor(Map.class)
                                                                    .get(1))),
                                    true)
                            : null;
                });
        return new SchemaGenerator(config.build());
    }

    /// Jackson also writes what a record's methods `isX` answer.
    private static void addQuestions(ObjectNode schema, Class<?> type) {
        if (type.isRecord()) {
            Arrays.stream(type.getMethods())
                    .filter(method ->
                            method.getName().matches("is[A-Z].*")
                                    && method.getParameterCount() == 0
                                    && !method.isAnnotationPresent(JsonIgnore.class))
                    .map(method ->
                            Character.toLowerCase(method.getName().charAt(2))
                                    + method.getName().substring(3))
                    .sorted()
                    .forEach(name ->
                            schema.withObjectProperty("properties")
                                    .putObject(name)
                                    .put("type", "boolean"));
        }
    }

    private static boolean mayBeNull(FieldScope field) {
        return field.getRawMember().getAnnotatedType().isAnnotationPresent(Nullable.class);
    }

    String json() throws IOException {
        ObjectNode document = JSON.createObjectNode().put("openapi", "3.1.0");
        document.putObject("info")
                .put("title", "Varve")
                .put("version", "1")
                .put("description", "The JSON API of a Varve broker. See docs/api.md.");
        document.putArray("security")
                .add(JSON.readTree("{\"password\": []}"))
                .add(JSON.readTree("{\"certificate\": []}"))
                .addObject();
        ObjectNode paths = document.putObject("paths");
        routes.forEach(route ->
                paths.withObjectProperty(route.path())
                        .set(route.method().toLowerCase(Locale.ROOT), operation(route)));
        ObjectNode components = document.putObject("components");
        components.set(
                "securitySchemes",
                JSON.readTree(
                        """
                        {"password": {"type": "http", "scheme": "basic"}, "certificate": {"type": "mutualTLS"}}\
                        """));
        content(
                components
                        .putObject("responses")
                        .putObject("Failure")
                        .put("description", "What is wrong, and what to do"),
                Failure.class);
        components.set("schemas", schemas.collectDefinitions("components/schemas"));
        return JSON.writer(
                                new DefaultPrettyPrinter()
                                        .withObjectIndenter(new DefaultIndenter(" ", "\n")))
                        .writeValueAsString(document)
                + "\n";
    }

    private ObjectNode operation(Route route) {
        Route.Description description = route.description();
        ObjectNode operation =
                JSON.createObjectNode()
                        .put("summary", description.summary())
                        .put(
                                "operationId",
                                route.method().toLowerCase(Locale.ROOT)
                                        + route.path()
                                                .substring("/api/v1".length())
                                                .replace("{", "by-")
                                                .replace("}", "")
                                                .replaceAll("[/.]", "-"));
        VARIABLE.matcher(route.path())
                .results()
                .forEach(found ->
                        parameter(operation, found.group(1), "path").put("required", true));
        for (String each : description.parameters()) {
            String[] parts = each.split(": ", 2);
            parameter(operation, parts[0], "query").put("description", parts[1]);
        }
        if (description.body() != null) {
            content(operation.putObject("requestBody").put("required", true), description.body());
        }
        ObjectNode responses = operation.putObject("responses");
        content(responses.putObject("200").put("description", "Done"), description.answer());
        responses.putObject("default").put("$ref", "#/components/responses/Failure");
        return operation;
    }

    private static ObjectNode parameter(ObjectNode operation, String name, String place) {
        ObjectNode parameter =
                operation
                        .withArrayProperty("parameters")
                        .addObject()
                        .put("name", name)
                        .put("in", place);
        parameter.putObject("schema").put("type", "string");
        return parameter;
    }

    private void content(ObjectNode parent, Class<?> type) {
        parent.putObject("content")
                .putObject(type == String.class ? "*/*" : "application/json")
                .set("schema", schemas.createSchemaReference(type));
    }

    String table() {
        return "| route | rights | does |\n|---|---|---|\n"
                + routes.stream()
                        .map(route ->
                                "| `"
                                        + route.method()
                                        + " "
                                        + route.path().substring("/api/v1".length())
                                        + "` | "
                                        + switch (route.access()) {
                                            case CLUSTER -> "cluster";
                                            case USER, PAGE -> "user";
                                            case OPEN -> "none";
                                        }
                                        + " | "
                                        + route.description().summary()
                                        + " |\n")
                        .collect(Collectors.joining());
    }
}
