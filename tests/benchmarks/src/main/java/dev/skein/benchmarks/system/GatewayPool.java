package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.client.SkeinClient;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.Layout;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.launch.Position;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Gateway-only nodes as processes, behind a round-robin load balancer that follows their readiness. Used by one thread,
 * except {@link #nextEdge}.
 */
public final class GatewayPool implements AutoCloseable {

    private static final Duration START = Duration.ofMinutes(3);
    private static final Duration SCRAPE_TIMEOUT = Duration.ofSeconds(3);

    /**
     * What a ready gateway reports.
     *
     * @param sockets its WebSockets
     * @param utilization the autoscaler's metric
     */
    public record Reading(int sockets, double utilization) {}

    private record Gateway(NodeRecord node, ServerProcess process) {}

    private final ClusterDirectory directory;
    private final SkeinJvm jvm;
    private final int sessionsMax;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Gateway> wanted = new ArrayList<>();
    private final List<ServerProcess> stopping = new ArrayList<>();
    private final AtomicInteger turn = new AtomicInteger();
    private final Map<String, Object> nodeSettings = new HashMap<>();
    private ClusterState state;
    private volatile List<String> ready = List.of();

    GatewayPool(ClusterState state, ClusterDirectory directory, SkeinJvm jvm, int sessionsMax) {
        this.state = state;
        this.directory = directory;
        this.jvm = jvm;
        this.sessionsMax = sessionsMax;
    }

    /** Sets a key below {@code node} for the gateways that start from now on. */
    public void configure(String key, Object value) {
        nodeSettings.put(key, value);
    }

    /** Ends the newest gateway with SIGKILL, and returns its address. */
    public String killOne() throws IOException {
        Gateway gateway = wanted.remove(wanted.size() - 1);
        gateway.process().kill();
        stopping.add(gateway.process());
        return Objects.requireNonNull(gateway.node().edge());
    }

    /** The processes of the gateways that should run. */
    public List<ServerProcess> processes() {
        return wanted.stream().map(Gateway::process).toList();
    }

    /** The addresses of the gateways that the last probe found ready. */
    public List<String> edges() {
        return ready;
    }

    /** The gRPC address of the first gateway. */
    public String clientAddress() {
        return wanted.get(0).node().client();
    }

    /** A metric without labels, added up over the storage nodes and the gateways. */
    public double total(String metric) throws IOException {
        double total = 0;
        for (NodeRecord node : state.nodes()) {
            total += value(scrape(node), metric);
        }
        return total;
    }

    /** Starts gateways, or sends SIGTERM to the newest ones. Does not wait. */
    public void scaleTo(int count) throws IOException {
        while (wanted.size() < count) {
            wanted.add(launch());
        }
        while (wanted.size() > count) {
            ServerProcess process = wanted.remove(wanted.size() - 1).process();
            process.terminate();
            stopping.add(process);
        }
    }

    /** Starts gateways that keep their clients, and waits until they are ready. */
    public void start(int count) throws IOException {
        configure("shedding", Map.of("settled", "24h"));
        scaleTo(count);
        Waiting.until(count + " ready gateways", START, Duration.ofMillis(500), () -> probe().size() == count);
    }

    /** The count that was last asked for. */
    public int size() {
        return wanted.size();
    }

    /** Whether a gateway that was told to stop still runs. */
    public boolean isDraining() {
        return stopping.stream().anyMatch(ServerProcess::isAlive);
    }

    /** Reads the metrics of the ready gateways, and sends new connections to those from now on. */
    public List<Reading> probe() throws IOException {
        List<Reading> readings = new ArrayList<>();
        List<String> edges = new ArrayList<>();
        for (Gateway gateway : wanted) {
            gateway.process().checkAlive();
            String metrics = scrape(gateway.node());
            if (value(metrics, "skein_node_ready") == 1) {
                edges.add(gateway.node().edge());
                readings.add(new Reading(
                        (int) value(metrics, "skein_edge_sessions"), value(metrics, "skein_node_utilization")));
            }
        }
        if (!edges.isEmpty()) {
            ready = List.copyOf(edges);
        }
        return readings;
    }

    /** Where the next connection goes. Needs a probe that has found a ready gateway. */
    public String nextEdge() {
        List<String> edges = ready;
        return edges.get(Math.floorMod(turn.getAndIncrement(), edges.size()));
    }

    /** A Java client that enters through the oldest gateway. */
    public TargetClient connect() {
        return new SkeinTargetClient(client());
    }

    /** The last serial of each channel, by the name that {@link #written} gives. */
    public Map<String, Long> ends(List<String> channels) {
        try (SkeinClient client = client()) {
            return written(channels).stream()
                    .collect(Collectors.toMap(
                            channel -> channel,
                            channel ->
                                    client.blocking().describeChannel(channel).lastSerial()));
        }
    }

    /** The channels' names with their namespace. */
    public static List<String> written(List<String> channels) {
        return channels.stream()
                .map(channel -> SkeinTarget.NAMESPACE + ":" + channel)
                .toList();
    }

    @Override
    public void close() {
        wanted.forEach(gateway -> stopping.add(gateway.process()));
        ServerProcess.stopAll(stopping);
    }

    private SkeinClient client() {
        return SkeinClient.builder()
                .endpoints(wanted.get(0).node().client())
                .agent("skein-bench")
                .build();
    }

    private Gateway launch() throws IOException {
        String id = "gateway-" + (wanted.size() + stopping.size() + 1);
        NodeRecord node =
                Layout.joining(state, id, Position.gateway(state.regions().get(0)));
        state = state.with(node);
        Layout.write(state, node, directory);
        // The other workloads switch shedding off.
        YAMLMapper yaml = new YAMLMapper();
        File file = directory.config(id).toFile();
        JsonNode config = yaml.readTree(file);
        ((ObjectNode) config.get("node")).put("sessionsMax", sessionsMax).remove("shedding");
        nodeSettings.forEach(((ObjectNode) config.get("node"))::putPOJO);
        yaml.writeValue(file, config);
        return new Gateway(node, jvm.launch(node, directory));
    }

    /** Empty while the gateway does not respond. */
    private String scrape(NodeRecord node) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.metrics() + "/metrics"))
                .timeout(SCRAPE_TIMEOUT)
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException starting) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading metrics", e);
        }
    }

    private static double value(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElse(0);
    }
}
