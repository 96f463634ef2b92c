package dev.skein.core.tls;

import dev.skein.core.text.Printable;
import dev.skein.core.text.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * A file of certificates and keys, as openssl, cert-manager and certbot write it. Blocks may come in any order. Text
 * outside the blocks, a byte order mark, indentation and the kind of line end are ignored. Immutable.
 */
public final class PemFile {

    /** Several times a system's bundle of certificate authorities. */
    private static final int FILE_BYTES_MAX = 1 << 20;

    private static final int DER_SEQUENCE = 0x30;
    private static final Pattern BOUNDARY = Pattern.compile("-----(?:BEGIN|END) [A-Z0-9 #.]{1,40}-----");
    private static final Pattern ESCAPED_LINE_END = Pattern.compile("\\\\[rn]");
    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7");
    private static final Set<String> PRIVATE_KEYS = Set.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY");
    private static final Set<String> PUBLIC_KEYS = Set.of("PUBLIC KEY", "RSA PUBLIC KEY");
    private static final Pattern ALGORITHMS = Pattern.compile("RSA.*|EC.*|Ed.*");
    private static final String CERTIFICATES_EXPECTED = "certificates in PEM";
    private static final String PRIVATE_KEY_EXPECTED = "an RSA, EC or EdDSA private key in PEM";
    private static final String PUBLIC_KEY_EXPECTED = "an RSA, EC or EdDSA public key or certificate in PEM";

    private final String option;
    private final Path path;
    private final byte[] bytes;

    PemFile(String option, Path path, byte[] bytes) {
        this.option = option;
        this.path = path;
        this.bytes = bytes;
    }

    /**
     * Reads a file of at most 1 MiB.
     *
     * @param option the setting that named the file; error messages start with it
     */
    public static PemFile read(String option, Path path) throws CredentialsException {
        try (InputStream in = TextFiles.open(path)) {
            return new PemFile(option, path, TextFiles.readBytes(in, path.toString(), FILE_BYTES_MAX));
        } catch (IOException unreadable) {
            throw new CredentialsException(option + ": " + unreadable.getMessage(), unreadable);
        }
    }

    /** The certificates in file order, at least one. Also reads DER and PKCS #7. */
    public List<X509Certificate> certificates() throws CredentialsException {
        List<PemObject> blocks = blocks();
        String cause = blocks.isEmpty()
                ? "a binary file that is not a DER certificate, such as PKCS #12"
                : "a malformed certificate, or one whose EC key has explicit parameters or a compressed point";
        List<X509Certificate> certificates = decode(cause, CERTIFICATES_EXPECTED, () -> {
            List<X509Certificate> found = new ArrayList<>();
            for (PemObject block : blocks) {
                if (CERTIFICATES.contains(block.getType())) {
                    found.addAll(x509(block.getContent()));
                } else if (block.getType().equals("TRUSTED CERTIFICATE")) {
                    found.addAll(unlessRejected(block.getContent()));
                }
            }
            return blocks.isEmpty() && isBinary() ? x509(bytes) : List.copyOf(found);
        });
        if (certificates.isEmpty()) {
            throw refuse(describe(blocks), CERTIFICATES_EXPECTED);
        }
        return certificates;
    }

    /** The first private key that is not encrypted: PKCS #8, PKCS #1 or SEC 1. */
    public PrivateKey privateKey() throws CredentialsException {
        List<PemObject> blocks = blocks();
        Optional<PemObject> key = blocks.stream()
                .filter(block -> PRIVATE_KEYS.contains(block.getType()) && !isEncrypted(block))
                .findFirst();
        if (key.isPresent()) {
            return (PrivateKey) key(key.get(), "private", PRIVATE_KEY_EXPECTED);
        }
        if (blocks.stream().anyMatch(PemFile::isEncrypted)) {
            throw refuse(
                    "the private key is encrypted",
                    "a key without a passphrase; write one with: openssl pkey -in FILE -out NEW_FILE");
        }
        throw refuse(describe(blocks), PRIVATE_KEY_EXPECTED);
    }

    /** The first public key, or else the key of the first certificate. */
    public PublicKey publicKey() throws CredentialsException {
        List<PemObject> blocks = blocks();
        for (PemObject block : blocks) {
            if (PUBLIC_KEYS.contains(block.getType())) {
                return (PublicKey) key(block, "public", PUBLIC_KEY_EXPECTED);
            }
        }
        if (blocks.stream().noneMatch(block -> CERTIFICATES.contains(block.getType()))) {
            throw refuse(describe(blocks), PUBLIC_KEY_EXPECTED);
        }
        return certificates().get(0).getPublicKey();
    }

    Path path() {
        return path;
    }

    int contentHash() {
        return Arrays.hashCode(bytes);
    }

    CredentialsException refuse(String cause, String expected) {
        return new CredentialsException(option + ": " + path + ": " + cause + " (expected: " + expected + ")");
    }

    private Key key(PemObject block, String kind, String expected) throws CredentialsException {
        String cause =
                "a malformed " + kind + " key, or an EC key that names no curve; convert explicit curve parameters"
                        + " with: openssl ec -param_enc named_curve";
        Key key = decode(cause, expected, () -> {
            String text = "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----"
                    .formatted(block.getType(), Base64.getEncoder().encodeToString(block.getContent()));
            JcaPEMKeyConverter converter = new JcaPEMKeyConverter();
            return switch (new PEMParser(new StringReader(text)).readObject()) {
                case PEMKeyPair pair -> converter.getPrivateKey(pair.getPrivateKeyInfo());
                case PrivateKeyInfo info -> converter.getPrivateKey(info);
                case Object info -> converter.getPublicKey(SubjectPublicKeyInfo.getInstance(info));
            };
        });
        if (!ALGORITHMS.matcher(key.getAlgorithm()).matches()) {
            throw refuse("a key of the unsupported algorithm " + key.getAlgorithm(), expected);
        }
        return key;
    }

    private List<PemObject> blocks() throws CredentialsException {
        return decode("a PEM block is incomplete or not base64", "BEGIN and END lines around base64", () -> {
            List<PemObject> blocks = new ArrayList<>();
            try (PemReader reader = new PemReader(new StringReader(normalized()))) {
                for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                    blocks.add(block);
                }
            }
            return blocks;
        });
    }

    /** Puts each boundary on a line of its own. Values that passed through JSON or a variable lose their line ends. */
    private String normalized() throws IOException {
        String text = new String(bytes, TextFiles.charsetOf(bytes));
        String unescaped = ESCAPED_LINE_END.matcher(text).replaceAll("\n");
        return BOUNDARY.matcher(unescaped)
                .replaceAll("\n$0\n")
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
    }

    private boolean isBinary() {
        return bytes.length > 0 && bytes[0] == DER_SEQUENCE;
    }

    private String describe(List<PemObject> blocks) {
        if (blocks.isEmpty()) {
            return isBinary() ? "a binary file, such as DER or PKCS #12" : "no PEM block";
        }
        String types = blocks.stream().map(PemObject::getType).distinct().collect(Collectors.joining(", "));
        return "contains only " + Printable.excerpt(types);
    }

    /** PKCS #8 has a block type for encrypted keys; the traditional formats have a Proc-Type header. */
    private static boolean isEncrypted(PemObject block) {
        return block.getType().equals("ENCRYPTED PRIVATE KEY")
                || (block.getType().endsWith("PRIVATE KEY")
                        && !block.getHeaders().isEmpty());
    }

    private static List<X509Certificate> x509(byte[] der) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    /** OpenSSL appends trust settings to the certificate. Field [0] lists the uses for which it is distrusted. */
    private static List<X509Certificate> unlessRejected(byte[] der) throws IOException, GeneralSecurityException {
        try (ASN1InputStream in = new ASN1InputStream(der)) {
            byte[] certificate = in.readObject().getEncoded();
            boolean rejected = in.readObject() instanceof ASN1Sequence settings
                    && Arrays.stream(settings.toArray())
                            .anyMatch(field -> field instanceof ASN1TaggedObject tagged && tagged.hasContextTag(0));
            return rejected ? List.of() : x509(certificate);
        }
    }

    private interface Decoding<T> {
        T run() throws IOException, GeneralSecurityException;
    }

    /** The parsers report bad input with unchecked exceptions too, and the JDK's recurses without a depth limit. */
    private <T> T decode(String cause, String expected, Decoding<T> decoding) throws CredentialsException {
        try {
            return decoding.run();
        } catch (IOException | GeneralSecurityException | RuntimeException | StackOverflowError malformed) {
            CredentialsException refused = refuse(cause, expected);
            refused.addSuppressed(malformed);
            throw refused;
        }
    }
}
