package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.Slowly.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.certificates.CertificateAuthority;
import dev.skein.cli.certificates.CertificateRequest;
import dev.skein.cli.certificates.CertifiedKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import tools.jackson.databind.JsonNode;

/** A real etcd, API server and controller manager on a loopback address. */
final class ControlPlane {
    static final int PORT = 6443;
    private static final String CONTROLLERS =
            "statefulset,deployment,replicaset,disruption,job,serviceaccount,garbagecollector,root-ca-cert-publisher,pvc-protection";

    private final Host host;
    private final String address;
    private final String token = UUID.randomUUID().toString();
    private final HttpClient http;

    ControlPlane(Host host) throws Exception {
        this.host = host;
        this.address = host.newAddress();
        Instant from = Instant.now().minus(Duration.ofDays(1));
        Instant until = from.plus(Duration.ofDays(2));
        CertificateAuthority ca = CertificateAuthority.create("Kubernetes", from, until);
        CertifiedKey server = ca.issue(new CertificateRequest("api", List.of(), List.of(address), true, from, until));
        Path home = Files.createDirectories(host.directory().resolve(".kube"));
        Files.writeString(home.resolve("ca.crt"), ca.certified().certificate());
        Files.writeString(home.resolve("api.crt"), server.certificate());
        Files.writeString(home.resolve("api.key"), server.key());
        Files.writeString(home.resolve("tokens"), token + ",admin,admin,system:masters\n");
        Files.writeString(home.resolve("config"), """
        clusters: [{name: test, cluster: {server: "https://%s:%d", certificate-authority: ca.crt}}]
        users: [{name: test, user: {token: "%s"}}]
        contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
        current-context: test
        """.formatted(address, PORT, token, Release.NAMESPACE));
        http = HttpClient.newBuilder()
                .sslContext(trusting(ca.certified().certificate()))
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
        start("""
        etcd --data-dir etcd --unsafe-no-fsync --listen-peer-urls http://HOST:2380
        --listen-client-urls http://HOST:2379 --advertise-client-urls http://HOST:2379
        --initial-advertise-peer-urls http://HOST:2380 --initial-cluster default=http://HOST:2380""");
        Host.Running api = start("""
        kube-apiserver --etcd-servers http://HOST:2379 --bind-address HOST --advertise-address HOST
        --endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24 --authorization-mode RBAC
        --tls-cert-file .kube/api.crt --tls-private-key-file .kube/api.key --token-auth-file .kube/tokens
        --service-account-issuer test --service-account-key-file .kube/api.crt
        --service-account-signing-key-file .kube/api.key""");
        eventually(() -> assertEquals(200, send("GET", "/readyz", "").statusCode(), api::output));
        start(
                "kube-controller-manager --kubeconfig .kube/config --root-ca-file .kube/ca.crt --secure-port 0 --leader-elect=false --controllers "
                        + CONTROLLERS);
        host.shell("kubectl create namespace " + Release.NAMESPACE).succeeded();
    }

    String address() {
        return address;
    }

    JsonNode get(String path) {
        return call("GET", path, "");
    }

    /** Fails unless the request succeeds. */
    JsonNode call(String method, String path, String yaml) {
        HttpResponse<String> response = send(method, path, yaml);
        assertTrue(response.statusCode() < 300, response::body);
        return DeployFiles.JSON.readTree(response.body());
    }

    /** @param path absolute, or a core resource of the namespace */
    HttpResponse<String> send(String method, String path, String yaml) {
        String full = path.startsWith("/") ? path : "/api/v1/namespaces/" + Release.NAMESPACE + "/" + path;
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + address + ":" + PORT + full))
                .timeout(Duration.ofMinutes(1))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(
                        method,
                        HttpRequest.BodyPublishers.ofString(
                                yaml.isEmpty()
                                        ? ""
                                        : DeployFiles.documents(yaml).get(0).toString()))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    private Host.Running start(String command) throws IOException {
        return host.start(command.replace("HOST", address).split("\\s+"));
    }

    private static SSLContext trusting(String authority) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry(
                "ca",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(authority.getBytes(UTF_8))));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
