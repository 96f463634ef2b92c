package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.Slowly.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades three regions from a released chart, which it reads from the git history. All pods run this build. */
@Tag(Host.TOOLS)
class HelmUpgradeSystemTest {
    private static final String RELEASE = "c790b26f";
    private static final List<String> REGIONS = List.of("us", "eu", "ap");
    private static final String VALUES = """
        cluster:
          regions: [{name: us, founders: 1}, {name: eu, founders: 1}, {name: ap, founders: 1}]
          namespaces: [{name: default, shards: 4}]
        storage: {replicas: 1, minReadySeconds: 0, volume: {size: 1Gi}}
        gateways: {enabled: false}
        """;

    /** With {@code --reuse-values}, the chart gets none of the defaults that were added since the release. */
    @Test
    @Timeout(900)
    void regionsThatAreUpgradedTogetherRestartInTurnAndShareOneBudget(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        try (Host host = new Host(directory);
                Kubelet kubelet = new Kubelet(host, new ControlPlane(host))) {
            installReleasedChart(host);
            kubelet.awaitStorage(3);
            kubelet.pod("skein-us-0").exec("skein publish greetings before --timeout 60s");
            List<Pod> before = REGIONS.stream()
                    .map(region -> kubelet.pod("skein-" + region + "-0"))
                    .toList();
            kubelet.downMax.set(0);

            for (String region : REGIONS) {
                host.start("helm", "upgrade", region, Release.CHART, "--reuse-values")
                        .succeeded();
            }

            for (Pod pod : before) {
                eventually(() -> assertFalse(pod.running().process().isAlive(), pod.name()));
                assertEquals(0, pod.running().exitCode(), pod.running()::output);
            }
            kubelet.awaitStorage(3);
            assertEquals(1, kubelet.downMax.get());
            assertEquals(
                    "poddisruptionbudget.policy/skein-storage",
                    host.shell("kubectl get pdb --output name").succeeded().strip());
            assertTrue(kubelet.pod("skein-eu-0").exec("skein history greetings").contains("before"));
        }
    }

    private static void installReleasedChart(Host host) throws IOException {
        String repository = DeployFiles.path("..").toString();
        String archive = host.directory().resolve("released.tar").toString();
        host.start("git", "-C", repository, "archive", "--output", archive, RELEASE, "deploy/helm/skein")
                .succeeded();
        host.start("tar", "-xf", archive).succeeded();
        Release.createSecrets(host, REGIONS);
        Files.writeString(host.directory().resolve("values.yaml"), VALUES);
        for (String region : REGIONS) {
            host.start("helm", "install", region, "deploy/helm/skein", "--values=values.yaml", "--set=region=" + region)
                    .succeeded();
        }
    }
}
