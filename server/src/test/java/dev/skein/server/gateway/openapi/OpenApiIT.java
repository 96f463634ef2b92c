package dev.skein.server.gateway.openapi;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.server.gateway.openapi.OpenApiDocument.CONTENT;
import static dev.skein.server.gateway.openapi.OpenApiDocument.JSON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.server.testing.TestNodes;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates a node's responses against the OpenAPI description. A field that is not described is an error. */
class OpenApiIT {

    private static final String KEY = "root.0123456789abcdef0123456789abcdef";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static ObjectNode document;
    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        document = OpenApiDocument.read(OpenApiDocument.COMMITTED);
        OpenApiDocument.forEachObjectSchema(document, schema -> schema.put("additionalProperties", false));
        String namespaces = "[{name: chat, shards: 1, changes: true, presence: {enabled: true}},"
                + " {name: teams, shards: 1, changes: true, rooms: {participants: true}}]";
        cluster = new TestNodes(directory, namespaces, "us")
                .withNodeOptions("  edge: {listen: '127.0.0.1:0'}\n  webhooks: {allow: ['https://push.example.com']}\n")
                .withRootKey(KEY)
                .start();
        eventually(() -> publish("{'channel':'chat:ready','data':1}"));
        eventually(() -> publish(
                "{'channel':'teams:design','user':'alice','change':{'kind':'room','room':{'action':'create'}}}"));
        publish("{'channel':'teams:design','user':'alice','data':1}");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void everyOperationIsServedAndEveryExampleWorks() throws Exception {
        for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
            for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
                JsonNode body = operation.getValue().at("/requestBody" + CONTENT);
                if (body.has("example")) {
                    assertValid(body.get("schema"), body.get("example"));
                    assertRequired(path.getKey(), body.get("example"), body.get("schema"), body.get("example"));
                    JsonNode reply = call(
                            operation.getKey(),
                            path.getKey(),
                            body.get("example").toString());
                    assertEquals(
                            path.getKey().equals("/api/rpc"), reply.findValue("error") != null, path.getKey() + reply);
                } else {
                    assertServed(operation.getKey(), path.getKey());
                }
            }
        }
    }

    @Test
    void messagesAndChangesAreReadAsDescribed() throws Exception {
        String poll = "/poll?channel=chat:room";
        String position = call("get", poll, "").get("position").asString();
        for (String fields : new String[] {
            "'data':1",
            "'b64data':'/w=='",
            "'data':2,'change':{'kind':'edit','target':1}",
            "'change':{'kind':'react','target':1,'reaction':'+'}"
        }) {
            publish("{'channel':'chat:room','user':'alice'," + fields + "}");
            JsonNode polled = call("get", poll + "&after=" + position, "");
            assertTrue(polled.has("messages"), polled::toString);
            position = polled.get("position").asString();
        }
        assertTrue(
                call("post", "/api/folded_history", "{'channel':'chat:room'}").has("result"));
    }

    /** Leaves out each required field of a part of the example in turn. */
    private static void assertRequired(String path, JsonNode example, JsonNode described, JsonNode part)
            throws Exception {
        JsonNode schema = described.has("$ref")
                ? document.at(described.get("$ref").asString().substring(1))
                : described;
        for (JsonNode field : schema.path("required")) {
            JsonNode value = part.asObject().remove(field.asString());
            HttpResponse<String> response =
                    HTTP.send(request("post", path, example.toString()), HttpResponse.BodyHandlers.ofString());
            part.asObject().set(field.asString(), value);
            assertTrue(
                    response.statusCode() != 200 || response.body().contains("\"error\""), path + " without " + field);
        }
        for (String name : List.copyOf(part.propertyNames())) {
            assertRequired(path, example, schema.path("properties").path(name), part.get(name));
        }
    }

    private static void publish(String body) throws Exception {
        JsonNode reply = call("post", "/api/publish", body);
        assertTrue(reply.has("result"), reply::toString);
    }

    private static JsonNode call(String method, String target, String body) throws Exception {
        HttpResponse<String> response = HTTP.send(request(method, target, body), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), target + ": " + response.body());
        JsonNode reply = JSON.readTree(response.body());
        JsonNode operation = document.get("paths").get(response.uri().getPath()).get(method);
        assertValid(operation.requiredAt("/responses/200" + CONTENT + "/schema"), reply);
        return reply;
    }

    /** The request is incomplete, so only the route and its method are checked. */
    private static void assertServed(String method, String path) throws Exception {
        HttpResponse<InputStream> response = HTTP.send(
                request(method, path, method.equals("post") ? "[]" : ""), HttpResponse.BodyHandlers.ofInputStream());
        response.body().close();
        assertFalse(Set.of(404, 405).contains(response.statusCode()), response::toString);
    }

    private static HttpRequest request(String method, String target, String body) {
        String gateway = cluster.servers().get(0).edgeAddress().orElseThrow();
        return HttpRequest.newBuilder(URI.create("http://" + gateway + target))
                .header("Authorization", "apikey " + KEY)
                .method(method.toUpperCase(Locale.ROOT), HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private static void assertValid(JsonNode schema, JsonNode value) {
        ObjectNode root = schema.asObject().deepCopy();
        root.set("components", document.get("components"));
        SchemaRegistry validators = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
        assertEquals(
                List.of(),
                validators.getSchema(root.toString()).validate(value.toString(), InputFormat.JSON),
                value::toString);
    }
}
