package dev.skein.server.gateway.openapi;

import static dev.skein.server.gateway.openapi.ProtoSchemas.reference;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.skein.server.gateway.api.AdminApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Generates the OpenAPI description from its template, the methods that {@code EdgeApi} registers, and the protos. */
final class OpenApiDocument {

    static final Path COMMITTED = Path.of("../docs/reference/openapi.yaml");
    static final Path TEMPLATE = Path.of("src/test/resources/reference/openapi.yaml");
    static final Path GATEWAY = Path.of("src/main/java/dev/skein/server/gateway");
    static final ObjectMapper JSON = new ObjectMapper();

    /** A JSON pointer from a request body or a response to its schema and example. */
    static final String CONTENT = "/content/application~1json";

    private static final Pattern REGISTRATION =
            Pattern.compile("(?:method|refused)\\(\\s*\"(\\w+)\",\\s*(\\w+)\\.getDefaultInstance");

    private OpenApiDocument() {}

    static ObjectNode read(Path file) throws IOException {
        return JSON.valueToTree(new Yaml().load(Files.readString(file)));
    }

    static void forEachObjectSchema(JsonNode tree, Consumer<ObjectNode> action) {
        tree.forEach(child -> forEachObjectSchema(child, action));
        if (tree.has("properties")) {
            action.accept((ObjectNode) tree);
        }
    }

    static String generate() throws IOException {
        ObjectNode document = read(TEMPLATE);
        document.withObject("/info").put("version", System.getProperty("skein.version"));
        addMethods(document, document.remove("methods"));
        addAdminMethods(document, document.remove("adminExamples"));
        JsonNode required = document.remove("required");
        ObjectNode schemas = document.withObject("/components/schemas");
        addSchemas(schemas, document);
        required.forEachEntry(
                (name, fields) -> schemas.required(name).asObject().set("required", fields));
        DumperOptions layout = new DumperOptions();
        layout.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        return "# This file is generated from the code. Do not edit it; run scripts/reference to rewrite it.\n"
                + new Yaml(layout).dump(JSON.convertValue(document, Map.class));
    }

    private static void addMethods(ObjectNode document, JsonNode methods) throws IOException {
        Map<String, String> requests = REGISTRATION
                .matcher(Files.readString(GATEWAY.resolve("api/EdgeApi.java")))
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
        List<String> names = methods.propertyStream().map(Map.Entry::getKey).toList();
        assertEquals(requests.keySet(), Set.copyOf(names), "the methods in " + TEMPLATE);
        ObjectNode paths = JSON.createObjectNode();
        for (String name : names) {
            paths.putObject("/api/" + name).set("post", operation(name, requests.get(name), methods.get(name)));
            document.withObject("/components/schemas/ApiCommand/properties").set(name, reference(requests.get(name)));
            if (methods.get(name).has("result")) {
                document.withObject("/components/schemas/BatchReply/properties")
                        .set(name, reference(methods.get(name).get("result").asString()));
            }
        }
        document.set("paths", paths.setAll(document.withObject("/paths")));
    }

    /** Those with an example come first, in its order. */
    private static void addAdminMethods(ObjectNode document, JsonNode examples) throws IOException {
        Set<String> names = new LinkedHashSet<>(examples.propertyNames());
        names.addAll(new TreeSet<>(AdminApi.METHODS.keySet()));
        for (String name : names) {
            MethodDescriptor rpc = ProtoSchemas.rpc(AdminApi.METHODS.get(name));
            ObjectNode operation = document.withObject("/paths")
                    .putObject("/api/admin/" + name)
                    .putObject("post")
                    .put("operationId", name)
                    .put(
                            "summary",
                            name.substring(0, 1).toUpperCase(Locale.ROOT)
                                    + name.substring(1).replace('_', ' '))
                    .put("description", ProtoComments.of(rpc.getFile(), " *rpc " + rpc.getName() + "\\("));
            operation.putArray("tags").add("admin");
            ObjectNode body =
                    operation.putObject("requestBody").put("required", true).withObject(CONTENT);
            body.set("schema", reference(ProtoSchemas.ADMIN + rpc.getInputType().getName()));
            if (examples.has(name)) {
                body.set("example", examples.get(name));
            }
            ObjectNode responses = operation.putObject("responses");
            responses
                    .putObject("200")
                    .put("description", "The result.")
                    .withObject(CONTENT)
                    .set(
                            "schema",
                            reference(ProtoSchemas.ADMIN + rpc.getOutputType().getName()));
            Stream.of("4XX", "5XX")
                    .forEach(status -> responses.putObject(status).put("$ref", "#/components/responses/AdminFailed"));
        }
    }

    private static ObjectNode operation(String name, String request, JsonNode method) {
        ObjectNode operation = JSON.createObjectNode().put("operationId", name).set("summary", method.get("summary"));
        operation.putArray("parameters").addObject().put("$ref", "#/components/parameters/ErrorMode");
        ObjectNode body =
                operation.putObject("requestBody").put("required", true).withObject(CONTENT);
        body.set("schema", reference(request));
        body.set("example", method.required("example"));

        ObjectNode reply = ProtoSchemas.type("object");
        if (method.has("result")) {
            reply.withObject("/properties")
                    .set("result", reference(method.get("result").asString()));
        }
        reply.withObject("/properties").set("error", reference("Error"));
        ObjectNode responses = operation.putObject("responses");
        responses
                .putObject("200")
                .put("description", "A result or an error.")
                .withObject(CONTENT)
                .set("schema", reply);
        responses.putObject("4XX").put("$ref", "#/components/responses/Failed");
        responses.putObject("5XX").put("$ref", "#/components/responses/Failed");
        return operation;
    }

    private static void addSchemas(ObjectNode schemas, JsonNode referrer) throws IOException {
        for (String target : referrer.findValuesAsString("$ref")) {
            String name = target.replace(ProtoSchemas.PREFIX, "");
            if (target.startsWith(ProtoSchemas.PREFIX) && !schemas.has(name)) {
                schemas.set(name, ProtoSchemas.of(name));
                addSchemas(schemas, schemas.get(name));
            }
        }
    }
}
