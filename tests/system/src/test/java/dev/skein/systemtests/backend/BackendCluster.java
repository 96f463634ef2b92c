package dev.skein.systemtests.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.backend.Token;
import dev.skein.backend.TokenSigner;
import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.local.process.Ports;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Three nodes in this JVM, each with a gateway, that control access. */
final class BackendCluster implements AutoCloseable {

    static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    static final String TOKEN_SECRET = "a-secret-of-at-least-32-characters";
    static final TokenSigner SIGNER = TokenSigner.of(TOKEN_SECRET);
    static final ObjectMapper JSON = new ObjectMapper();

    final EmbeddedCluster nodes;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<SkeinClient> clients = new ArrayList<>();

    /** @param edge further fields of {@code node.edge}, and {@code node} further lines of {@code node} */
    BackendCluster(Path directory, String edge, String node) throws IOException {
        List<Integer> ports = Ports.free(6);
        String members = IntStream.range(0, 3)
                .mapToObj(i -> "{id: n%d, region: us, zone: z%d, peer: '127.0.0.1:%d', client: '127.0.0.1:%d'}"
                        .formatted(ports.get(i), i, ports.get(i), ports.get(3 + i)))
                .collect(Collectors.joining(", "));
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        nodes = EmbeddedCluster.start(ports.stream()
                .limit(3)
                .map(port -> SkeinConfig.parse(
                        """
                        cluster: {name: test, timing: lan, regions: [us], nodes: [%s], namespaces: [{name: default, shards: 1}]}
                        node:
                          id: n%d
                          transport: plaintext
                          logSegmentBytes: 4MiB
                          dataDirectory: "%s"
                          access: {rootKey: "%s", tokens: {secret: %s, audience: skein}}
                          edge: {listen: "127.0.0.1:0", %s}
                          %s
                        """.formatted(members, port, directory.resolve("n" + port), root, TOKEN_SECRET, edge, node),
                        "test.yaml"))
                .toList());
    }

    static String token(String user, String namespace) {
        return SIGNER.sign(Token.forUser(user)
                .allow(namespace + ":*", Token.Right.SUBSCRIBE, Token.Right.PUBLISH, Token.Right.HISTORY));
    }

    String gateway() {
        return "http://" + nodes.servers().getFirst().edgeAddress().orElseThrow();
    }

    /** It is closed with the cluster. */
    SkeinClient client(Credential credential) {
        clients.add(SkeinClient.builder()
                .endpoints(nodes.endpoints())
                .credential(credential)
                .build());
        return clients.getLast();
    }

    /** @param body JSON with apostrophes for quotes */
    HttpRequest.Builder request(String path, String body) {
        return HttpRequest.newBuilder(URI.create(gateway() + path))
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    }

    /** Calls the server API or the admin API, and returns the body of any response. */
    JsonNode call(String key, String method, String body, String... headers) {
        HttpRequest.Builder request = request("/api/" + method, body).header("X-API-Key", key);
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return JSON.readTree(http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body());
    }

    /** The same, unless it fails. */
    JsonNode ok(String key, String method, String body, String... headers) {
        JsonNode response = call(key, method, body, headers);
        assertFalse(response.has("error") || response.has("reason"), response::toString);
        return response;
    }

    /** Opens a session of a browser, and sends commands. The stream has its replies. */
    Stream<String> session(String token, String commands, String... headers) {
        HttpRequest.Builder request =
                request("/connection/http_stream", "{'id':1,'connect':{'token':'" + token + "'}}\n" + commands);
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                .join();
        assertEquals(List.of("close"), response.headers().allValues("Connection"));
        return response.body();
    }

    @Override
    public void close() {
        clients.forEach(SkeinClient::close);
        http.shutdownNow();
        nodes.close();
    }
}
