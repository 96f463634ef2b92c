package dev.skein.core.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/** Certificates, keys and identities with any content. */
final class CredentialsFuzzTest {

    private static final Path FILE = Path.of("file.pem");

    @FuzzTest(maxDuration = "1m")
    void certificatesAndTheirKeys(byte[] pem) {
        try {
            PemFile file = new PemFile("file", FILE, pem);
            List<X509Certificate> certificates = file.certificates();
            assertFalse(certificates.isEmpty());
            PeerIdentity.of(certificates.get(0));
            KeyAndChain.of(file, file);
        } catch (CredentialsException refused) {
            return;
        }
    }

    /** The fuzzer supplies the binary content of each kind of block, so it need not find base64. */
    @FuzzTest(maxDuration = "1m")
    void blockContents(byte[] der) {
        String base64 = Base64.getEncoder().encodeToString(der);
        for (String type : List.of(
                "PRIVATE KEY",
                "RSA PRIVATE KEY",
                "EC PRIVATE KEY",
                "PUBLIC KEY",
                "CERTIFICATE",
                "TRUSTED CERTIFICATE")) {
            String pem = "-----BEGIN " + type + "-----" + base64 + "-----END " + type + "-----";
            PemFile file = new PemFile("file", FILE, pem.getBytes(StandardCharsets.US_ASCII));
            try {
                assertNotNull(
                        type.contains("PRIVATE")
                                ? file.privateKey()
                                : type.contains("PUBLIC") ? file.publicKey() : file.certificates());
            } catch (CredentialsException refused) {
                assertNotNull(refused.getMessage());
            }
        }
    }

    @FuzzTest(maxDuration = "1m")
    void identities(byte[] bytes) {
        String uri = new String(bytes, StandardCharsets.UTF_8);
        PeerIdentity.parse(uri).ifPresent(identity -> assertEquals(uri, identity.uri()));
    }
}
