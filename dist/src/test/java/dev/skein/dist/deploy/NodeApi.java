package dev.skein.dist.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.skein.cli.certificates.CertificateAuthority;
import dev.skein.cli.certificates.CertificateRequest;
import dev.skein.cli.certificates.CertifiedKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A mock of the one request that the chart sends to the Kubernetes API server: {@code GET /api/v1/nodes/NAME}. */
final class NodeApi implements AutoCloseable {

    static final String ZONE_LABEL = "topology.kubernetes.io/zone";

    private static final String PATH = "/api/v1/nodes/";
    private static final String TOKEN = "test-token";

    /** The label's name also occurs in the managed fields. */
    private static final String NODE =
            """
            {"kind":"PartialObjectMetadata","metadata":{"labels":{"kubernetes.io/os":"linux"%s},\
            "managedFields":[{"fieldsV1":{"f:labels":{"f:topology.kubernetes.io/zone":{}}}}]}}""";

    private final Map<String, String> zones = new ConcurrentHashMap<>();
    private final String authority;
    private final HttpsServer server;

    NodeApi() throws IOException, GeneralSecurityException {
        Instant from = Instant.now().minus(Duration.ofDays(1));
        Instant until = from.plus(Duration.ofDays(2));
        CertificateAuthority ca = CertificateAuthority.create("Kubernetes", from, until);
        authority = ca.certified().certificate();
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(
                context(ca.issue(new CertificateRequest("api", List.of(), List.of("127.0.0.1"), true, from, until)))));
        server.createContext(PATH, this::respond);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** The files of a projected service account volume. */
    Map<String, String> serviceAccount() {
        return Map.of("token", TOKEN, "ca.crt", authority);
    }

    /** Returns the name of a new machine. With an empty zone, it has no such label. */
    String addMachine(String zone) {
        String name = "machine-" + zones.size();
        zones.put(name, zone);
        return name;
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!("Bearer " + TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            String zone = zones.get(exchange.getRequestURI().getPath().substring(PATH.length()));
            String label = zone.isEmpty() ? "" : ",\"" + ZONE_LABEL + "\":\"" + zone + "\"";
            byte[] body = NODE.formatted(label).getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static SSLContext context(CertifiedKey own) throws IOException, GeneralSecurityException {
        Certificate certificate = CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(own.certificate().getBytes(UTF_8)));
        byte[] key = Base64.getMimeDecoder().decode(own.key().replaceAll("-----[A-Z ]+-----", ""));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "api",
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
                new char[0],
                new Certificate[] {certificate});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
