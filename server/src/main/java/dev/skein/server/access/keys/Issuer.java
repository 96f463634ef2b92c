package dev.skein.server.access.keys;

import dev.skein.core.text.Printable;
import dev.skein.server.access.jwt.ParsedToken;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.jwt.VerificationKey;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;
import java.util.List;

/** A configured issuer with its current keys. Thread-safe; never blocks. */
public record Issuer(IssuerConfig config, KeyProvider keys) {

    /** The longest token of the strict profile: it has to fit into a header. */
    public static final int STRICT_TOKEN_CHARS_MAX = 8_192;

    /** Whether the token's {@code iss} allows that it is this issuer's. */
    public boolean mayHaveIssued(ParsedToken token) {
        return config.claims()
                .issuer()
                .map(name -> name.equals(token.claims().get("iss")))
                .orElse(true);
    }

    public boolean hasKey(VerificationKey key) {
        return keys.current().keys().contains(key);
    }

    /** The key that signed the token. */
    public VerificationKey signerOf(ParsedToken token) throws RefusedCredential {
        if (!config.claims().isCentrifugo()) {
            ParsedToken.checkLength(token.length(), STRICT_TOKEN_CHARS_MAX);
        }
        List<VerificationKey> named = keys.current().keys().stream()
                .filter(key -> isNamedBy(token, key))
                .toList();
        if (named.isEmpty()) {
            throw unknownKey(token);
        }
        for (VerificationKey key : named) {
            if (key.verifies(token)) {
                return key;
            }
        }
        if (named.stream()
                .noneMatch(key -> key.algorithms().contains(token.header().getAlgorithm()))) {
            throw new RefusedCredential(
                    RefusalCause.ALGORITHM,
                    "token alg",
                    Printable.excerpt(token.header().getAlgorithm().getName()),
                    VerificationKey.names(named.stream()
                            .flatMap(key -> key.algorithms().stream())
                            .toList()));
        }
        // The issuer may have replaced a key without changing its id.
        keys.reportUnknownKey(token.keyId());
        throw new RefusedCredential(
                RefusalCause.SIGNATURE, "token signature", "invalid", "a signature by a key of " + config.name());
    }

    /** A key without an id fits every token. In a strict JWKS file, a key with an id fits only tokens that name it. */
    private boolean isNamedBy(ParsedToken token, VerificationKey key) {
        boolean idRequired =
                config.keys() instanceof KeySource.JwksFile && !config.claims().isCentrifugo();
        return key.id().isEmpty()
                || key.id().equals(token.keyId())
                || (token.keyId().isEmpty() && !idRequired);
    }

    private RefusedCredential unknownKey(ParsedToken token) {
        String id = token.keyId().isEmpty() ? "missing" : Printable.excerpt(token.keyId());
        boolean symmetric = token.header().getAlgorithm().getName().startsWith("HS");
        if (!symmetric && keys.reportUnknownKey(token.keyId())) {
            return new RefusedCredential(
                    RefusalCause.KEYS_PENDING,
                    "token kid: " + id + " is not known yet; the keys of " + config.name()
                            + " are being fetched, try again");
        }
        return new RefusedCredential(RefusalCause.UNKNOWN_KEY, "token kid", id, "the id of a key of " + config.name());
    }
}
