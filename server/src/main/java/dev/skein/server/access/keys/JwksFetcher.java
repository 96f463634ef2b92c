package dev.skein.server.access.keys;

import dev.skein.core.text.Durations;
import dev.skein.core.text.Sizes;
import dev.skein.core.tls.CredentialsException;
import dev.skein.server.config.KeySource;
import dev.skein.server.config.allow.Origin;
import dev.skein.server.runtime.outbound.BackendClient;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Downloads a JWK set over HTTPS, with a size limit and a deadline. Follows redirects to HTTPS only. Blocks. */
final class JwksFetcher {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int REDIRECTS_MAX = 20;
    private static final Map<String, String> HEADERS = Map.of("Accept", "application/json, application/jwk-set+json");

    private final String issuer;
    private final KeySource.JwksUrl config;
    private final Duration timeout;

    JwksFetcher(String issuer, KeySource.JwksUrl config) throws AccessFileException {
        this(issuer, config, TIMEOUT);
    }

    /** Checks the trust file. It is read again for each fetch, so it can be replaced. */
    JwksFetcher(String issuer, KeySource.JwksUrl config, Duration timeout) throws AccessFileException {
        this.issuer = issuer;
        this.config = config;
        this.timeout = timeout;
        if (config.trust().isPresent()) {
            client().close();
        }
    }

    /** The setting and the URL, for messages. The query is left out, because it may hold an API key. */
    String source() {
        URI url = config.url();
        return issuer + ".jwksUrl: https://" + url.getRawAuthority() + url.getRawPath();
    }

    String fetch() throws AccessFileException {
        try (BackendClient client = client()) {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            URI url = config.url();
            for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
                BackendClient.Response response = get(client, url, deadlineNanos);
                if (response.status() / 100 != 3) {
                    return content(response);
                }
                url = redirect(url, response)
                        .orElseThrow(
                                () -> failure("HTTP " + response.status() + " (expected: a redirect to an https URL)"));
            }
            throw failure("too many redirects (expected: at most " + REDIRECTS_MAX + ")");
        }
    }

    private BackendClient.Response get(BackendClient client, URI url, long deadlineNanos) throws AccessFileException {
        Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
        BackendClient.Result result = client.get(
                        new BackendClient.Request(url, HEADERS, new byte[0], left, KeySet.BYTES_MAX, true))
                .join();
        if (result instanceof BackendClient.Failure failed) {
            String hint = failed.concernsTls()
                    ? " (expected: an HTTPS server with a trusted certificate; see jwksTrust)"
                    : "";
            throw failure(
                    failed.timedOut()
                            ? "no complete response within " + Durations.format(timeout)
                            : failed.reason() + hint);
        }
        return (BackendClient.Response) result;
    }

    private String content(BackendClient.Response response) throws AccessFileException {
        if (response.status() / 100 != 2) {
            throw failure("HTTP " + response.status() + " (expected: 200 from the jwks_uri of the identity provider)");
        }
        if (response.truncated()) {
            throw failure("too large (expected: at most " + Sizes.format(KeySet.BYTES_MAX) + ")");
        }
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static Optional<URI> redirect(URI from, BackendClient.Response response) {
        try {
            return Optional.ofNullable(response.headers().get("Location"))
                    .map(from::resolve)
                    .filter(to -> Origin.of(to).filter(Origin::isHttps).isPresent());
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private AccessFileException failure(String cause) {
        return new AccessFileException(source() + ": " + cause, null);
    }

    private BackendClient client() throws AccessFileException {
        try {
            return new BackendClient("skein-jwks-http", issuer + ".jwksTrust", config.trust());
        } catch (CredentialsException unreadable) {
            throw new AccessFileException(String.valueOf(unreadable.getMessage()), unreadable);
        }
    }
}
