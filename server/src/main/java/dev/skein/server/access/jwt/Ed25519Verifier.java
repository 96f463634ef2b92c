package dev.skein.server.access.jwt;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.jca.JCAContext;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;

/** Verifies EdDSA signatures over Ed25519 with the JDK; the library's own verifier would need Tink. Thread-safe. */
final class Ed25519Verifier implements JWSVerifier {

    /** SubjectPublicKeyInfo of Ed25519 up to the key's 32 bytes (RFC 8410). */
    private static final byte[] PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

    private static final int KEY_BYTES = 32;
    private static final String NAME = "Ed25519";

    private final JCAContext context = new JCAContext();
    private final PublicKey key;

    /** @throws GeneralSecurityException when the bytes are no key */
    Ed25519Verifier(byte[] point) throws GeneralSecurityException {
        if (point.length != KEY_BYTES) {
            throw new GeneralSecurityException("x: " + point.length + " bytes (expected: " + KEY_BYTES + ")");
        }
        byte[] encoded = new byte[PREFIX.length + KEY_BYTES];
        System.arraycopy(PREFIX, 0, encoded, 0, PREFIX.length);
        System.arraycopy(point, 0, encoded, PREFIX.length, KEY_BYTES);
        key = KeyFactory.getInstance(NAME).generatePublic(new X509EncodedKeySpec(encoded));
        // Only this checks that the point is on the curve.
        Signature.getInstance(NAME).initVerify(key);
    }

    /** The 32 bytes of an Ed25519 key, as a JWK holds them. */
    static Base64URL point(PublicKey key) {
        return Base64URL.encode(Arrays.copyOfRange(key.getEncoded(), PREFIX.length, PREFIX.length + KEY_BYTES));
    }

    @Override
    public boolean verify(JWSHeader header, byte[] signingInput, Base64URL signature) {
        try {
            Signature check = Signature.getInstance(NAME);
            check.initVerify(key);
            check.update(signingInput);
            return check.verify(signature.decode());
        } catch (SignatureException malformed) {
            return false;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the platform had Ed25519 when the key was read", impossible);
        }
    }

    @Override
    public Set<JWSAlgorithm> supportedJWSAlgorithms() {
        return Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519);
    }

    @Override
    public JCAContext getJCAContext() {
        return context;
    }
}
