package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.Slowly.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs the Skein services of the Compose file as processes. */
@Tag(Host.TOOLS)
@Timeout(300)
class ComposeSystemTest {

    private final JsonNode services = DeployFiles.tree("compose/compose.yaml").get("services");

    @Test
    void threeRegionsStartAndOutliveTheLossOfOne(@TempDir Path directory) throws IOException {
        try (Host host = new Host(directory)) {
            container(host, "secrets").start(entrypoint("secrets")).succeeded();
            Map<Container, Host.Running> nodes = new LinkedHashMap<>();
            for (String name : List.of("us-a", "eu-a", "ap-a")) {
                Container node = container(host, name);
                host.name(node.address(), List.of(name));
                nodes.put(node, node.start(imageCommand()));
            }
            nodes.forEach((node, running) -> node.awaitReady(running, 7202, "/ready"));
            nodes.keySet().forEach(node -> assertEquals(200, node.status(7203, "/console")));
            nodes.keySet().forEach(node -> assertEquals(401, node.status(7203, "/console/state")));
            Container cli = container(host, "skein");
            eventually(() -> skein(cli, "status", "--check"));
            skein(cli, "publish", "greetings", "before the loss");

            nodes.values().iterator().next().process().destroyForcibly();

            skein(cli, "publish", "greetings", "after the loss", "--timeout", "60s");
            String read = skein(cli, "subscribe", "greetings", "--from-serial", "1", "--until-caught-up");
            assertTrue(read.contains("before the loss") && read.contains("after the loss"), read);
        }
    }

    private String skein(Container cli, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(entrypoint("skein"));
        command.addAll(List.of(arguments));
        return cli.start(command).succeeded();
    }

    private List<String> entrypoint(String service) {
        return DeployFiles.strings(services.get(service).get("entrypoint"));
    }

    /** ENTRYPOINT and CMD of the Dockerfile. */
    private static List<String> imageCommand() {
        return DeployFiles.text("Dockerfile")
                .lines()
                .filter(line -> line.matches("(ENTRYPOINT|CMD) .*"))
                .map(line -> DeployFiles.documents(line.replaceFirst("\\w+ ", "")))
                .flatMap(words -> DeployFiles.strings(words.get(0)).stream())
                .toList();
    }

    private Container container(Host host, String name) throws IOException {
        JsonNode service = services.get(name);
        Container container = new Container(host, name);
        service.path("environment")
                .properties()
                .forEach(each -> container.set(each.getKey(), each.getValue().asString()));
        for (String volume : DeployFiles.strings(service.get("volumes"))) {
            String[] parts = volume.split(":", -1);
            if (parts[0].startsWith(".")) {
                container.write(parts[1], DeployFiles.text("compose/" + parts[0]));
            } else {
                Path shared = Files.createDirectories(host.directory().resolve("volumes/" + parts[0]));
                Files.createDirectories(container.path(parts[1]).getParent());
                Files.createSymbolicLink(container.path(parts[1]), shared);
            }
        }
        return container;
    }
}
