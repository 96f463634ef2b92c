package dev.skein.core.tls;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECNamedCurves;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemFileTest {

    private static final KeyPair ROOT = keyPair("EC");
    private static final KeyPair EC = keyPair("EC");
    private static final KeyPair RSA = keyPair("RSA");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "RSASSA-PSS", "EC", "Ed25519", "Ed448"})
    void readsPkcs8AndPublicKeys(String algorithm) throws Exception {
        KeyPair pair = keyPair(algorithm);

        assertMatches(pair, pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        assertEquals(
                pair.getPublic(),
                file(pem("PUBLIC KEY", pair.getPublic().getEncoded())).publicKey());
        assertEquals(
                pair.getPublic(), file(pem(certificate("leaf", "root", pair))).publicKey());
    }

    @Test
    void readsPkcs1() throws Exception {
        byte[] publicKey = SubjectPublicKeyInfo.getInstance(RSA.getPublic().getEncoded())
                .getPublicKeyData()
                .getBytes();

        assertMatches(RSA, pem("RSA PRIVATE KEY", traditional(RSA)));
        assertEquals(RSA.getPublic(), file(pem("RSA PUBLIC KEY", publicKey)).publicKey());
    }

    @Test
    void readsSec1ThatNamesItsCurve() throws Exception {
        String parameters = pem("EC PARAMETERS", SECObjectIdentifiers.secp256r1.getEncoded());
        String withCurve = sec1(SECObjectIdentifiers.secp256r1);

        assertMatches(EC, withCurve);
        assertMatches(EC, parameters + withCurve);
        assertRefused(
                "names no curve",
                () -> file(pem("EC PRIVATE KEY", traditional(EC))).privateKey());
        assertRefused(
                "explicit curve parameters",
                () -> file(sec1(SECNamedCurves.getByName("secp256r1").toASN1Primitive()))
                        .privateKey());
    }

    @Test
    void readsACombinedFileHoweverItWasSaved() throws Exception {
        X509Certificate leaf = certificate("leaf", "root", RSA);
        String attributes = "Bag Attributes\n    friendlyName: J\u00f6rg\nKey Attributes: <No Attributes>\n";
        String clean = pem("RSA PRIVATE KEY", traditional(RSA)) + pem(leaf);
        List<byte[]> variants = List.of(
                clean.getBytes(UTF_8),
                ("\ufeff" + clean).getBytes(UTF_8),
                ("\ufeff" + clean.replace("\n", "\r\n")).getBytes(UTF_16LE),
                clean.getBytes(UTF_16),
                clean.replace("\n", "\r\n").getBytes(UTF_8),
                clean.replace("\n", "\r").getBytes(UTF_8),
                clean.replace("\n", " \t\n\n    ").getBytes(UTF_8),
                clean.replace("\n", " ").getBytes(UTF_8),
                clean.replace("\n", "").getBytes(UTF_8),
                clean.replace("\n", "\\n").getBytes(UTF_8),
                clean.replace("-----BEGIN", attributes + "-----BEGIN").getBytes(UTF_8));

        for (byte[] variant : variants) {
            PemFile file = file(variant);
            assertEquals(new KeyAndChain(RSA.getPrivate(), List.of(leaf)), KeyAndChain.of(file, file));
        }
    }

    @Test
    void ordersTheChainFromTheKeysCertificate() throws Exception {
        X509Certificate root = certificate("root", "root", ROOT);
        X509Certificate intermediate = certificate("intermediate", "root", RSA);
        X509Certificate leaf = certificate("leaf", "intermediate", EC);
        PemFile file = file(pem(root)
                + pem(leaf)
                + pem("PRIVATE KEY", EC.getPrivate().getEncoded())
                + pem(leaf)
                + pem(intermediate));

        assertEquals(
                List.of(leaf, intermediate, root), KeyAndChain.of(file, file).chain());
    }

    @Test
    void readsDerAndOpenSslTrustedCertificatesUnlessTheyAreDistrusted() throws Exception {
        X509Certificate root = certificate("root", "root", ROOT);
        DERSequence uses = new DERSequence(KeyPurposeId.id_kp_serverAuth);
        byte[] trusted = Arrays.concatenate(root.getEncoded(), new DERSequence(uses).getEncoded());
        byte[] rejected = Arrays.concatenate(
                root.getEncoded(), new DERSequence(new DERTaggedObject(false, 0, uses)).getEncoded());

        assertEquals(List.of(root), file(root.getEncoded()).certificates());
        assertEquals(
                List.of(root),
                file(pem("TRUSTED CERTIFICATE", rejected) + pem("TRUSTED CERTIFICATE", trusted))
                        .certificates());
    }

    @Test
    void namesAnEncryptedKey() {
        String headers = "KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00112233445566778899AABBCCDDEEFF\n\n";
        String traditional = pem("RSA PRIVATE KEY", new byte[64]).replaceFirst("KEY-----\n", headers);

        assertRefused("the private key is encrypted", () -> file(traditional).privateKey());
        assertRefused(
                "the private key is encrypted",
                () -> file(pem("ENCRYPTED PRIVATE KEY", new byte[64])).privateKey());
    }

    @Test
    void namesWhatTheFileHoldsInstead() throws Exception {
        String certificate = pem(certificate("leaf", "root", EC));
        String key = pem("PRIVATE KEY", RSA.getPrivate().getEncoded());

        assertRefused("contains only CERTIFICATE", () -> file(certificate).privateKey());
        assertRefused("contains only PRIVATE KEY", () -> file(key).certificates());
        assertRefused(
                "contains only OPENSSH PRIVATE KEY",
                () -> file(pem("OPENSSH PRIVATE KEY", new byte[9])).privateKey());
        assertRefused("a binary file", () -> file(RSA.getPrivate().getEncoded()).privateKey());
        assertRefused("no PEM block", () -> file("").certificates());
        assertRefused("incomplete", () -> file(key.substring(0, 200)).privateKey());
        assertRefused(
                "unsupported algorithm",
                () -> file(pem("PRIVATE KEY", keyPair("X25519").getPrivate().getEncoded()))
                        .privateKey());
        assertRefused("does not match", () -> KeyAndChain.of(file(certificate), file(key)));
        assertRefused("is a directory", () -> PemFile.read("option", directory));
    }

    @Test
    void refusesOversizedAndDeeplyNestedFiles() {
        byte[] nested = new byte[600_000];
        for (int i = 0; i < nested.length; i += 2) {
            nested[i] = 0x30;
            nested[i + 1] = (byte) 0x80;
        }

        assertRefused("too large (expected: at most 1MiB)", () -> file(new byte[(1 << 20) + 1]));
        assertRefused("not a DER certificate", () -> file(nested).certificates());
        assertRefused(
                "a malformed certificate",
                () -> file(pem("CERTIFICATE", nested)).certificates());
        assertRefused(
                "a malformed private key",
                () -> file(pem("PRIVATE KEY", nested)).privateKey());
    }

    private void assertMatches(KeyPair pair, String key) throws Exception {
        X509Certificate certificate = certificate("leaf", "root", pair);
        assertEquals(
                List.of(certificate),
                KeyAndChain.of(file(pem(certificate)), file(key)).chain());
    }

    private static void assertRefused(String cause, Executable reading) {
        String message =
                String.valueOf(assertThrows(CredentialsException.class, reading).getMessage());
        assertTrue(message.startsWith("option: ") && message.contains(cause), message);
    }

    private PemFile file(String text) throws IOException, CredentialsException {
        return file(text.getBytes(UTF_8));
    }

    private PemFile file(byte[] bytes) throws IOException, CredentialsException {
        return PemFile.read("option", Files.write(directory.resolve("file.pem"), bytes));
    }

    private static byte[] traditional(KeyPair pair) {
        return PrivateKeyInfo.getInstance(pair.getPrivate().getEncoded())
                .getPrivateKey()
                .getOctets();
    }

    private static String sec1(ASN1Primitive curve) throws IOException {
        BigInteger scalar = ECPrivateKey.getInstance(traditional(EC)).getKey();
        return pem("EC PRIVATE KEY", new ECPrivateKey(256, scalar, curve).getEncoded());
    }

    private static String pem(X509Certificate certificate) throws Exception {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    private static String pem(String type, byte[] content) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
    }

    private static X509Certificate certificate(String subject, String issuer, KeyPair pair) throws Exception {
        Date epoch = Date.from(Instant.EPOCH);
        return new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(
                                new X500Name("CN=" + issuer),
                                BigInteger.ONE,
                                epoch,
                                epoch,
                                new X500Name("CN=" + subject),
                                pair.getPublic())
                        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(ROOT.getPrivate())));
    }

    private static KeyPair keyPair(String algorithm) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            if (algorithm.equals("EC") || algorithm.startsWith("RSA")) {
                generator.initialize(algorithm.equals("EC") ? 256 : 2_048);
            }
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
