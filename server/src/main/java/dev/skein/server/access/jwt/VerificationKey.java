package dev.skein.server.access.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A key that verifies signatures. Its type fixes the algorithms it is used with, and an {@code alg} narrows them to
 * one. A token cannot widen them. Two keys are equal if their id, algorithms and key material are.
 */
public final class VerificationKey {

    private static final int RSA_BITS_MIN = 2_048;
    private static final int HMAC_BYTES = 64;
    private static final List<JWSAlgorithm> HMAC = List.of(JWSAlgorithm.HS256, JWSAlgorithm.HS384, JWSAlgorithm.HS512);
    public static final List<JWSAlgorithm> RSA = List.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512);

    private final JWK jwk;
    private final String thumbprint;
    private final List<JWSAlgorithm> algorithms;
    private final JWSVerifier verifier;

    private VerificationKey(JWK jwk, List<JWSAlgorithm> possible, JWSVerifier verifier) throws JOSEException {
        this.jwk = jwk;
        this.thumbprint = jwk.computeThumbprint().toString();
        this.verifier = verifier;
        String named = jwk.getAlgorithm() == null ? null : jwk.getAlgorithm().getName();
        algorithms = possible.stream()
                .filter(each -> named == null || each.getName().equals(named))
                .toList();
        Checks.check(
                !algorithms.isEmpty(),
                "alg",
                Printable.excerpt(String.valueOf(named)),
                names(possible) + " for this key");
    }

    /**
     * The key of a JWK.
     *
     * @throws IllegalArgumentException saying why it cannot verify signatures
     */
    public static VerificationKey of(JWK jwk) {
        KeyUse use = jwk.getKeyUse();
        Checks.check(use == null || use.equals(KeyUse.SIGNATURE), "use", Printable.excerpt(String.valueOf(use)), "sig");
        Set<KeyOperation> operations = jwk.getKeyOperations();
        Checks.check(
                operations == null
                        || operations.isEmpty()
                        || operations.contains(KeyOperation.VERIFY)
                        || operations.contains(KeyOperation.SIGN),
                "key_ops",
                String.valueOf(operations),
                "verify");
        try {
            return ofType(jwk);
        } catch (JOSEException | GeneralSecurityException invalid) {
            throw new IllegalArgumentException("not a valid " + jwk.getKeyType() + " key", invalid);
        }
    }

    /**
     * The key of a shared secret of any length. HMAC pads a key with zeros to its block size of at least 64 bytes
     * (RFC 2104), so padding here changes no signature and satisfies the library's minimum length.
     */
    public static VerificationKey ofSecret(String secret) {
        byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
        return of(new OctetSequenceKey.Builder(Arrays.copyOf(bytes, Math.max(bytes.length, HMAC_BYTES))).build());
    }

    /** Like {@link #of(JWK)}. */
    public static VerificationKey ofPublicKey(PublicKey key) {
        if (key instanceof RSAPublicKey rsa) {
            return of(new RSAKey.Builder(rsa).build());
        }
        if (key instanceof ECPublicKey ec) {
            Curve curve = Curve.forECParameterSpec(ec.getParams());
            Checks.check(curve != null, "curve", "unsupported", "P-256, P-384 or P-521");
            return of(new ECKey.Builder(curve, ec).build());
        }
        boolean ed25519 = key instanceof EdECPublicKey edwards
                && edwards.getParams().getName().equals("Ed25519");
        Checks.check(ed25519, "key type", key.getAlgorithm(), "RSA, EC or Ed25519");
        return of(new OctetKeyPair.Builder(Curve.Ed25519, Ed25519Verifier.point(key)).build());
    }

    private static VerificationKey ofType(JWK jwk) throws JOSEException, GeneralSecurityException {
        if (jwk instanceof OctetSequenceKey secret) {
            // RFC 7518, section 3.2: a key is at least as long as the hash.
            int bits = secret.size();
            Checks.check(bits >= 256, "size", bits + " bits", "at least 256; configure a shorter one as secret");
            return new VerificationKey(
                    jwk, HMAC.subList(0, Math.min(bits / 128 - 1, HMAC.size())), new MACVerifier(secret));
        }
        if (jwk instanceof RSAKey rsa) {
            Checks.check(rsa.size() >= RSA_BITS_MIN, "size", rsa.size() + " bits", "at least " + RSA_BITS_MIN);
            return new VerificationKey(jwk, RSA, new RSASSAVerifier(rsa));
        }
        if (jwk instanceof ECKey ec) {
            Checks.check(!ec.getCurve().equals(Curve.SECP256K1), "crv", ec.getCurve(), "P-256, P-384 or P-521");
            ECDSAVerifier verifier = new ECDSAVerifier(ec);
            return new VerificationKey(jwk, List.of(verifier.supportedECDSAAlgorithm()), verifier);
        }
        OctetKeyPair pair = (OctetKeyPair) jwk;
        Checks.check(pair.getCurve().equals(Curve.Ed25519), "crv", pair.getCurve(), "Ed25519");
        return new VerificationKey(
                jwk,
                List.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519),
                new Ed25519Verifier(pair.getX().decode()));
    }

    /** Its {@code kid}; empty without one. */
    public String id() {
        return Objects.requireNonNullElse(jwk.getKeyID(), "");
    }

    /** At least one, the most common first. */
    public List<JWSAlgorithm> algorithms() {
        return algorithms;
    }

    /** The bytes of a symmetric key; null for a public key. */
    public byte @Nullable [] secret() {
        return jwk instanceof OctetSequenceKey secret ? secret.toByteArray() : null;
    }

    /** Whether this key signed the token with one of its own algorithms. */
    public boolean verifies(ParsedToken token) {
        try {
            return algorithms.contains(token.header().getAlgorithm())
                    && verifier.verify(token.header(), token.signingInput(), token.signature());
        } catch (JOSEException malformedSignature) {
            return false;
        }
    }

    public static String names(List<JWSAlgorithm> algorithms) {
        return algorithms.stream().map(JWSAlgorithm::getName).distinct().collect(Collectors.joining(", "));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VerificationKey key
                && thumbprint.equals(key.thumbprint)
                && id().equals(key.id())
                && algorithms.equals(key.algorithms);
    }

    @Override
    public int hashCode() {
        return thumbprint.hashCode();
    }

    /** Shows no key material. */
    @Override
    public String toString() {
        return (id().isEmpty() ? "no kid" : "kid " + Printable.excerpt(id())) + " (" + names(algorithms) + ")";
    }
}
