package dev.skein.server.access.keys;

import com.nimbusds.jose.util.DefaultResourceRetriever;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import dev.skein.core.text.Sizes;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PemFile;
import dev.skein.server.config.KeySource;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Downloads a JWK set over HTTPS, with a size limit and a deadline. Follows redirects to HTTPS only. Blocks. */
final class JwksFetcher {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String issuer;
    private final KeySource.JwksUrl config;
    private final Duration timeout;

    JwksFetcher(String issuer, KeySource.JwksUrl config) throws AccessFileException {
        this(issuer, config, TIMEOUT);
    }

    /** Checks the trust file. It is read again for each fetch, so it can be replaced. */
    JwksFetcher(String issuer, KeySource.JwksUrl config, Duration timeout) throws AccessFileException {
        this.issuer = issuer;
        this.config = config;
        this.timeout = timeout;
        if (config.trust().isPresent()) {
            sockets();
        }
    }

    /** The setting and the URL, for messages. The query is left out, because it may hold an API key. */
    String source() {
        URI url = config.url();
        return issuer + ".jwksUrl: https://" + url.getRawAuthority() + url.getRawPath();
    }

    String fetch() throws AccessFileException {
        int millis = (int) timeout.toMillis();
        DeadlineSockets sockets = new DeadlineSockets(sockets(), timeout);
        DefaultResourceRetriever retriever =
                new DefaultResourceRetriever(millis, millis, KeySet.BYTES_MAX, true, sockets);
        retriever.setHeaders(Map.of("Accept", List.of("application/json, application/jwk-set+json")));
        try {
            return retriever.retrieveResource(config.url().toURL()).getContent();
        } catch (IOException failed) {
            throw new AccessFileException(source() + ": " + describe(failed, sockets.isExpired()), failed);
        }
    }

    private String describe(IOException failure, boolean expired) {
        String message = Printable.escape(String.valueOf(failure.getMessage()).replaceAll("\\?\\S*", ""));
        if (expired || failure instanceof SocketTimeoutException) {
            return "no complete response within " + Durations.format(timeout);
        }
        if (failure instanceof SSLException) {
            return "TLS failed: " + message + " (expected: an HTTPS server with a trusted certificate; see jwksTrust)";
        }
        if (failure instanceof UnknownHostException) {
            return "the host name does not resolve";
        }
        if (failure instanceof FileNotFoundException) {
            return "HTTP 404 or 410 (expected: the jwks_uri of the identity provider)";
        }
        return message.startsWith("Exceeded configured input limit")
                ? "too large (expected: at most " + Sizes.format(KeySet.BYTES_MAX) + ")"
                : "the request failed: " + message;
    }

    private SSLSocketFactory sockets() throws AccessFileException {
        try {
            if (config.trust().isEmpty()) {
                return SSLContext.getDefault().getSocketFactory();
            }
            KeyStore authorities = KeyStore.getInstance("PKCS12");
            authorities.load(null, null);
            for (X509Certificate each :
                    PemFile.read(issuer + ".jwksTrust", config.trust().get()).certificates()) {
                authorities.setCertificateEntry("authority-" + authorities.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (CredentialsException unreadable) {
            throw new AccessFileException(String.valueOf(unreadable.getMessage()), unreadable);
        } catch (GeneralSecurityException | IOException unusable) {
            throw new AccessFileException(source() + ": cannot set up TLS: " + unusable.getMessage(), unusable);
        }
    }
}
