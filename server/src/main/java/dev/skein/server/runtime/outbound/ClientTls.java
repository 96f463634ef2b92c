package dev.skein.server.runtime.outbound;

import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import org.asynchttpclient.AsyncHttpClientConfig;
import org.asynchttpclient.SslEngineFactory;

/** Verifies a server's certificate and name. Without a trust file, the {@code javax.net.ssl} properties apply. */
final class ClientTls implements SslEngineFactory {
    private final SSLContext context;

    ClientTls(String trustOption, Optional<Path> trust) throws CredentialsException {
        try {
            context = trust.isEmpty() ? SSLContext.getDefault() : trusting(PemFile.read(trustOption, trust.get()));
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IllegalStateException(trustOption + ": cannot set up TLS: " + unusable.getMessage(), unusable);
        }
    }

    @Override
    public SSLEngine newSslEngine(AsyncHttpClientConfig config, String host, int port) {
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    private static SSLContext trusting(PemFile file)
            throws CredentialsException, GeneralSecurityException, IOException {
        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        for (X509Certificate each : file.certificates()) {
            authorities.setCertificateEntry("authority-" + authorities.size(), each);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
