package dev.skein.dist.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What helm and promtool say about the files, and what the chart renders. No node starts. */
@Tag(Host.TOOLS)
class HelmChartSystemTest {

    private static final String URL = "https://us.example:8443/live/";
    private static final String PUBLIC = "cluster: {regions: [{name: us, founders: 3, publicUrl: '" + URL + "'}]}\n";

    private Host host;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        host = new Host(directory);
    }

    @AfterEach
    void close() {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void helmFindsNoProblem() throws IOException {
        host.start("helm", "lint", "--strict", Release.CHART, "--set", "region=us,monitoring.podMonitor=true")
                .succeeded();
    }

    @Test
    void everyAlertIsSilentWhenHealthyAndFiresOnItsFault() throws IOException {
        String rules = DeployFiles.path("monitoring/alerts.yaml").toString();
        host.start("promtool", "check", "rules", rules).succeeded();
        host.start("promtool", "test", "rules", rules.replace(".yaml", "-test.yaml"))
                .succeeded();
    }

    @Test
    void eachRoleHasOneDisruptionBudgetAndSpreadsOverZones() throws IOException {
        Release release = Release.render(host, "us", "");
        for (String kind : List.of("StatefulSet", "Deployment")) {
            JsonNode pod = release.all(kind).get(0).at("/spec/template");
            assertEquals(1, release.selecting(kind, pod).size());
            assertEquals(1, release.selecting("PodDisruptionBudget", pod).size());
            assertEquals(
                    Kubelet.ZONE_LABEL,
                    pod.at("/spec/topologySpreadConstraints/0/topologyKey").asString());
        }
    }

    @Test
    void onlyTheAutoscalerSetsTheNumberOfGateways() throws IOException {
        Release release = Release.render(host, "us", "");
        JsonNode scaler = release.all("HorizontalPodAutoscaler").get(0).get("spec");
        JsonNode gateways =
                release.get("Deployment", scaler.at("/scaleTargetRef/name").asString());
        assertFalse(gateways.get("spec").has("replicas"));
        assertEquals("600m", scaler.at("/metrics/0/pods/target/averageValue").asString());
    }

    @Test
    void withoutGatewaysClientsReachTheStorageNodes() throws IOException {
        Release release = Release.render(host, "us", "gateways: {enabled: false}");
        JsonNode pod = release.get("StatefulSet", "skein-us").at("/spec/template");
        assertEquals(release.all("Service"), release.selecting("Service", pod));
        assertEquals(List.of(release.get("Deployment", "skein-us-updater")), release.all("Deployment"));
    }

    @Test
    void browsersAreToldOnlyThePublicUrlByThePodsBehindIt() throws IOException {
        Release unset = Release.render(host, "us", "");
        assertEquals("", advertised(unset, "gateway") + advertised(unset, "storage"));
        assertEquals(List.of(), unset.all("Ingress"));

        Release set = Release.render(host, "us", PUBLIC);
        assertEquals(URL, advertised(set, "gateway"));
        assertEquals("", advertised(set, "storage"));
        assertEquals(URL, advertised(Release.render(host, "us", PUBLIC + "gateways: {enabled: false}"), "storage"));
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ' /live/api'"})
    void theIngressRoutesWhatBrowsersNeedAndTheApiOnRequest(boolean api, String more) throws IOException {
        String values = PUBLIC + "edge: {ingress: {enabled: true, tlsSecret: web, api: " + api + "}}";
        Release release = Release.render(host, "us", values);
        JsonNode spec = release.get("Ingress", "skein-us-edge").get("spec");
        assertEquals(
                "/live/connection /live/emulation /live/events /live/poll /live/health" + more,
                String.join(" ", spec.findValuesAsString("path")));
        assertEquals("us.example", spec.at("/rules/0/host").asString());
        assertEquals(
                DeployFiles.documents("{hosts: [us.example], secretName: web}"), DeployFiles.elements(spec.get("tls")));
        JsonNode backend = spec.findValue("service");
        JsonNode service = release.get("Service", backend.get("name").asString());
        assertEquals(service.at("/spec/ports/0/name"), backend.at("/port/name"));
    }

    @Test
    void onGkeTheLoadBalancerKeepsWebSocketsOpen() throws IOException {
        assertEquals(List.of(), Release.render(host, "us", "").all("BackendConfig"));

        String rendered = Release.template(host, "us", "", "--api-versions", "cloud.google.com/v1/BackendConfig")
                .succeeded();
        Release release = new Release(DeployFiles.documents(rendered), "");

        assertEquals(
                86_400,
                release.get("BackendConfig", "skein-us-edge")
                        .at("/spec/timeoutSec")
                        .asInt());
        JsonNode annotations = release.get("Service", "skein-us-edge").at("/metadata/annotations");
        assertEquals(
                "{\"default\":\"skein-us-edge\"}",
                annotations.path("cloud.google.com/backend-config").asString());
    }

    @Test
    void scalingRestartsNoPodButANewConfigurationDoes() throws IOException {
        JsonNode before = storagePod("");
        assertEquals(before, storagePod("storage: {replicas: 5}"));
        assertNotEquals(before, storagePod("storage: {config: {catchUpBytesPerSecond: 8MiB}}"));
    }

    @Test
    void theRulesAndTheDashboardAreInstalledUnchanged() throws IOException {
        String files = "monitoring.rules=%s,monitoring.dashboard=%s"
                .formatted(DeployFiles.path("monitoring/alerts.yaml"), DeployFiles.path("monitoring/dashboard.json"));
        String rendered = Release.template(host, "us", "", "--set-file", files).succeeded();
        Release release = new Release(DeployFiles.documents(rendered), "");
        assertEquals(
                DeployFiles.tree("monitoring/alerts.yaml"),
                release.get("PrometheusRule", "skein-us").get("spec"));
        JsonNode dashboard = release.get("ConfigMap", "skein-us-dashboard").at("/data/skein.json");
        assertEquals(DeployFiles.tree("monitoring/dashboard.json"), DeployFiles.JSON.readTree(dashboard.asString()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    mars | {}                                           | region: mars (expected: one of us, eu, ap)
                    us   | storage: {replicas: 2}                       | storage.replicas: 2 (expected: at least 3
                    us   | storage: {replica: 4}                        | replica
                    us   | gateways: {autoscaling: {minReplicas: 30}}   | minReplicas: 30 (expected: at most
                    us   | edge: {ingress: {enabled: true}}             | publicUrl: missing (expected: a URL
                    us   | cluster: {regions: [{name: us, founders: 0, publicUrl: us.example}]} | publicUrl
                    us   | cluster: {regions: [{name: us, founders: 0, namespace: x}]} | namespace: messaging (expected: x
                    """)
    void valuesThatCannotWorkAreRefused(String region, String values, String message) throws IOException {
        Host.Running helm = Release.template(host, region, values);
        assertEquals(1, helm.exitCode());
        assertTrue(helm.output().contains(message), helm::output);
    }

    private static String advertised(Release release, String role) {
        JsonNode file = release.get("ConfigMap", "skein-us-" + role).at("/data/node.yaml");
        JsonNode config = DeployFiles.documents(file.asString()).get(0);
        return config.at("/node/edge/advertised").asString();
    }

    private JsonNode storagePod(String values) throws IOException {
        return Release.render(host, "us", values).get("StatefulSet", "skein-us").at("/spec/template");
    }
}
