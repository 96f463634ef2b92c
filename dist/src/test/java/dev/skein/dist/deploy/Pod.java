package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.DeployFiles.elements;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A pod's processes, with the volumes and variables of its specification. It keeps the files of an earlier one. */
final class Pod {
    private final ControlPlane api;
    private final JsonNode resource;
    private final Container container;
    private final Host.Running running;
    private volatile Host.Running preStop;
    private long stopDeadlineNanos;

    /** Runs the init containers, and starts the main one unless they fail. */
    Pod(ControlPlane api, JsonNode resource, Container container) throws IOException {
        this.api = api;
        this.resource = resource;
        this.container = container;
        container.set("KUBERNETES_SERVICE_HOST", api.address());
        container.set("KUBERNETES_SERVICE_PORT", Integer.toString(ControlPlane.PORT));
        JsonNode init = resource.at("/spec/initContainers/0");
        Host.Running first = init.isMissingNode() ? null : run(init);
        running = first != null && first.exitCode() != 0 ? first : run(main());
    }

    String name() {
        return resource.at("/metadata/name").asString();
    }

    String uid() {
        return resource.at("/metadata/uid").asString();
    }

    Container container() {
        return container;
    }

    Host.Running running() {
        return running;
    }

    /** @param probe readinessProbe or livenessProbe */
    boolean passes(String probe) {
        List<String> command = DeployFiles.strings(main().path(probe).at("/exec/command"));
        if (!command.isEmpty()) {
            return assertDoesNotThrow(() -> container.start(command)).exitCode() == 0;
        }
        JsonNode get = main().path(probe).path("httpGet");
        return running.process().isAlive()
                && (get.isMissingNode()
                        || elements(main().get("ports")).stream()
                                .anyMatch(port -> port.get("name").equals(get.get("port"))
                                        && container.status(
                                                        port.get("containerPort")
                                                                .asInt(),
                                                        get.get("path").asString())
                                                == 200));
    }

    /** Runs a command in the pod with the root key, as the chart's notes do. */
    String exec(String command) throws IOException {
        return container
                .start(List.of("sh", "-c", "SKEIN_API_KEY=$(cat /etc/skein/access/root.key) exec " + command))
                .succeeded();
    }

    /** Takes the next step of a termination: the hook, SIGTERM, SIGKILL. Returns whether the pod has ended. */
    boolean terminate() throws IOException {
        if (preStop == null) {
            List<String> hook = DeployFiles.strings(main().at("/lifecycle/preStop/exec/command"));
            preStop = container.start(hook.isEmpty() ? List.of("true") : hook);
            stopDeadlineNanos = System.nanoTime()
                    + TimeUnit.SECONDS.toNanos(
                            resource.at("/spec/terminationGracePeriodSeconds").asLong());
            preStop.process().onExit().thenRun(running.process()::destroy);
        } else if (System.nanoTime() - stopDeadlineNanos > 0) {
            running.process().destroyForcibly();
        }
        return !running.process().isAlive();
    }

    String hookOutput() {
        return preStop == null ? "" : preStop.output();
    }

    private JsonNode main() {
        return resource.at("/spec/containers/0");
    }

    private Host.Running run(JsonNode spec) throws IOException {
        spec.path("envFrom")
                .forEach(source ->
                        secret(source.at("/secretRef/name").asString()).forEach(container::set));
        spec.path("env").forEach(variable -> container.set(variable.get("name").asString(), value(variable, spec)));
        for (JsonNode mount : spec.get("volumeMounts")) {
            String at = mount.get("mountPath").asString();
            Files.createDirectories(container.path(at));
            JsonNode volume = elements(resource.at("/spec/volumes")).stream()
                    .filter(each -> each.get("name").equals(mount.get("name")))
                    .findFirst()
                    .orElseThrow();
            for (Map.Entry<String, String> file : files(volume).entrySet()) {
                container.write(at + "/" + file.getKey(), file.getValue());
            }
        }
        return container.start(DeployFiles.strings(spec.get("command")));
    }

    private String value(JsonNode variable, JsonNode spec) {
        String field = variable.at("/valueFrom/fieldRef/fieldPath").asString();
        String amount = variable.at("/valueFrom/resourceFieldRef/resource").asString();
        if (!amount.isEmpty()) {
            String quantity = spec.at("/resources/" + amount.replace('.', '/')).asString();
            return quantity.endsWith("Gi") ? "" + 1024 * Integer.parseInt(quantity.replace("Gi", "")) : quantity;
        }
        return switch (field) {
            case "" -> variable.get("value").asString();
            case "status.podIP" -> container.address();
            case "metadata.labels['" + Kubelet.ZONE_LABEL + "']" ->
                resource.at("/metadata/labels").path(Kubelet.ZONE_LABEL).asString();
            default -> resource.at("/" + field.replace('.', '/')).asString();
        };
    }

    private Map<String, String> files(JsonNode volume) {
        Map<String, String> files = new HashMap<>();
        if (volume.has("configMap")) {
            api.get("configmaps/" + volume.at("/configMap/name").asString())
                    .get("data")
                    .properties()
                    .forEach(file -> files.put(file.getKey(), file.getValue().asString()));
        } else if (volume.has("serviceAccountToken")) {
            files.put(
                    volume.at("/serviceAccountToken/path").asString(),
                    api.call(
                                    "POST",
                                    "serviceaccounts/"
                                            + resource.at("/spec/serviceAccountName")
                                                    .asString() + "/token",
                                    "spec: {}")
                            .at("/status/token")
                            .asString());
        } else if (volume.has("secret")) {
            Map<String, String> secret = secret(volume.at("/secret/secretName").asString());
            JsonNode items = volume.at("/secret/items");
            if (items.isMissingNode()) {
                files.putAll(secret);
            }
            items.forEach(item -> files.put(
                    item.get("path").asString(), secret.get(item.get("key").asString())));
        }
        volume.at("/projected/sources").forEach(source -> files.putAll(files(source)));
        return files;
    }

    private Map<String, String> secret(String name) {
        return api.get("secrets/" + name).get("data").properties().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        entry -> new String(
                                Base64.getDecoder().decode(entry.getValue().asString()), UTF_8)));
    }
}
