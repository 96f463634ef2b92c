package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.Slowly.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.dist.deploy.Kubernetes.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes, started from what the chart renders for three regions, and scraped by a real Prometheus. */
@Tag(Host.TOOLS)
@Timeout(600)
class HelmClusterSystemTest {

    private static final String VALUES =
            """
            cluster:
              regions: [{name: us, founders: 1}, {name: eu, founders: 1}, {name: ap, founders: 1}]
              namespaces: [{name: default, shards: 4}]
            """;

    /**
     * Series that exist only with an identity provider or a consumer group, or after an event that is not caused here.
     */
    private static final Set<String> NOT_EXPECTED = Set.of(
            "skein_auth_jwks_consecutive_failures",
            "skein_rejected_total",
            "skein_shed_sessions_total",
            "skein_group_lag_messages",
            "skein_group_lag_seconds",
            "skein_group_in_flight",
            "skein_group_retrying",
            "skein_group_dead_letters");

    private static final String STORAGE = "StatefulSet";

    @Test
    void threeReleasesFormAClusterThatScalesRestartsAndIsMonitored(@TempDir Path directory) throws Exception {
        try (Host host = new Host(directory);
                Kubernetes kubernetes = new Kubernetes(host)) {
            Release us = Release.render(host, "us", VALUES + "storage: {replicas: 2}");
            Release eu = Release.render(host, "eu", VALUES + "storage: {replicas: 1}\nedge: {tlsSecret: web}");
            Release ap = Release.render(host, "ap", VALUES + "storage: {replicas: 1, zoneLookup: false}");
            createSecrets(host, kubernetes, List.of(us, eu, ap));

            Pod first = kubernetes.start(us, STORAGE, "skein-us-0", "us-east-1a");
            Pod european = kubernetes.start(eu, STORAGE, "skein-eu-0", "A_Zone.With-A-Name-Of-More-Than-32-Characters");
            Pod asian = kubernetes.start(ap, STORAGE, "skein-ap-0", "ap-south-1a");
            List.of(first, european, asian).forEach(Pod::awaitReady);
            Pod gateway = kubernetes.start(us, "Deployment", "skein-us-gateway-7d4b9c6f5-x2k8q", "us-east-1a");
            gateway.awaitReady();
            assertFalse(Files.exists(gateway.container().path("/etc/skein/tls/skein-us-0-key.pem")));
            first.exec("skein publish greetings 'through the gateway' --timeout 60s --only-given-endpoints"
                    + " --endpoints skein-us.messaging.svc.cluster.local:7201");

            Pod added = kubernetes.start(us, STORAGE, "skein-us-1", "us-east-1b");
            added.awaitReady();
            assertEquals(0, kubernetes.delete(asian), asian.running()::output);
            Pod moved = kubernetes.start(ap, STORAGE, "skein-ap-0", "ap-south-1a");
            moved.awaitReady();

            Prometheus prometheus = new Prometheus(host, List.of(first, added, european, moved, gateway));
            eventually(() -> assertTrue(prometheus.value("skein_shard_replicas{instance='skein-us-1'}") > 0));
            eventually(() -> assertEquals(3, prometheus.value("sum(skein_link_up{peer='skein-ap-0'})")));
            eventually(() -> first.exec("skein status --check"));
            String status = first.exec("skein status");
            assertTrue(status.contains("us-east-1b") && status.contains("a-zone-with-a-name-of-"), status);
            String read = first.exec("skein subscribe greetings --from-serial 1 --until-caught-up");
            assertTrue(read.contains("through the gateway"), read);
            assertEveryQueryFindsItsSeries(prometheus);
            eventually(() -> assertEquals("[]", prometheus.query("ALERTS").toString()));

            assertEquals(0, kubernetes.delete(gateway), gateway.running()::output);
            eventually(() -> assertEquals(1, prometheus.value("count(ALERTS{alertname='SkeinNodeDown'})")));
        }
    }

    private static void createSecrets(Host host, Kubernetes kubernetes, List<Release> releases) throws IOException {
        for (Release release : releases) {
            kubernetes.createCertificates(release);
        }
        kubernetes.createSecret("skein-root-key", Map.of("root.key", "root." + "0123456789abcdef".repeat(4)));
        Path tls = host.directory().resolve("tls");
        kubernetes.createSecret(
                "web",
                Map.of(
                        "tls.crt", Files.readString(tls.resolve("gateway-eu.pem")),
                        "tls.key", Files.readString(tls.resolve("gateway-eu-key.pem"))));
    }

    private static void assertEveryQueryFindsItsSeries(Prometheus prometheus) {
        List<String> waiting = new ArrayList<>(DeployFiles.dashboardQueries());
        DeployFiles.alertQueries().forEach(query -> waiting.addAll(DeployFiles.metricsIn(query)));
        eventually(() -> {
            for (String query : List.copyOf(waiting)) {
                if (!prometheus.query(query).isEmpty()
                        || DeployFiles.metricsIn(query).stream().anyMatch(NOT_EXPECTED::contains)) {
                    waiting.remove(query);
                }
            }
            assertEquals(List.of(), waiting, "queries without a result");
        });
    }
}
