package dev.skein.backend;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jwt.SignedJWT;
import dev.skein.core.Checks;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Signs the tokens that {@code node.access.tokens} accepts. Immutable and thread-safe. */
public final class TokenSigner {

    private static final int SECRET_BYTES_MIN = 32;

    private final JWSSigner signer;
    private final JWSHeader header;
    private final String audience;
    private final @Nullable String issuer;

    private TokenSigner(JWSSigner signer, JWSHeader header, String audience, @Nullable String issuer) {
        this.signer = signer;
        this.header = header;
        this.audience = audience;
        this.issuer = issuer;
    }

    /** Signs with HS256 and the issuer's shared secret, which has at least 32 bytes. */
    public static TokenSigner of(String secret) {
        byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
        Checks.check(
                bytes.length >= SECRET_BYTES_MIN, "secret", bytes.length + " bytes", SECRET_BYTES_MIN + " or more");
        try {
            return of(new MACSigner(bytes), JWSAlgorithm.HS256);
        } catch (JOSEException unusable) {
            throw unusable(unusable);
        }
    }

    /** Signs with an RSA key and RS256, or with an EC key and the algorithm of its curve. */
    public static TokenSigner of(PrivateKey key) {
        if (key instanceof ECPrivateKey elliptic) {
            try {
                ECDSASigner signer = new ECDSASigner(elliptic);
                return of(signer, signer.supportedECDSAAlgorithm());
            } catch (JOSEException unusable) {
                throw unusable(unusable);
            }
        }
        Checks.check(key.getAlgorithm().equals("RSA"), "key", key.getAlgorithm(), "RSA or EC");
        return of(new RSASSASigner(key), JWSAlgorithm.RS256);
    }

    private static TokenSigner of(JWSSigner signer, JWSAlgorithm algorithm) {
        return new TokenSigner(signer, new JWSHeader(algorithm), "skein", null);
    }

    /** The id of the key in the issuer's JWKS. */
    public TokenSigner withKeyId(String id) {
        return new TokenSigner(signer, new JWSHeader.Builder(header).keyID(id).build(), audience, issuer);
    }

    /** By default {@code skein}. */
    public TokenSigner withAudience(String name) {
        return new TokenSigner(signer, header, name, issuer);
    }

    /** By default, a token names none. */
    public TokenSigner withIssuer(String name) {
        return new TokenSigner(signer, header, audience, name);
    }

    /** A JWT that is valid from now. */
    public String sign(Token token) {
        SignedJWT jwt = new SignedJWT(
                header,
                token.claimsAt(Instant.now()).audience(audience).issuer(issuer).build());
        try {
            jwt.sign(signer);
        } catch (JOSEException unusable) {
            throw unusable(unusable);
        }
        return jwt.serialize();
    }

    private static IllegalArgumentException unusable(JOSEException cause) {
        return new IllegalArgumentException("key: cannot sign tokens: " + cause.getMessage(), cause);
    }
}
