package dev.skein.server.access.keys;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import dev.skein.server.access.TestClock;
import dev.skein.server.access.Tokens;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.token.TokenVerifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JWK sets as RFC 7517 allows them and identity providers publish them. */
class KeySetTest {

    private static final long NOW = 1_800_000_000_000L;
    private static final Tokens ISSUER = new Tokens();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HS256", "HS384", "HS512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384",
                "ES512"
            })
    void everyAlgorithmWorksWithAndWithoutAlg(String name) throws Exception {
        JWSAlgorithm algorithm = JWSAlgorithm.parse(name);
        JWK key = name.startsWith("HS")
                ? new OctetSequenceKeyGenerator(512).generate()
                : name.startsWith("ES")
                        ? new ECKeyGenerator(Curve.forJWSAlgorithm(algorithm)
                                        .iterator()
                                        .next())
                                .generate()
                        : ISSUER.rsa;
        String token = sign(key, algorithm, "k");

        assertEquals(
                "sub:ann", verifier(set(with(key, "k", name))).verify(token).holder());
        assertEquals("sub:ann", verifier(set(with(key, "k", ""))).verify(token).holder());
        assertEquals("sub:ann", verifier(set(with(key, "", ""))).verify(token).holder());
    }

    @Test
    void algNarrowsAKeyToOneAlgorithm() throws Exception {
        TokenVerifier verifier = verifier(set(with(ISSUER.rsa, "k", "RS256")));

        assertCause(RefusalCause.ALGORITHM, verifier, sign(ISSUER.rsa, JWSAlgorithm.PS256, "k"));
        assertCause(RefusalCause.ALGORITHM, verifier, sign(ISSUER.rsa, JWSAlgorithm.RS512, "k"));
    }

    @Test
    void aPublicKeyWithoutAlgIsNotAnHmacSecret() throws Exception {
        TokenVerifier verifier = verifier(set(with(ISSUER.rsa.toPublicJWK(), "", "")));

        assertCause(
                RefusalCause.ALGORITHM,
                verifier,
                Tokens.withSecret("HS256", ISSUER.rsa.getModulus().toString(), "{}"));
    }

    @Test
    void unusableKeysAreSkippedAndNeverVerify() throws Exception {
        RSAKey encryption = new RSAKeyGenerator(2_048).keyID("enc").generate();
        String text = set(
                new RSAKey.Builder(encryption.toPublicJWK())
                        .keyUse(KeyUse.ENCRYPTION)
                        .algorithm(JWEAlgorithm.parse("RSA-OAEP"))
                        .build()
                        .toJSONString(),
                with(encryption.toPublicJWK(), "enc", "RSA-OAEP-256"),
                encryption.toPublicJWK().toJSONString().replaceFirst("\\{", "{\"key_ops\":[\"wrapKey\"],"),
                new RSAKeyGenerator(1_024, true)
                        .keyID("weak")
                        .generate()
                        .toPublicJWK()
                        .toJSONString(),
                "{\"kty\":\"AKP\",\"kid\":\"future\"}",
                "{\"kty\":\"EC\",\"kid\":\"incomplete\",\"crv\":\"P-256\"}",
                "{\"kty\":\"OKP\",\"crv\":\"X25519\",\"x\":\"AAAA\"}",
                "null",
                ISSUER.rsa.toPublicJWK().toJSONString().replaceFirst("\\{", "{\"x5c\":[\"?\"],\"issuer\":\"x\","));

        KeySet keys = KeySet.parse("jwks", text, false);

        assertEquals("[kid rs (RS256)]", keys.keys().toString());
        assertEquals(8, keys.notes().size());
        assertEquals("skipped kid enc, use: enc (expected: sig)", keys.notes().get(0));
        assertEquals(
                "sub:ann",
                verifier(text).verify(ISSUER.token("rs", Tokens.claims(NOW))).holder());
        assertCause(RefusalCause.UNKNOWN_KEY, verifier(text), sign(encryption, JWSAlgorithm.RS256, "enc"));
    }

    @Test
    void keysMayShareAnId() throws Exception {
        TokenVerifier verifier = verifier(set(with(ISSUER.rsa, "k", ""), with(ISSUER.curve, "k", "")));

        assertEquals(
                "sub:ann",
                verifier.verify(sign(ISSUER.rsa, JWSAlgorithm.RS256, "k")).holder());
        assertEquals(
                "sub:ann",
                verifier.verify(sign(ISSUER.curve, JWSAlgorithm.ES256, "k")).holder());
    }

    @Test
    void aPublishedSymmetricKeyIsSkipped() throws Exception {
        assertEquals(3, KeySet.parse("url", ISSUER.jwks(), true).keys().size());
    }

    @Test
    void aFileMayHaveAByteOrderMarkAndAnyLineEnds() throws Exception {
        String token = ISSUER.token("ed", Tokens.claims(NOW));
        String text = "\r\n " + ISSUER.jwks().replace(",", ",\r\n\t") + "\r\n\r\n";

        assertEquals(
                "sub:ann",
                verifier(("\ufeff" + text).getBytes(UTF_8)).verify(token).holder());
        assertEquals("sub:ann", verifier(text.getBytes(UTF_16)).verify(token).holder());
    }

    @Test
    void aFileWithoutAUsableKeyIsRefusedWithTheCause() {
        Map<String, String> causes = Map.of(
                "",
                "not a JSON object",
                "null",
                "not a JSON object",
                "{}",
                "no list of keys",
                "{\"jwks_uri\":\"https://id.test/certs\"}",
                "an OpenID discovery document",
                set(),
                "0 signing keys",
                set("{\"kty\":\"oct\",\"k\":\"c2hvcnQ\"}"),
                "size: 40 bits",
                set(with(ISSUER.secret, "k", "HS512")),
                "alg: HS512 (expected: HS256 for this key)",
                "{\"keys\":" + "[".repeat(500_000),
                "nested deeper than 255 levels",
                set("{},".repeat(2_000) + "{}"),
                "2001 entries",
                " ".repeat(KeySet.BYTES_MAX + 1),
                "too large");

        causes.forEach((text, cause) -> {
            String message = String.valueOf(assertThrows(AccessFileException.class, () -> verifier(text))
                    .getMessage());
            assertTrue(message.startsWith("tokens.jwks: " + directory) && message.contains(cause), message);
        });
    }

    private static void assertCause(RefusalCause cause, TokenVerifier verifier, String token) {
        assertEquals(
                cause,
                assertThrows(RefusedCredential.class, () -> verifier.verify(token))
                        .refusal());
    }

    private TokenVerifier verifier(String jwks) throws Exception {
        return verifier(jwks.getBytes(UTF_8));
    }

    private TokenVerifier verifier(byte[] jwks) throws Exception {
        Path file = Files.write(directory.resolve("jwks"), jwks);
        return new TokenVerifier(
                List.of(Tokens.issuer(file, Optional.empty())), List.of(), new TestClock(NOW), () -> {});
    }

    private static String set(String... keys) {
        return "{\"keys\":[" + String.join(",", keys) + "]}";
    }

    /** The key with another kid and alg; an empty one is left out. */
    private static String with(JWK key, String id, String algorithm) {
        Map<String, Object> members = key.toJSONObject();
        members.putAll(Map.of("kid", id, "alg", algorithm));
        members.values().removeIf(""::equals);
        return new Payload(members).toString();
    }

    private static String sign(JWK key, JWSAlgorithm algorithm, String id) throws Exception {
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(algorithm).keyID(id).build(), new Payload(Tokens.json(Tokens.claims(NOW))));
        token.sign(new DefaultJWSSignerFactory().createJWSSigner(key, algorithm));
        return token.serialize();
    }
}
