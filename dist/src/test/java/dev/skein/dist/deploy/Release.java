package dev.skein.dist.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The resources that {@code helm template} renders for one region.
 *
 * @param certificateCommands what the chart's notes tell the operator to run
 */
record Release(List<JsonNode> resources, String certificateCommands) {

    static final String CHART = DeployFiles.path("helm/skein").toString();
    static final String NAMESPACE = "messaging";

    /** Helm renders notes only when it installs. This template, added to a copy of the chart, shows the commands. */
    private static final String NOTES = """
            kind: Notes
            metadata: {name: notes}
            commands: {{ include "skein.certificateCommands" . | toJson }}
            """;

    /** @param values the text of a values file */
    static Release render(Host host, String region, String values) throws IOException {
        List<JsonNode> resources =
                DeployFiles.documents(template(host, region, values).succeeded());
        return new Release(
                resources,
                find(resources, "Notes", "notes").orElseThrow().get("commands").asString());
    }

    /** Creates the certificates as the chart's notes say, and the root key. */
    static void createSecrets(Host host, List<String> regions) throws IOException {
        for (String region : regions) {
            host.shell(render(host, region, "").certificateCommands()).succeeded();
        }
        host.shell("kubectl create secret generic skein-root-key --from-literal root.key=root."
                        + "0123456789abcdef".repeat(4))
                .succeeded();
    }

    static Host.Running template(Host host, String region, String values, String... options) throws IOException {
        Path chart = host.directory().resolve("chart");
        if (!Files.exists(chart)) {
            host.start("cp", "-R", CHART, chart.toString()).succeeded();
            Files.writeString(chart.resolve("templates/notes.yaml"), NOTES);
        }
        Path file = Files.writeString(Files.createTempFile(host.directory(), "values", ".yaml"), values);
        List<String> command = new ArrayList<>(List.of("helm", "template", "release", chart.toString()));
        command.addAll(List.of("--namespace", NAMESPACE, "--kube-version", "1.30.0"));
        command.addAll(List.of("--values", file.toString(), "--set", "region=" + region));
        command.addAll(List.of(options));
        return host.start(command.toArray(String[]::new));
    }

    JsonNode get(String kind, String name) {
        return find(resources, kind, name).orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }

    List<JsonNode> all(String kind) {
        return resources.stream()
                .filter(resource -> resource.get("kind").asString().equals(kind))
                .toList();
    }

    /** The resources of a kind whose selector matches a pod template. */
    List<JsonNode> selecting(String kind, JsonNode template) {
        return all(kind).stream()
                .filter(resource -> selects(resource, template))
                .toList();
    }

    static boolean selects(JsonNode resource, JsonNode pod) {
        JsonNode selector = resource.at("/spec/selector");
        return (selector.has("matchLabels") ? selector.get("matchLabels") : selector)
                .properties().stream()
                        .allMatch(label -> label.getValue()
                                .equals(pod.at("/metadata/labels").get(label.getKey())));
    }

    private static Optional<JsonNode> find(List<JsonNode> resources, String kind, String name) {
        return resources.stream()
                .filter(resource -> resource.get("kind").asString().equals(kind)
                        && resource.at("/metadata/name").asString().equals(name))
                .findFirst();
    }
}
