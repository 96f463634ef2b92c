package dev.skein.dist.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.config.NodeConfig;
import dev.skein.server.config.SkeinConfig;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The Compose file agrees with the server's configuration keys, and with the files beside it. */
class ComposeFileTest {

    private final JsonNode services = DeployFiles.tree("compose/compose.yaml").get("services");

    @ParameterizedTest
    @ValueSource(strings = {"us-a", "eu-a", "ap-a"})
    void aNodeAcceptsItsConfigurationAndIsReachedAtWhatItAdvertises(String name) {
        JsonNode service = services.get(name);
        String yaml = Pattern.compile("\\$\\{(\\w+)}")
                .matcher(DeployFiles.text("compose/node.yaml"))
                .replaceAll(variable ->
                        service.get("environment").required(variable.group(1)).asString());

        SkeinConfig config = SkeinConfig.parse(yaml, name);

        NodeConfig node = config.node();
        assertEquals(name + ":7200", node.self().peer());
        assertTrue(config.cluster().seeds().contains(node.self().peer()));
        String edge = node.edge().orElseThrow().advertised().orElseThrow().replace("localhost", "127.0.0.1");
        assertTrue(DeployFiles.strings(service.get("ports")).contains(edge + ":7203"), edge);
        assertTrue(DeployFiles.text("compose/secrets.sh").contains(node.self().region() + "/" + name + "=" + name));
        assertTrue(DeployFiles.text("compose/prometheus.yaml").contains(name + ":7202"));
    }

    @Test
    void portsArePublishedOnLoopbackOnly() {
        for (JsonNode ports : services.findValues("ports")) {
            DeployFiles.strings(ports).forEach(port -> assertTrue(port.startsWith("127.0.0.1:"), port));
        }
    }

    @Test
    void everyMountedFileExists() {
        List<String> missing = services.findValues("volumes").stream()
                .flatMap(volumes -> DeployFiles.strings(volumes).stream())
                .filter(volume -> volume.startsWith("."))
                .filter(volume -> !Files.exists(DeployFiles.path("compose/" + volume.replaceFirst(":.*", ""))))
                .toList();
        assertEquals(List.of(), missing);
    }

    @Test
    void theImageAndTheChartUseTheSameUnprivilegedUser() {
        assertTrue(DeployFiles.text("Dockerfile").contains("\nUSER 10001:10001\n"));
        assertTrue(DeployFiles.text("helm/skein/templates/_pod.tpl").contains("runAsUser: 10001\n"));
    }
}
