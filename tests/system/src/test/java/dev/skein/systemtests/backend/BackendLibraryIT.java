package dev.skein.systemtests.backend;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backend.BackendCluster.ROOT;
import static dev.skein.systemtests.backend.BackendCluster.SIGNER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.skein.backend.HookRequest;
import dev.skein.backend.HookResponse;
import dev.skein.backend.InvalidSignatureException;
import dev.skein.backend.RequestVerifier;
import dev.skein.backend.Token;
import dev.skein.backend.TokenSigner;
import dev.skein.backend.WebhookBatch;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Credential;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A Java backend that signs tokens, decides in a hook, receives webhooks and collects spans, all on loopback. */
@Timeout(120)
class BackendLibraryIT {

    private static final String SECRET = "whsec_" + "A".repeat(32);
    private static final RequestVerifier VERIFIER = RequestVerifier.of(SECRET);

    private record Received(String path, Headers headers, ByteString bytes) {
        byte[] body() {
            return bytes.toByteArray();
        }

        /** OTLP is Protobuf, in which strings stand as they are. */
        boolean has(String text) {
            return bytes.toString(StandardCharsets.ISO_8859_1).contains(text);
        }
    }

    private static final List<Received> received = new CopyOnWriteArrayList<>();
    private static HttpServer backend;
    private static BackendCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", BackendLibraryIT::handle);
        backend.start();
        String url = "http://127.0.0.1:" + backend.getAddress().getPort();
        cluster = new BackendCluster(
                directory,
                "hooks: [{event: publish, endpoint: '%s/hook', timeout: 30s, secret: %s}]".formatted(url, SECRET),
                "webhooks: {allow: ['%1$s']}\n  tracing: {endpoint: '%1$s/v1/traces'}".formatted(url));
        cluster.ok(
                ROOT,
                "admin/create_group",
                "{'spec':{'name':'push','channels':'default:*','webhook':{'url':'%s/webhook','secret':'%s'}}}"
                        .formatted(url, SECRET));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        backend.stop(0);
    }

    private static void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Received request = new Received(
                    exchange.getRequestURI().getPath(),
                    exchange.getRequestHeaders(),
                    ByteString.readFrom(exchange.getRequestBody()));
            received.add(request);
            byte[] response = (request.path().equals("/hook")
                            ? decide(VERIFIER.hook(request.headers()::getFirst, request.body()))
                                    .toJson()
                            : "")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, response.length == 0 ? -1 : response.length);
            exchange.getResponseBody().write(response);
        } catch (InvalidSignatureException invalid) {
            throw new IOException(invalid);
        }
    }

    private static HookResponse decide(HookRequest event) {
        String text = event.data().path("text").asString();
        return text.equals("spam")
                ? HookResponse.refuse(403, "no spam, " + event.user())
                : HookResponse.approve().withData(Map.of("text", text.replace("darn", "****")));
    }

    @Test
    void aSignedTokenPassesASignedHookAndReachesASignedWebhook() throws Exception {
        String token = SIGNER.sign(
                Token.forUser("ann").withInfo(Map.of("name", "Änn")).allow("default:*", Token.Right.PUBLISH));

        assertTrue(reply(token, "'publish':{'channel':'moderated','data':{'text':'spam'}}")
                .contains("no spam, ann"));
        assertTrue(reply(token, "'publish':{'channel':'moderated','data':{'text':'darn é'}}")
                .contains("\"publish\""));

        Received request = await("/webhook", "default:moderated");
        var message = (WebhookBatch.Message) VERIFIER.webhook(request.headers()::getFirst, request.body())
                .messages()
                .getFirst();
        assertEquals("{\"text\":\"**** é\"}", message.text());
        assertEquals(
                "ann {\"name\":\"Änn\"}",
                message.author().user() + " " + message.author().info());
        assertEquals(List.of(), message.mentions());
        byte[] altered = new String(request.body(), StandardCharsets.UTF_8)
                .replace("ann", "eve")
                .getBytes(StandardCharsets.UTF_8);
        assertThrows(InvalidSignatureException.class, () -> VERIFIER.webhook(request.headers()::getFirst, altered));
        assertThrows(InvalidSignatureException.class, () -> VERIFIER.webhook(_ -> null, request.body()));
    }

    @Test
    void aSubscriptionTokenOpensAPrivateChannel() {
        String token = BackendCluster.token("ann", "default");
        String subscribe = "'subscribe':{'channel':'$club','token':'%s'}";

        assertTrue(reply(token, subscribe.formatted(SIGNER.sign(Token.forSubscription("ann", "$club"))))
                .contains("\"subscribe\""));
        assertFalse(reply(token, subscribe.formatted(SIGNER.sign(Token.forSubscription("bob", "$club"))))
                .contains("\"subscribe\""));
    }

    @Test
    void aShortSecretIsRefusedWithoutBeingShown() {
        assertEquals(
                "secret: 5 bytes (expected: 32 or more)",
                assertThrows(IllegalArgumentException.class, () -> TokenSigner.of("short"))
                        .getMessage());
    }

    @Test
    void aBackendsTraceReachesTheWebhookAndTheCollector() {
        String traceId = "41424344454647484142434445464748";
        String parent = "00-" + traceId + "-0102030405060708-01";

        cluster.ok(ROOT, "publish", "{'channel':'unsampled','data':1}");
        await("/webhook", "default:unsampled");
        cluster.ok(ROOT, "publish", "{'channel':'traced','data':1}", "traceparent", parent);

        assertEquals(parent, await("/webhook", "default:traced").headers().getFirst("traceparent"));
        Received spans = await("/v1/traces", "default:traced");
        // The bytes of the trace id.
        assertTrue(spans.has("ABCDEFGHABCDEFGH") && spans.has("messaging.destination.name") && spans.has("answered"));
        assertFalse(received.stream().anyMatch(each -> each.path().equals("/v1/traces") && each.has("unsampled")));
    }

    @Test
    void aUsersTraceReachesTheHookAndAWorker() throws Exception {
        String parent = "00-" + "7".repeat(32) + "-0102030405060708-00";
        SkeinClient root = cluster.client(Credential.apiKey(ROOT));
        root.groups()
                .create(GroupSpec.of("workers", "default:followed"), GroupStart.earliest())
                .join();

        cluster.client(Credential.token(BackendCluster.token("ann", "default")))
                .publish("followed", OutgoingMessage.of("{\"text\":\"hi\"}").withHeader("traceparent", parent))
                .join();

        Received asked = await("/hook", "followed");
        assertEquals(parent, asked.headers().getFirst("traceparent"));
        assertEquals(
                parent, VERIFIER.hook(asked.headers()::getFirst, asked.body()).traceparent());
        CompletableFuture<String> consumed = new CompletableFuture<>();
        try (var _ = root.consume(
                "workers",
                ConsumeOptions.concurrency(1),
                delivery -> consumed.complete(delivery.message().headers().stream()
                        .filter(header -> header.key().equals("traceparent"))
                        .map(header -> header.value().utf8())
                        .collect(Collectors.joining(","))))) {
            assertEquals(parent, consumed.join());
        }
    }

    private static String reply(String token, String command) {
        try (Stream<String> replies = cluster.session(token, "{'id':2," + command + "}")) {
            return replies.filter(line -> line.contains("\"id\":2") || line.contains("disconnect"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static Received await(String path, String text) {
        Supplier<Optional<Received>> found = () -> received.stream()
                .filter(each -> each.path().equals(path) && each.has(text))
                .findFirst();
        eventually(() -> assertTrue(found.get().isPresent(), path + " with " + text));
        return found.get().orElseThrow();
    }
}
