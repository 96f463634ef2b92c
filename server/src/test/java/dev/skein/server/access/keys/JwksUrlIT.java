package dev.skein.server.access.keys;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import dev.skein.server.access.TestClock;
import dev.skein.server.access.Tokens;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.jwt.VerificationKey;
import dev.skein.server.access.token.TokenVerifier;
import dev.skein.server.config.ClaimRules;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keys from a JWKS URL, served by a real HTTPS server on loopback. */
@Timeout(60)
class JwksUrlIT {

    private static final Tokens ISSUER = new Tokens();
    private static final Duration REFRESH = Duration.ofMinutes(5);
    private static final Duration RATE_LIMIT = Duration.ofNanos(RemoteKeys.FETCH_INTERVAL_NANOS_MIN);
    private static final String OLD_KEYS = Tokens.jwks(List.of(ISSUER.rsa.toPublicJWK()));
    private static final String NEW_KEYS = Tokens.jwks(List.of(ISSUER.curve.toPublicJWK()));
    private static final String OLD_TOKEN = ISSUER.token("rs", Map.of("sub", "\"ann\""));
    private static final String NEW_TOKEN = ISSUER.token("es", Map.of("sub", "\"ann\""));

    private final TestClock time = new TestClock(1_800_000_000_000L);
    private JwksServer server;
    private TokenVerifier verifier;
    private RemoteKeys keys;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = new JwksServer(directory);
        server.serve(OLD_KEYS);
        verifier = new TokenVerifier(
                List.of(IssuerConfig.of("tokens", source(server.url()), ClaimRules.CENTRIFUGO)),
                List.of(),
                time,
                () -> {});
        keys = (RemoteKeys) verifier.issuers().get(0).keys();
    }

    @AfterEach
    void stop() {
        verifier.close();
        server.close();
    }

    @Test
    void keysAreCachedUntilTheNextRefresh() throws Exception {
        tickAfter(Duration.ZERO);
        server.serve(NEW_KEYS);

        tickAfter(REFRESH.minusSeconds(1));
        verifier.verify(OLD_TOKEN);
        assertEquals(1, server.requests());

        tickAfter(Duration.ofSeconds(1));
        verifier.verify(NEW_TOKEN);
        assertEquals(
                List.of("es"),
                keys.current().keys().stream().map(VerificationKey::id).toList());
    }

    @Test
    void anUnknownKidStartsAFetchThatVerificationDoesNotWaitFor() throws Exception {
        tickAfter(Duration.ZERO);
        CompletableFuture<String> response = new CompletableFuture<>();
        server.handle(exchange -> JwksServer.send(exchange, 200, response.join()));
        time.advance(RATE_LIMIT);

        assertEquals(RefusalCause.KEYS_PENDING, refusal(NEW_TOKEN));
        eventually("the request arrives", () -> server.requests() == 2);
        assertEquals(RefusalCause.KEYS_PENDING, refusal(NEW_TOKEN));
        verifier.verify(OLD_TOKEN);

        response.complete(NEW_KEYS);
        awaitFetch();
        verifier.verify(NEW_TOKEN);
    }

    @Test
    void madeUpIdsAreRateLimitedAndDoNotMakeANewKeyLookInvalid() throws Exception {
        tickAfter(Duration.ZERO);
        for (int i = 0; i < 1_000; i++) {
            refusal(madeUp(i));
        }
        server.serve(NEW_KEYS);
        assertEquals(RefusalCause.KEYS_PENDING, refusal(NEW_TOKEN));
        awaitFetch();
        assertEquals(1, server.requests());

        tickAfter(RATE_LIMIT);

        assertEquals(2, server.requests());
        verifier.verify(NEW_TOKEN);
        assertEquals(RefusalCause.UNKNOWN_KEY, refusal(madeUp(999)));
    }

    @Test
    void theLastGoodSetStaysInUseAndAFailedFetchIsRetried() throws Exception {
        tickAfter(Duration.ZERO);
        List<HttpHandler> failures = List.of(
                exchange -> JwksServer.send(exchange, 500, NEW_KEYS),
                exchange -> JwksServer.send(exchange, 200, "<html>maintenance</html>"),
                exchange -> JwksServer.send(exchange, 200, "{\"keys\":[]}"),
                exchange -> JwksServer.send(exchange, 200, NEW_KEYS + " ".repeat(KeySet.BYTES_MAX)));
        time.advance(REFRESH);

        for (HttpHandler failure : failures) {
            server.handle(failure);
            tickAfter(RATE_LIMIT);
            verifier.verify(OLD_TOKEN);
        }
        assertEquals(failures.size(), keys.failures());
        assertEquals(RefusalCause.KEYS_PENDING, refusal(NEW_TOKEN));

        server.serve(NEW_KEYS);
        tickAfter(RATE_LIMIT);
        verifier.verify(NEW_TOKEN);
        assertEquals(0, keys.failures());
    }

    @Test
    void aServerThatNeverFinishesIsGivenUp() throws Exception {
        server.handle(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            while (!Thread.currentThread().isInterrupted()) {
                exchange.getResponseBody().write(' ');
                exchange.getResponseBody().flush();
                LockSupport.parkNanos(20_000_000);
            }
        });

        assertFails(
                "no complete response within 1s",
                new JwksFetcher("tokens", source(server.url()), Duration.ofSeconds(1)));
    }

    @Test
    void failuresNameTheirCauseAndNotTheQuery() throws Exception {
        JwksFetcher fetcher = new JwksFetcher("tokens", source(URI.create(server.url() + "?key=hunter2")));

        assertFails(
                "TLS failed",
                new JwksFetcher("tokens", new KeySource.JwksUrl(server.url(), Optional.empty(), REFRESH)));
        server.serve(" ".repeat(KeySet.BYTES_MAX + 1));
        assertFails("too large (expected: at most 1MiB)", fetcher);
        server.handle(exchange -> JwksServer.send(exchange, 404, ""));
        assertFails("HTTP 404", fetcher);
        server.handle(exchange -> JwksServer.send(exchange, 503, ""));
        assertFails("503", fetcher);
        server.handle(exchange -> {
            exchange.getResponseHeaders()
                    .add("Location", server.url().toString().replace("https:", "http:"));
            JwksServer.send(exchange, 302, "");
        });
        assertFails("HTTP 302", fetcher);
    }

    @Test
    void redirectsToHttpsAreFollowedButNotInACircle() throws Exception {
        server.handle(exchange -> {
            String path = exchange.getRequestURI().getPath();
            exchange.getResponseHeaders().add("Location", path.equals("/certs") ? "/moved" : path);
            JwksServer.send(exchange, path.equals("/moved") ? 200 : 302, path);
        });

        assertEquals("/moved", new JwksFetcher("tokens", source(server.url())).fetch());
        assertFails(
                "too many redirects",
                new JwksFetcher("tokens", source(server.url().resolve("/circle"))));
    }

    private static void assertFails(String cause, JwksFetcher fetcher) {
        String message = String.valueOf(
                assertThrows(AccessFileException.class, fetcher::fetch).getMessage());
        assertTrue(message.contains(cause), message);
        assertFalse(message.contains("hunter2"), message);
    }

    private KeySource.JwksUrl source(URI url) {
        return new KeySource.JwksUrl(url, Optional.of(server.trust()), REFRESH);
    }

    private static String madeUp(int id) {
        return Tokens.encoded("{\"alg\":\"RS256\",\"kid\":\"" + id + "\"}") + ".e30.c2ln";
    }

    private RefusalCause refusal(String token) {
        return assertThrows(RefusedCredential.class, () -> verifier.verify(token))
                .refusal();
    }

    private void tickAfter(Duration duration) {
        time.advance(duration);
        verifier.tick();
        awaitFetch();
    }

    private void awaitFetch() {
        eventually("the fetch ends", () -> !keys.isFetching());
    }
}
