package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.DeployFiles.elements;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Starts the pods of rendered releases as Kubernetes would: with their volumes, variables and DNS names. */
final class Kubernetes implements AutoCloseable {

    private static final Pattern FROM_FILE = Pattern.compile("--from-file (\\S+)");
    private static final Pattern SECRET_NAME = Pattern.compile("create secret generic (\\S+)");

    private final Host host;
    private final NodeApi api;
    private final Map<String, Map<String, String>> secrets = new HashMap<>();

    /** A running pod. */
    record Pod(String name, Container container, Host.Running running, JsonNode spec) {

        void awaitReady() {
            JsonNode probe = spec.at("/readinessProbe/httpGet");
            int port = elements(spec.get("ports")).stream()
                    .filter(each -> each.get("name").equals(probe.get("port")))
                    .findFirst()
                    .orElseThrow()
                    .get("containerPort")
                    .asInt();
            container.awaitReady(running, port, probe.get("path").asText());
        }

        /** Runs a command in the pod with the root key, as the chart's notes do. */
        String exec(String command) throws IOException {
            return container
                    .start(List.of("sh", "-c", "SKEIN_API_KEY=$(cat /etc/skein/access/root.key) exec " + command))
                    .succeeded();
        }
    }

    Kubernetes(Host host) throws Exception {
        this.host = host;
        this.api = new NodeApi();
    }

    void createSecret(String name, Map<String, String> files) {
        secrets.put(name, files);
    }

    /** Runs the commands of the chart's notes, and plays the part of {@code kubectl}. */
    void createCertificates(Release release) throws IOException {
        String commands = release.certificateCommands();
        host.start("sh", "-c", commands.substring(0, commands.indexOf("\nkubectl")))
                .succeeded();
        Map<String, String> files = new HashMap<>();
        for (MatchResult option : FROM_FILE.matcher(commands).results().toList()) {
            Path file = host.directory().resolve(option.group(1));
            files.put(file.getFileName().toString(), Files.readString(file));
        }
        String name = SECRET_NAME
                .matcher(commands)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        createSecret(name, files);
    }

    /**
     * Starts a pod with a new address. It keeps the volumes of an earlier pod with that name.
     *
     * @param kind StatefulSet or Deployment
     * @param zone the label of the machine; empty: it has none
     */
    Pod start(Release release, String kind, String name, String zone) throws IOException {
        JsonNode workload = release.all(kind).get(0);
        JsonNode spec = workload.at("/spec/template/spec");
        Container container = new Container(host, name);
        host.name(container.address(), dnsNames(release, workload, name, container.address()));
        Map<String, String> fields = Map.of(
                "metadata.name",
                name,
                "status.podIP",
                container.address(),
                "spec.nodeName",
                api.addMachine(zone),
                "metadata.labels['" + NodeApi.ZONE_LABEL + "']",
                zone);
        container.set("KUBERNETES_SERVICE_HOST", "127.0.0.1");
        container.set("KUBERNETES_SERVICE_PORT", Integer.toString(api.port()));
        for (JsonNode init : spec.path("initContainers")) {
            run(release, spec, init, container, fields).succeeded();
        }
        JsonNode main = spec.at("/containers/0");
        return new Pod(name, container, run(release, spec, main, container, fields), main);
    }

    /** Sends SIGTERM, and returns the exit code. */
    int delete(Pod pod) throws IOException {
        pod.running().process().destroy();
        int code = pod.running().exitCode();
        host.name(pod.container().address(), List.of());
        return code;
    }

    private Host.Running run(
            Release release, JsonNode pod, JsonNode spec, Container container, Map<String, String> fields)
            throws IOException {
        for (JsonNode variable : spec.get("env")) {
            String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
            container.set(
                    variable.get("name").asText(),
                    field.isEmpty() ? variable.get("value").asText() : Objects.requireNonNull(fields.get(field)));
        }
        for (JsonNode mount : spec.get("volumeMounts")) {
            String at = mount.get("mountPath").asText();
            Files.createDirectories(container.path(at));
            for (JsonNode volume : pod.get("volumes")) {
                if (volume.get("name").equals(mount.get("name"))) {
                    for (Map.Entry<String, String> file : files(release, volume).entrySet()) {
                        container.write(at + "/" + file.getKey(), file.getValue());
                    }
                }
            }
        }
        return container.start(DeployFiles.strings(spec.get("command")));
    }

    private Map<String, String> files(Release release, JsonNode volume) {
        Map<String, String> files = new HashMap<>();
        if (volume.has("configMap")) {
            release.get("ConfigMap", volume.at("/configMap/name").asText())
                    .get("data")
                    .properties()
                    .forEach(file -> files.put(file.getKey(), file.getValue().asText()));
        } else if (volume.has("projected")) {
            files.putAll(api.serviceAccount());
        } else if (volume.has("secret")) {
            String name = volume.at("/secret/secretName").asText();
            Map<String, String> secret = Objects.requireNonNull(secrets.get(name), name);
            JsonNode items = volume.at("/secret/items");
            if (items.isMissingNode()) {
                files.putAll(secret);
            }
            items.forEach(item -> files.put(
                    item.get("path").asText(), secret.get(item.get("key").asText())));
        }
        return files;
    }

    /** A Service with a cluster IP resolves to its pods here. */
    private static List<String> dnsNames(Release release, JsonNode workload, String pod, String address) {
        List<String> names = new ArrayList<>();
        names.add(address.replace('.', '-') + "." + Release.NAMESPACE + ".pod.cluster.local");
        for (JsonNode service : release.selecting("Service", workload.at("/spec/template"))) {
            String name = service.at("/metadata/name").asText();
            String domain = name + "." + Release.NAMESPACE + ".svc.cluster.local";
            names.add(domain);
            if (name.equals(workload.at("/spec/serviceName").asText())) {
                names.add(pod + "." + domain);
            }
        }
        return names;
    }

    @Override
    public void close() {
        api.close();
    }
}
