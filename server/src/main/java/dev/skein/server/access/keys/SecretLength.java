package dev.skein.server.access.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.skein.core.Checks;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;

/** Refuses HMAC secrets that a user could guess offline from their own token. Reads the secret's file. */
public final class SecretLength {

    private static final int BYTES_MIN = 32;

    private SecretLength() {}

    /** @throws AccessFileException if the issuer's secret is too short, or cannot be read */
    public static void check(IssuerConfig issuer) throws AccessFileException {
        if (isShort(issuer)) {
            throw new AccessFileException(
                    Checks.text(issuer.name(), "a short secret", "at least " + BYTES_MIN + " bytes")
                            + "; create one with openssl rand -hex 32, and sign new tokens with it. To keep users"
                            + " signed in, first list both secrets under issuers at the nodes that still run, until"
                            + " the old tokens have expired",
                    null);
        }
    }

    static boolean isShort(IssuerConfig issuer) throws AccessFileException {
        return issuer.keys() instanceof KeySource.SharedSecret shared
                && SecretFiles.value(issuer.name(), shared.secret()).getBytes(UTF_8).length < BYTES_MIN;
    }
}
