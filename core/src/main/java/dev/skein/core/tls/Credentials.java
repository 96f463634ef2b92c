package dev.skein.core.tls;

import dev.skein.core.Checks;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * What the files held at one moment: whole, and fit to be used together.
 *
 * @param chain this process's certificate first
 * @param keys presents the chain
 * @param trust believes in what the authorities signed; null: in nothing
 * @param fingerprint changes with any of the files
 */
record Credentials(
        List<X509Certificate> chain,
        X509ExtendedKeyManager keys,
        @Nullable X509ExtendedTrustManager trust,
        int fingerprint) {

    static final String ALIAS = "skein";

    private static final char[] NO_PASSWORD = new char[0];

    /**
     * Reads the files.
     *
     * @param prefix what the options' names start with, for messages
     */
    static Credentials read(String prefix, CredentialFiles files) throws CredentialsException {
        return read(prefix, files, null);
    }

    /** The same, but returns {@code previous} if the files have not changed: a key store is expensive to build. */
    static Credentials read(String prefix, CredentialFiles files, @Nullable Credentials previous)
            throws CredentialsException {
        PemFile certificate = PemFile.read(prefix + "certificate", files.certificate());
        PemFile key = PemFile.read(prefix + "key", files.key());
        Path trustFile = files.trust();
        PemFile trust = trustFile == null ? null : PemFile.read(prefix + "trust", trustFile);
        int fingerprint = Arrays.hashCode(
                new int[] {certificate.contentHash(), key.contentHash(), trust == null ? 0 : trust.contentHash()});
        if (previous != null && previous.fingerprint == fingerprint) {
            return previous;
        }
        KeyAndChain own = KeyAndChain.of(certificate, key);
        try {
            return new Credentials(
                    own.chain(),
                    keys(own.chain(), own.key()),
                    trust == null ? null : trust(trust.certificates()),
                    fingerprint);
        } catch (GeneralSecurityException | IOException unusable) {
            throw new CredentialsException(
                    Checks.text(prefix + "certificate", files.certificate(), "a certificate that TLS can use"),
                    unusable);
        }
    }

    X509Certificate own() {
        return chain.get(0);
    }

    Instant expires() {
        return own().getNotAfter().toInstant();
    }

    private static X509ExtendedKeyManager keys(List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        store.setKeyEntry(ALIAS, key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, NO_PASSWORD);
        return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
    }

    private static X509ExtendedTrustManager trust(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry("authority-" + i, authorities.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }
}
