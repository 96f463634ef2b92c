package dev.skein.core.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * Turns PEM blocks into JDK keys. Uses only Bouncy Castle's ASN.1 classes and no security provider, so the Java client
 * bundles a small part of the library.
 */
final class KeyDecoder {

    static final Set<String> PRIVATE_KEYS = Set.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY");
    static final Set<String> PUBLIC_KEYS = Set.of("PUBLIC KEY", "RSA PUBLIC KEY");

    private static final String RSA = "1.2.840.113549.1.1.1";
    private static final String RSA_PSS = "1.2.840.113549.1.1.10";
    private static final String EC = "1.2.840.10045.2.1";
    private static final String ED25519 = "1.3.101.112";
    private static final String ED448 = "1.3.101.113";

    private KeyDecoder() {}

    /** A well-formed key that cannot be used. The message says why. */
    static final class UnsupportedKeyException extends GeneralSecurityException {

        private static final long serialVersionUID = 1;

        UnsupportedKeyException(String message) {
            super(message);
        }
    }

    /** Decodes one of {@link #PRIVATE_KEYS}. An EC key may take its curve from another block of the file. */
    static PrivateKey privateKey(PemObject block, List<PemObject> file) throws IOException, GeneralSecurityException {
        ASN1Primitive content = ASN1Primitive.fromByteArray(block.getContent());
        PrivateKeyInfo info = switch (block.getType()) {
            case "RSA PRIVATE KEY" -> new PrivateKeyInfo(algorithm(RSA, DERNull.INSTANCE), content);
            case "EC PRIVATE KEY" -> new PrivateKeyInfo(algorithm(EC, curve(content, file)), content);
            default -> PrivateKeyInfo.getInstance(content);
        };
        return factory(info.getPrivateKeyAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
    }

    /** Decodes one of {@link #PUBLIC_KEYS}. */
    static PublicKey publicKey(PemObject block) throws IOException, GeneralSecurityException {
        ASN1Primitive content = ASN1Primitive.fromByteArray(block.getContent());
        SubjectPublicKeyInfo info = block.getType().equals("RSA PUBLIC KEY")
                ? new SubjectPublicKeyInfo(algorithm(RSA, DERNull.INSTANCE), content)
                : SubjectPublicKeyInfo.getInstance(content);
        return factory(info.getAlgorithm()).generatePublic(new X509EncodedKeySpec(info.getEncoded()));
    }

    private static ASN1Encodable curve(ASN1Primitive key, List<PemObject> file)
            throws IOException, UnsupportedKeyException {
        ASN1Encodable curve = ECPrivateKey.getInstance(key).getParametersObject();
        if (curve != null) {
            return curve;
        }
        for (PemObject block : file) {
            if (block.getType().equals("EC PARAMETERS")) {
                return ASN1Primitive.fromByteArray(block.getContent());
            }
        }
        throw new UnsupportedKeyException("an EC key that names no curve");
    }

    private static AlgorithmIdentifier algorithm(String identifier, ASN1Encodable parameters) {
        return new AlgorithmIdentifier(new ASN1ObjectIdentifier(identifier), parameters);
    }

    private static KeyFactory factory(AlgorithmIdentifier algorithm) throws GeneralSecurityException {
        String identifier = algorithm.getAlgorithm().getId();
        if (identifier.equals(EC) && !(algorithm.getParameters() instanceof ASN1ObjectIdentifier)) {
            throw new UnsupportedKeyException(
                    "an EC key with explicit curve parameters; convert it with: openssl ec -param_enc named_curve");
        }
        return KeyFactory.getInstance(
                switch (identifier) {
                    case RSA -> "RSA";
                    case RSA_PSS -> "RSASSA-PSS";
                    case EC -> "EC";
                    case ED25519, ED448 -> "EdDSA";
                    default -> throw new UnsupportedKeyException("a key of the unsupported algorithm " + identifier);
                });
    }
}
