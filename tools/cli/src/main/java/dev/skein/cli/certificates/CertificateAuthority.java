package dev.skein.cli.certificates;

import dev.skein.core.Checks;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.KeyAndChain;
import dev.skein.core.tls.PemFile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** Signs certificates for trying things out. New keys are EC keys on P-256. */
public final class CertificateAuthority {

    private static final SecureRandom RANDOM = new SecureRandom();

    private final PrivateKey key;
    private final X509CertificateHolder certificate;

    private CertificateAuthority(PrivateKey key, X509CertificateHolder certificate) {
        this.key = key;
        this.certificate = certificate;
    }

    /** A new authority. */
    public static CertificateAuthority create(String name, Instant from, Instant until) {
        try {
            KeyPair pair = keyPair();
            X500Name subject = distinguishedName(name);
            X509v3CertificateBuilder builder = builder(subject, subject, pair.getPublic(), from, until)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
            return new CertificateAuthority(pair.getPrivate(), sign(builder, pair.getPrivate()));
        } catch (GeneralSecurityException | IOException | OperatorCreationException impossible) {
            throw new IllegalStateException("every Java platform has EC on P-256", impossible);
        }
    }

    /**
     * An existing authority, made by this class or by another tool.
     *
     * @throws IllegalArgumentException naming the file that cannot be used
     */
    public static CertificateAuthority read(Path directory, String name) throws IOException {
        Path file = CertifiedKey.certificateFile(directory, name);
        try {
            KeyAndChain read = KeyAndChain.of(
                    PemFile.read("CA certificate", file),
                    PemFile.read("CA key", CertifiedKey.keyFile(directory, name)));
            X509Certificate own = read.chain().get(0);
            Checks.check(own.getBasicConstraints() >= 0, "CA certificate", file, "a certificate with CA:TRUE");
            return new CertificateAuthority(read.key(), new X509CertificateHolder(own.getEncoded()));
        } catch (CredentialsException | GeneralSecurityException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        }
    }

    /** The authority's own certificate, to be trusted, and its key, to be kept. */
    public CertifiedKey certified() {
        try {
            return CertifiedKey.of(certificate.getEncoded(), key.getEncoded());
        } catch (IOException impossible) {
            throw new IllegalStateException("a parsed certificate can be encoded", impossible);
        }
    }

    /** A new key with a certificate of this authority. */
    public CertifiedKey issue(CertificateRequest request) {
        try {
            KeyPair pair = keyPair();
            X509v3CertificateBuilder builder = builder(
                    certificate.getSubject(),
                    distinguishedName(request.name()),
                    pair.getPublic(),
                    request.from(),
                    request.until());
            addExtensions(builder, request);
            return CertifiedKey.of(
                    sign(builder, key).getEncoded(), pair.getPrivate().getEncoded());
        } catch (GeneralSecurityException | IOException | OperatorCreationException unusable) {
            throw new IllegalStateException("cannot sign with the CA's " + key.getAlgorithm() + " key", unusable);
        }
    }

    private void addExtensions(X509v3CertificateBuilder builder, CertificateRequest request) throws IOException {
        KeyPurposeId[] purposes = request.server()
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        SubjectKeyIdentifier authority = SubjectKeyIdentifier.fromExtensions(certificate.getExtensions());
        if (authority != null) {
            // Strict verifiers, such as openssl verify -x509_strict, require it.
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(authority.getKeyIdentifier()));
        }
        List<GeneralName> names = new ArrayList<>();
        request.uris().forEach(uri -> names.add(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
        request.hosts().forEach(host -> names.add(hostName(host)));
        if (!names.isEmpty()) {
            builder.addExtension(
                    Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
        }
    }

    private static GeneralName hostName(String host) {
        boolean literal = host.contains(":") || host.matches("[0-9.]*");
        Checks.check(!literal || IPAddress.isValid(host), "host", host, "a name or an IP address, without a port");
        return new GeneralName(literal ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey subjectKey, Instant from, Instant until)
            throws GeneralSecurityException, IOException {
        BigInteger serial = new BigInteger(127, RANDOM).setBit(120);
        return new JcaX509v3CertificateBuilder(issuer, serial, Date.from(from), Date.from(until), subject, subjectKey)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(subjectKey));
    }

    private static X509CertificateHolder sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws OperatorCreationException {
        String algorithm = key instanceof EdECKey edwards
                ? edwards.getParams().getName()
                : key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
        return builder.build(new JcaContentSignerBuilder(algorithm).build(key));
    }

    private static X500Name distinguishedName(String commonName) {
        return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
    }

    private static KeyPair keyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }
}
