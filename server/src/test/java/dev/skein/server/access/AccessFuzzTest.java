package dev.skein.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.nimbusds.jose.util.Base64URL;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.access.keys.KeySet;
import dev.skein.server.access.token.TokenInspection;
import dev.skein.server.access.token.TokenVerifier;
import dev.skein.server.config.CapabilityRules;
import dev.skein.server.config.ClaimRules;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;
import dev.skein.server.config.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What strangers show to be let in, and the keys it is verified with, of any content: nothing that nobody signed is believed. */
final class AccessFuzzTest {

    private static final long NOW = 1_800_000_000_000L;
    private static final Tokens ISSUER = new Tokens();
    private static final String SECRET = "secret";

    /** A strict issuer with every type of key, and one with Centrifugo's rules. */
    private static final TokenVerifier VERIFIER = verifier();

    private static TokenVerifier verifier() {
        try {
            Path jwks = Files.writeString(Files.createTempFile("jwks", ".json"), ISSUER.jwks());
            IssuerConfig shared = IssuerConfig.of(
                    "shared", new KeySource.SharedSecret(new Secret.Inline(SECRET)), ClaimRules.CENTRIFUGO);
            TokenVerifier verifier = new TokenVerifier(
                    List.of(Tokens.issuer(jwks, Optional.empty()), shared), List.of(), new TestClock(NOW), () -> {});
            Files.delete(jwks);
            return verifier;
        } catch (AccessFileException | IOException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @FuzzTest(maxDuration = "1m")
    void tokens(byte[] bytes) {
        assertRefused(new String(bytes, StandardCharsets.UTF_8));
    }

    @FuzzTest(maxDuration = "1m")
    void headers(byte[] bytes) {
        assertRefused(Base64URL.encode(bytes) + ".e30.c2lnbmF0dXJl");
    }

    /** An issuer may sign nonsense. */
    @FuzzTest(maxDuration = "1m")
    void signedClaims(byte[] bytes) {
        String claims = new String(bytes, StandardCharsets.UTF_8);
        String strict = ISSUER.signed("{\"alg\":\"HS256\",\"kid\":\"hs\"}", claims, "hs");
        for (String token : List.of(strict, Tokens.withSecret("HS256", SECRET, claims))) {
            try {
                assertNotNull(claims.contains("\"channel\"") ? VERIFIER.verifyChannel(token) : VERIFIER.verify(token));
            } catch (RefusedCredential refused) {
                assertFalse(refused.text().contains("\n"));
            }
        }
    }

    @FuzzTest(maxDuration = "1m")
    void keySets(byte[] bytes) {
        try {
            assertFalse(KeySet.parse("jwks", new String(bytes, StandardCharsets.UTF_8), false)
                    .keys()
                    .isEmpty());
        } catch (AccessFileException refused) {
            return;
        }
    }

    @FuzzTest(maxDuration = "1m")
    void capabilityRules(byte[] bytes) {
        Capability capability;
        try {
            capability = CapabilityRules.parse("allow", new String(bytes, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException refused) {
            return;
        }
        assertEquals(capability, CapabilityRules.parse("allow", CapabilityRules.format(capability)));
    }

    private static void assertRefused(String token) {
        assertThrows(RefusedCredential.class, () -> VERIFIER.verify(token));
        assertThrows(RefusedCredential.class, () -> VERIFIER.verifyChannel(token));
        assertNotNull(TokenInspection.decode(token));
    }
}
