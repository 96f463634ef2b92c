package dev.skein.server.access.keys;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.util.Base64URL;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.server.access.jwt.VerificationKey;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.util.List;
import java.util.Optional;

/** Signs tokens, for {@code skein token create}. A node never signs. */
public final class TokenSigner {

    private interface Signing {
        Base64URL sign(JWSHeader header, byte[] input) throws JOSEException, GeneralSecurityException;
    }

    private final List<JWSAlgorithm> algorithms;
    private final Optional<String> keyId;
    private final Signing signing;

    private TokenSigner(List<JWSAlgorithm> algorithms, Optional<String> keyId, Signing signing) {
        this.algorithms = algorithms;
        this.keyId = keyId;
        this.signing = signing;
    }

    /** Signs with the issuer's shared secret, or with a symmetric key of its JWKS file; empty if it has neither. */
    public static Optional<TokenSigner> of(IssuerConfig issuer, Optional<String> keyId) throws AccessFileException {
        if (issuer.keys() instanceof KeySource.JwksUrl) {
            return Optional.empty();
        }
        for (VerificationKey key : new LocalKeys(issuer, () -> {}).current().keys()) {
            byte[] secret = key.secret();
            if (secret != null
                    && (key.id().isEmpty() || keyId.map(key.id()::equals).orElse(true))) {
                return Optional.of(new TokenSigner(
                        key.algorithms(),
                        key.id().isEmpty() ? keyId : Optional.of(key.id()),
                        (header, input) -> new MACSigner(secret).sign(header, input)));
            }
        }
        return Optional.empty();
    }

    /** Signs with an RSA, EC or Ed25519 key. */
    public static TokenSigner of(PrivateKey key, Optional<String> keyId) {
        try {
            if (key instanceof RSAPrivateKey) {
                JWSSigner signer = new RSASSASigner(key);
                return new TokenSigner(VerificationKey.RSA, keyId, signer::sign);
            }
            if (key instanceof ECPrivateKey ec) {
                ECDSASigner signer = new ECDSASigner(ec);
                return new TokenSigner(List.of(signer.supportedECDSAAlgorithm()), keyId, signer::sign);
            }
        } catch (JOSEException unusable) {
            throw new IllegalArgumentException("key: cannot sign tokens: " + unusable.getMessage(), unusable);
        }
        return new TokenSigner(List.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519), keyId, (header, input) -> {
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(key);
            signature.update(input);
            return Base64URL.encode(signature.sign());
        });
    }

    /**
     * Signs claims.
     *
     * @param claims a JSON object
     * @param algorithm empty: the key's most common one
     * @throws IllegalArgumentException if the key cannot sign with that algorithm
     */
    public String sign(String claims, Optional<String> algorithm) {
        JWSAlgorithm chosen = algorithms.stream()
                .filter(each -> algorithm.map(each.getName()::equalsIgnoreCase).orElse(true))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(Checks.text(
                        "algorithm",
                        Printable.excerpt(algorithm.orElse("")),
                        VerificationKey.names(algorithms) + " for this key")));
        JWSHeader header = new JWSHeader.Builder(chosen)
                .type(JOSEObjectType.JWT)
                .keyID(keyId.orElse(null))
                .build();
        String input = header.toBase64URL() + "." + new Payload(claims).toBase64URL();
        try {
            return input + "." + signing.sign(header, input.getBytes(StandardCharsets.US_ASCII));
        } catch (JOSEException | GeneralSecurityException unusable) {
            throw new IllegalArgumentException(
                    "key: cannot sign with " + chosen + ": " + unusable.getMessage(), unusable);
        }
    }
}
