package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.DeployFiles.elements;
import static dev.skein.dist.deploy.Slowly.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The life of three releases in one Kubernetes cluster, with real nodes. Each step continues the one before. */
@Tag(Host.TOOLS)
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HelmClusterSystemTest {
    private static final List<String> REGIONS = List.of("us", "eu", "ap");
    private static final String VALUES = """
        cluster:
          regions: [{name: us, founders: 1}, {name: eu, founders: 1}, {name: ap, founders: 1}]
          namespaces: [{name: default, shards: 4}]
        storage: {replicas: 1, minReadySeconds: 0, volume: {size: 1Gi, storageClass: growing}}
        gateways: {enabled: false, replicas: 1, autoscaling: {enabled: false}}
        backup: {location: "s3://backups/skein", keep: "0"}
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
            "skein_group_lost_messages",
            "skein_group_dead_letters");

    private static Host host;
    private static ControlPlane api;
    private static Kubelet kubelet;

    @BeforeAll
    static void install(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        host = new Host(directory);
        api = new ControlPlane(host);
        kubelet = new Kubelet(host, api);
        kubelet.zones.put("skein-eu-0", "A_Zone.With-A-Name-Of-More-Than-32-Characters");
        api.call(
                "POST",
                "/apis/storage.k8s.io/v1/storageclasses",
                "{metadata: {name: growing}, provisioner: test, allowVolumeExpansion: true}");
        Release.createSecrets(host, REGIONS);
        host.shell("kubectl create secret tls web --cert tls/gateway-eu.pem --key tls/gateway-eu-key.pem")
                .succeeded();
        Files.writeString(directory.resolve("values.yaml"), VALUES);
        for (var release : Map.of(
                        "us", "gateways.enabled=true", "eu", "edge.tlsSecret=web", "ap", "storage.zoneLookup=false")
                .entrySet()) {
            host.start(
                            "helm",
                            "install",
                            release.getKey(),
                            Release.CHART,
                            "--values=values.yaml",
                            "--set=region=" + release.getKey() + "," + release.getValue())
                    .succeeded();
        }
        kubelet.awaitStorage(3);
    }

    @AfterAll
    static void stop() {
        if (kubelet != null) {
            kubelet.close();
        }
        host.close();
    }

    @Test
    @Order(1)
    void clientsPublishThroughTheGateway() throws IOException {
        eventually(() -> assertTrue(kubelet.pod("skein-us-gateway").passes("readinessProbe")));
        assertFalse(
                Files.exists(kubelet.pod("skein-us-gateway").container().path("/etc/skein/tls/skein-us-0-key.pem")));
        skein(
                "publish greetings 'through the gateway' --timeout 60s --only-given-endpoints --endpoints skein-us.messaging.svc.cluster.local:7201");
        assertTrue(skein("status").contains("a-zone-with-a-name-of-"));
    }

    @Test
    @Order(2)
    void theCronJobsBackUpAndPrune() throws IOException {
        S3Server s3 = new S3Server(host);
        Map<String, String> secret = new HashMap<>(s3.variables());
        secret.put(
                "SKEIN_API_KEY",
                DeployFiles.JSON
                        .readTree(skein("keys create --label backups --allow 'backup=*' --json"))
                        .get("key")
                        .asString());
        api.call(
                "POST",
                "secrets",
                "{metadata: {name: skein-backup}, stringData: " + DeployFiles.JSON.valueToTree(secret) + "}");
        assertTrue(runJob("first", "backup").contains("full"));
        assertTrue(runJob("second", "backup").contains("incremental"));
        assertTrue(runJob("third", "prune").contains("Increments removed: 1"));
        String deadlines = "{.items[*].spec.jobTemplate.spec.activeDeadlineSeconds}";
        assertEquals(
                "21600 172800",
                host.shell("kubectl get cronjobs --output 'jsonpath=" + deadlines + "'")
                        .succeeded()
                        .strip());
    }

    @Test
    @Order(3)
    void aGatewayWithoutItsKeysReplacesNoWorkingOne() throws IOException {
        Pod working = kubelet.pod("skein-us-gateway");
        upgrade(
                        "us",
                        "gateways.config.access.tokens.audience=skein,gateways.config.access.tokens.issuer=test,gateways.config.access.tokens.jwksUrl=https://"
                                + host.newAddress() + ":8443/keys")
                .succeeded();
        eventually(() -> {
            Pod next = kubelet.pods("skein-us-gateway").stream()
                    .filter(pod -> !pod.equals(working))
                    .findFirst()
                    .orElseThrow();
            assertEquals(200, next.container().status(7202, "/ready"), next.running()::output);
            assertFalse(next.passes("readinessProbe"));
        });
        assertTrue(working.passes("readinessProbe"));
        host.start("helm", "rollback", "us").succeeded();
        eventually(() -> assertEquals(List.of(working), kubelet.pods("skein-us-gateway")));
    }

    @Test
    @Order(4)
    void aStoppedProcessFailsItsLivenessProbeAndRaisesAnAlert() throws IOException {
        Pod gateway = kubelet.pod("skein-us-gateway");
        Prometheus prometheus = new Prometheus(
                host,
                List.of(kubelet.pod("skein-us-0"), kubelet.pod("skein-eu-0"), kubelet.pod("skein-ap-0"), gateway));
        skein("subscribe greetings --from-serial 1 --until-caught-up");
        assertEveryQueryFindsItsSeries(prometheus);
        eventually(() -> assertEquals("[]", prometheus.query("ALERTS").toString()));
        assertEquals((4096 * 3 / 10) << 20, prometheus.value("skein_jvm_memory_direct_max{instance='skein-us-0'}"));
        assertTrue(prometheus.value("min(skein_jvm_memory_direct_used)") > 0);
        assertTrue(gateway.passes("livenessProbe"));

        host.shell("kill -STOP " + gateway.running().process().pid()).succeeded();
        assertFalse(gateway.passes("livenessProbe"));
        eventually(() -> assertEquals(1, prometheus.value("count(ALERTS{alertname='SkeinNodeDown'})")));
        host.shell("kill -CONT " + gateway.running().process().pid()).succeeded();
        prometheus.stop();
    }

    @Test
    @Order(5)
    void whileOneVoterIsDownNoOtherIsEvictedOrUpdatedAndThenTheyTakeTurns() throws IOException {
        kubelet.awaitStorage(3);
        List<Pod> before = REGIONS.stream()
                .map(region -> kubelet.pod("skein-" + region + "-0"))
                .toList();
        kubelet.downMax.set(0);
        kubelet.held.add("skein-ap-0");
        eventually(() -> assertEquals(201, evict("skein-ap-0")));
        assertEquals(List.of(429, 429), List.of(evict("skein-us-0"), evict("skein-eu-0")));
        for (String region : REGIONS) {
            upgrade(region, "storage.config.catchUpBytesPerSecond=32MiB").succeeded();
        }
        awaitOutput("skein-us-updater", "skein-us-0 is not safe to stop: shard default/0 would keep 1 of its 3 voters");

        kubelet.held.clear();

        before.forEach(pod -> assertEquals(0, pod.running().exitCode(), pod.running()::output));
        kubelet.awaitStorage(3);
        assertEquals(1, kubelet.downMax.get());
    }

    @Test
    @Order(6)
    void deletedPodsKeepRunningUntilItIsSafeToStopAndThenTakeTurns() throws IOException {
        List<Pod> others = List.of(kubelet.pod("skein-us-0"), kubelet.pod("skein-eu-0"));
        kubelet.held.add("skein-ap-0");
        api.call("DELETE", "pods/skein-ap-0", "");
        eventually(() -> assertEquals(List.of(), kubelet.pods("skein-ap-0")));

        others.forEach(pod -> api.call("DELETE", "pods/" + pod.name(), ""));
        others.forEach(pod -> eventually(() -> assertTrue(pod.hookOutput().contains("Waiting"))));
        skein("publish greetings 'with two voters' --timeout 60s");
        assertTrue(others.stream().allMatch(pod -> pod.passes("readinessProbe")));

        kubelet.held.clear();
        eventually(() -> assertFalse(
                others.stream().allMatch(pod -> pod.running().process().isAlive())));
        assertTrue(others.stream().anyMatch(pod -> pod.passes("readinessProbe")));
        others.forEach(pod -> assertEquals(0, pod.running().exitCode()));
        kubelet.awaitStorage(3);
    }

    @Test
    @Order(7)
    void aRegionGrowsAndSoDoItsVolumes() throws IOException {
        Pod first = kubelet.pod("skein-us-0");
        upgrade("us", "storage.replicas=2,storage.volume.size=1500Mi").succeeded();
        kubelet.awaitStorage(4);
        eventually(() -> assertEquals(
                List.of("1Gi", "1Gi", "1500Mi", "1500Mi"),
                elements(api.get("persistentvolumeclaims").get("items")).stream()
                        .map(claim ->
                                claim.at("/spec/resources/requests/storage").asString())
                        .toList()));
        assertEquals(first, kubelet.pod("skein-us-0"));
    }

    @Test
    @Order(8)
    void aBadConfigurationStopsAtOnePodAndIsRolledBack() throws IOException {
        Pod first = kubelet.pod("skein-us-0");
        upgrade("us", "storage.config.misspelt=1").succeeded();
        awaitOutput("skein-us-1", "misspelt");
        host.start("helm", "rollback", "us").succeeded();
        kubelet.awaitStorage(4);
        assertEquals(first, kubelet.pod("skein-us-0"));
    }

    @Test
    @Order(9)
    void aRegionShrinksOnlyAfterItsNodeIsRemoved() throws IOException {
        eventually(() -> assertFalse(host.shell("kubectl get statefulset skein-us --output yaml")
                .succeeded()
                .contains("replicas-min")));
        assertRefused(
                "storage.replicas: 1 (expected: at least 2; run `skein remove skein-us-1` first)",
                upgrade("us", "storage.replicas=1"));
        assertRefused("Run `skein remove`", host.shell("kubectl scale statefulset skein-us --replicas 0"));
        assertRefused(
                "Run `skein remove`", host.shell("kubectl patch statefulset skein-us --patch 'spec: {replicas: 1}'"));

        skein("remove skein-us-1");

        eventually(() -> upgrade("us", "storage.replicas=1").succeeded());
        kubelet.awaitStorage(3);
        eventually(() -> skein("status --check"));
        assertTrue(skein("history greetings").contains("through the gateway"));
    }

    @Test
    @Order(10)
    void aMachineWithoutAZoneIsNamedAndItsPodCanBeScaledAway() throws IOException {
        kubelet.zones.put("skein-eu-1", "");
        upgrade("eu", "storage.replicas=2").succeeded();
        awaitOutput("skein-eu-1", "(expected: a label of the Kubernetes node machine-skein-eu-1)");
        eventually(() -> upgrade("eu", "storage.replicas=1").succeeded());
    }

    private static Host.Running upgrade(String region, String values) throws IOException {
        return host.start("helm", "upgrade", region, Release.CHART, "--reuse-values", "--set", values);
    }

    private static String skein(String arguments) throws IOException {
        return kubelet.pod("skein-us-0").exec("skein " + arguments);
    }

    private static int evict(String pod) {
        return api.send(
                        "POST",
                        "pods/" + pod + "/eviction",
                        "{apiVersion: policy/v1, kind: Eviction, metadata: {name: " + pod + "}}")
                .statusCode();
    }

    private static String runJob(String name, String cronJob) throws IOException {
        host.shell("kubectl create job " + name + " --from cronjob/skein-us-" + cronJob)
                .succeeded();
        eventually(() -> kubelet.pod(name));
        return kubelet.pod(name).running().succeeded();
    }

    private static void awaitOutput(String pod, String text) {
        eventually(() -> {
            String output = kubelet.pod(pod).running().output();
            assertTrue(output.contains(text), output);
        });
    }

    private static void assertRefused(String text, Host.Running command) {
        assertEquals(1, command.exitCode(), command::output);
        assertTrue(command.output().contains(text), command::output);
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
