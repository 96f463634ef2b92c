package dev.skein.systemtests.faults.participants;

import dev.skein.client.ClientTls;
import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NodeRecord;
import dev.skein.systemtests.cluster.UserTokens;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * How clients reach the nodes of a cluster with access control, through the WAN emulator.
 *
 * @param trust the certificate authority, if the cluster has TLS
 */
public record Access(LocalCluster cluster, Credential root, UserTokens tokens, Optional<Path> trust) {

    /** A change that waits longer is given up, so that it delays no later one. It may still take effect. */
    private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(10);

    String token(String user) {
        var caps = Map.of(
                "channels", RoomTraffic.NAMESPACE + ":*", "permissions", List.of("subscribe", "publish", "history"));
        return tokens.sign(user, Instant.now(), Map.of("caps", List.of(caps)));
    }

    /** A client that stays with its node, also when that is cut off. */
    SkeinClient connect(NodeRecord node, Credential credential) throws IOException {
        SkeinClientBuilder builder = SkeinClient.builder()
                .endpoints(node.client())
                .onlyGivenEndpoints(true)
                .followRoutes(false)
                .httpConnectProxy(cluster.clientProxy(node.region()))
                .credential(credential)
                .publishTimeout(PUBLISH_TIMEOUT)
                .closeTimeout(Duration.ZERO);
        return trust.map(ClientTls::trusting).map(builder::tls).orElse(builder).build();
    }

    URI webSocket(NodeRecord node) {
        return URI.create((trust.isPresent() ? "wss://" : "ws://") + node.edge() + "/connection/websocket");
    }

    URI feed(NodeRecord node, String path) {
        return URI.create((trust.isPresent() ? "https://" : "http://") + node.edge() + path);
    }

    HttpClient http(NodeRecord node) throws IOException {
        return http(ProxySelector.of(cluster.clientProxy(node.region())));
    }

    /** For feeds. The emulator is a CONNECT proxy, and the JDK does not tunnel plain HTTP requests. */
    HttpClient directHttp() throws IOException {
        return http(HttpClient.Builder.NO_PROXY);
    }

    private HttpClient http(ProxySelector proxy) throws IOException {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(proxy)
                .connectTimeout(PUBLISH_TIMEOUT);
        return (trust.isPresent() ? builder.sslContext(trusting(trust.get())) : builder).build();
    }

    private static SSLContext trusting(Path authority) throws IOException {
        try (InputStream pem = Files.newInputStream(authority)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trusted.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trusted.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException unusable) {
            throw new IOException(unusable);
        }
    }
}
