package dev.skein.core.tls;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A private key with the certificates that are presented for it.
 *
 * @param chain the key's certificate, then each certificate's issuer
 */
public record KeyAndChain(PrivateKey key, List<X509Certificate> chain) {

    private static final byte[] PROBE = "skein".getBytes(StandardCharsets.US_ASCII);

    /** Finds the key's certificate and its issuers, in whatever order the file has them. Both may be the same file. */
    public static KeyAndChain of(PemFile certificateFile, PemFile keyFile) throws CredentialsException {
        Set<X509Certificate> unused = new LinkedHashSet<>(certificateFile.certificates());
        PrivateKey key = keyFile.privateKey();
        byte[] signature = key instanceof RSAKey ? new byte[0] : sign(key, keyFile);
        Optional<X509Certificate> next = unused.stream()
                .filter(certificate -> matches(key, signature, certificate.getPublicKey()))
                .findFirst();
        if (next.isEmpty()) {
            throw keyFile.refuse("the key does not match the certificate", "the key of " + certificateFile.path());
        }
        List<X509Certificate> chain = new ArrayList<>();
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            unused.remove(last);
            next = unused.stream()
                    .filter(issuer -> issuer.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                    .findFirst();
        }
        return new KeyAndChain(key, List.copyOf(chain));
    }

    private static byte[] sign(PrivateKey key, PemFile keyFile) throws CredentialsException {
        try {
            Signature signer = signature(key);
            signer.initSign(key);
            signer.update(PROBE);
            return signer.sign();
        } catch (GeneralSecurityException | RuntimeException unusable) {
            throw keyFile.refuse("Java cannot sign with this key", "RSA, EdDSA, or EC on P-256, P-384 or P-521");
        }
    }

    private static boolean matches(PrivateKey key, byte[] signature, PublicKey candidate) {
        if (key instanceof RSAKey rsa) {
            return candidate instanceof RSAKey other && rsa.getModulus().equals(other.getModulus());
        }
        try {
            Signature verifier = signature(key);
            verifier.initVerify(candidate);
            verifier.update(PROBE);
            return verifier.verify(signature);
        } catch (GeneralSecurityException otherAlgorithm) {
            return false;
        }
    }

    private static Signature signature(PrivateKey key) throws GeneralSecurityException {
        return Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
    }

    /** Leaves the key out. */
    @Override
    public String toString() {
        return "key of " + chain.get(0).getSubjectX500Principal();
    }
}
