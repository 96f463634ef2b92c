package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.Slowly.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A Prometheus server that scrapes pods every second, with the labels that the chart's PodMonitor sets. */
final class Prometheus {

    private final Host host;
    private final String url;
    private final Host.Running server;

    Prometheus(Host host, List<Pod> pods) throws IOException {
        String targets = pods.stream()
                .map(pod -> "{targets: ['%s:7202'], labels: {instance: %s, region: %s}}"
                        .formatted(
                                pod.container().address(),
                                pod.name(),
                                pod.name().split("-", -1)[1]))
                .collect(Collectors.joining(", "));
        Path file = Files.writeString(host.directory().resolve("prometheus.yaml"), """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ["%s"]
            scrape_configs:
              - job_name: skein
                static_configs: [%s]
            """.formatted(
                        DeployFiles.path("monitoring/alerts.yaml"), targets));
        String address = host.newAddress() + ":9090";
        this.host = host;
        this.url = "http://" + address;
        server = host.start(
                "prometheus", "--config.file=" + file, "--storage.tsdb.path=tsdb", "--web.listen-address=" + address);
        eventually(() -> query("up"));
    }

    /** The series of an instant query. Fails if Prometheus refuses it. */
    JsonNode query(String expression) throws IOException {
        return DeployFiles.JSON.readTree(host.start("promtool", "query", "--format=json", "instant", url, expression)
                .succeeded());
    }

    /** The value of a query with one result; NaN without one. */
    double value(String expression) throws IOException {
        return query(expression).at("/0/value/1").asDouble(Double.NaN);
    }

    void stop() {
        server.process().destroy();
    }
}
