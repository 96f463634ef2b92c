package dev.skein.server.access.token;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.server.access.jwt.ParsedToken;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.access.keys.Issuer;
import dev.skein.server.access.keys.KeyProvider;
import dev.skein.server.access.keys.RemoteKeys;
import dev.skein.server.config.IssuerConfig;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies tokens: first the signature, then the claims. The first issuer that accepts a token decides what it allows.
 * Knows nothing of revocations. Thread-safe; verifying never blocks.
 */
public final class TokenVerifier implements AutoCloseable {

    /** Among refusals of the signature by several issuers, the later one in this list is the more helpful. */
    private static final List<RefusalCause> SIGNATURE_CAUSES = List.of(
            RefusalCause.ALGORITHM,
            RefusalCause.UNKNOWN_KEY,
            RefusalCause.TOO_LARGE,
            RefusalCause.SIGNATURE,
            RefusalCause.KEYS_PENDING,
            RefusalCause.TOKEN_TYPE);

    private final List<Issuer> issuers = new ArrayList<>();
    private final Capabilities anonymous;
    private final TimeSource time;

    /**
     * Reads the issuers' files.
     *
     * @param anonymous the capabilities of a token that has neither a user nor {@code caps}
     * @param onKeyChange runs after an issuer's keys have changed
     */
    public TokenVerifier(List<IssuerConfig> configs, List<Capability> anonymous, TimeSource time, Runnable onKeyChange)
            throws AccessFileException {
        this.anonymous = Capabilities.of(anonymous);
        this.time = time;
        for (IssuerConfig config : configs) {
            issuers.add(new Issuer(config, KeyProvider.of(config, time, onKeyChange)));
        }
    }

    /** Verifies a connection token. */
    public Grant verify(String token) throws RefusedCredential {
        return verify(token, claims -> claims.connection(anonymous));
    }

    /** Verifies a subscription token. */
    public ChannelGrant verifyChannel(String token) throws RefusedCredential {
        return verify(token, TokenClaims::subscription);
    }

    public List<Issuer> issuers() {
        return List.copyOf(issuers);
    }

    /** Reloads files and starts the fetches that are due. Reads a disk. */
    public void tick() {
        issuers.forEach(issuer -> issuer.keys().tick());
    }

    public void registerMetrics(MetricRegistry metrics) {
        for (Issuer issuer : issuers) {
            if (issuer.keys() instanceof RemoteKeys remote) {
                String label = "{issuer=" + issuer.config().name() + "}";
                Gauge<Long> age = remote::ageSeconds;
                Gauge<Long> failures = remote::failures;
                metrics.register("auth.jwks.age_seconds" + label, age);
                metrics.register("auth.jwks.consecutive_failures" + label, failures);
            }
        }
    }

    /** The issuers whose JWKS URL has never been fetched. */
    public List<String> issuersWithoutKeys() {
        return issuers.stream()
                .filter(issuer -> issuer.keys() instanceof RemoteKeys remote && !remote.hasFetched())
                .map(issuer -> issuer.config().name())
                .toList();
    }

    @Override
    public void close() {
        issuers.forEach(issuer -> issuer.keys().close());
    }

    private interface Reading<T> {
        T of(TokenClaims claims) throws RefusedCredential;
    }

    private <T> T verify(String text, Reading<T> reading) throws RefusedCredential {
        if (issuers.isEmpty()) {
            throw new RefusedCredential(
                    RefusalCause.NOT_ACCEPTED,
                    "authorization",
                    "a token",
                    "an API key; node.access.tokens is not configured");
        }
        ParsedToken token = ParsedToken.parse(text);
        RefusedCredential best = null;
        for (Issuer issuer : issuers) {
            try {
                if (issuer.mayHaveIssued(token)) {
                    return reading.of(new TokenClaims(token, issuer, issuer.signerOf(token), time.wallMillis()));
                }
            } catch (RefusedCredential refused) {
                best = best == null || rank(refused) > rank(best) ? refused : best;
            }
        }
        if (best != null) {
            throw best;
        }
        Object named = token.claims().get("iss");
        throw new RefusedCredential(
                RefusalCause.ISSUER,
                "token iss",
                named == null ? "missing" : Printable.excerpt(named.toString()),
                "exactly the value of a configured issuer");
    }

    /** A refusal of the claims ranks highest, because it comes from the issuer that signed the token. */
    private static int rank(RefusedCredential refused) {
        int index = SIGNATURE_CAUSES.indexOf(refused.refusal());
        return index < 0 ? SIGNATURE_CAUSES.size() : index;
    }
}
