package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.ConsumerGroup;
import dev.skein.benchmarks.harness.RunningTarget.Aim;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.report.Shape;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.local.launch.NodeRecord;
import dev.skein.wire.ChannelHash;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A started Skein cluster. */
final class RunningSkein implements RunningGateways {

    private static final Duration WHOLE_WITHIN = Duration.ofSeconds(120);
    private static final Duration LEADER_WITHIN = Duration.ofSeconds(30);

    private final List<ServerProcess> servers;
    private final List<String> endpoints;
    private final List<String> edges;
    private final int shards;
    private final ClusterFiles files;
    private final SkeinJvm jvm;
    private final boolean toLeaders;

    RunningSkein(List<ServerProcess> servers, ClusterFiles files, SkeinJvm jvm) {
        this(servers, files, jvm, false);
    }

    /**
     * @param servers filled while they start
     * @param jvm of gateways that are added later
     * @param toLeaders whether the clients of {@link #connect} publish straight to the leaders
     */
    RunningSkein(List<ServerProcess> servers, ClusterFiles files, SkeinJvm jvm, boolean toLeaders) {
        this.toLeaders = toLeaders;
        this.files = files;
        this.jvm = jvm;
        this.servers = servers;
        this.endpoints = files.state().nodes().stream().map(NodeRecord::client).toList();
        this.edges = files.state().nodes().stream().map(NodeRecord::edge).toList();
        this.shards = files.shards();
    }

    @Override
    public List<ServerProcess> servers() {
        return List.copyOf(servers);
    }

    @Override
    public GatewayPool newGatewayPool(int sessionsMax) {
        return new GatewayPool(files.state(), files.directory(), jvm, sessionsMax);
    }

    @Override
    public TargetClient connect(Aim aim, int inFlightMax) {
        SkeinClientBuilder builder = builder().unansweredMessagesMax(inFlightMax);
        return new SkeinTargetClient((toLeaders ? builder.publishToLeaders(true) : builder).build());
    }

    @Override
    public TargetClient connectSockets() {
        return new EdgeSockets(edges.get(0), SkeinTarget.NAMESPACE + ":");
    }

    @Override
    public ConsumerGroup createGroup(String name) {
        return new SkeinConsumerGroup(name, builder());
    }

    /** A client of this node only. */
    TargetClient connectTo(String endpoint, int inFlightMax) {
        return new SkeinTargetClient(builder(List.of(endpoint))
                .followRoutes(false)
                .unansweredMessagesMax(inFlightMax)
                .build());
    }

    @Override
    public SkeinClient connectSkein() {
        return builder().build();
    }

    private SkeinClientBuilder builder() {
        return builder(endpoints);
    }

    private SkeinClientBuilder builder(List<String> nodes) {
        SkeinClientBuilder builder = SkeinClient.builder().endpoints(nodes).agent("skein-bench");
        return files.clientTls().map(builder::tls).orElse(builder);
    }

    @Override
    public int snapshot() {
        try (SkeinClient client = builder().requestTimeout(WHOLE_WITHIN).build()) {
            List<CompletableFuture<Integer>> requests = endpoints.stream()
                    .map(node -> client.adminAt(node).snapshot())
                    .toList();
            return requests.stream().mapToInt(BlockingClient::await).sum();
        }
    }

    /** Waits out an election. Leaders also change without a failure, when a restarted node takes its share back. */
    @Override
    public ServerProcess leaderOf(String channel) throws IOException {
        int shard = ChannelHash.shardOf(SkeinTarget.NAMESPACE + ":" + channel, shards);
        List<ServerProcess> found = new ArrayList<>();
        try (SkeinClient client = builder().build()) {
            Waiting.until("a leader of shard " + shard, LEADER_WITHIN, () -> found.addAll(liveLeader(client, shard)));
        }
        return found.get(0);
    }

    /** Empty during an election. */
    private List<ServerProcess> liveLeader(SkeinClient client, int shard) {
        try {
            return namespace(status(client)).shardStatus().stream()
                    .filter(each -> each.shard() == shard)
                    .flatMap(each ->
                            servers.stream().filter(server -> server.name().equals(each.leader())))
                    .filter(ServerProcess::isAlive)
                    .toList();
        } catch (SkeinException notYet) {
            return List.of();
        }
    }

    @Override
    public void awaitWhole() throws IOException {
        try (SkeinClient client = builder().build()) {
            Waiting.until("every shard led with every replica", WHOLE_WITHIN, statusInterval(), () -> isWhole(client));
        }
    }

    /** Waits until all leaders of the namespace are among these nodes. */
    void awaitLeaders(Predicate<String> node) throws IOException {
        try (SkeinClient client = builder().build()) {
            Waiting.until(
                    "every shard led at home",
                    WHOLE_WITHIN,
                    statusInterval(),
                    () -> isWhole(client) && isLed(client, node));
        }
    }

    /** Every node takes part in a status request. Frequent ones slow the start of a large cluster on few cores. */
    private Duration statusInterval() {
        return Duration.ofMillis(endpoints.size() > Shape.USUAL_NODES ? 1_000 : 50);
    }

    private static boolean isLed(SkeinClient client, Predicate<String> node) {
        try {
            return namespace(status(client)).shardStatus().stream()
                    .map(ClusterStatus.Shard::leader)
                    .allMatch(node);
        } catch (SkeinException notYet) {
            return false;
        }
    }

    private boolean isWhole(SkeinClient client) throws IOException {
        for (ServerProcess server : servers) {
            server.checkAlive();
        }
        try {
            return endpoints.stream().allMatch(each -> isWhole(statusAt(client, each)));
        } catch (SkeinException notYet) {
            return false;
        }
    }

    private boolean isWhole(ClusterStatus status) {
        return !status.control().leader().isEmpty()
                && status.namespaces().stream().anyMatch(each -> each.name().equals(SkeinTarget.NAMESPACE))
                && namespace(status).shardsLed() == shards
                && namespace(status).shardStatus().stream().allMatch(this::isWhole);
    }

    private boolean isWhole(ClusterStatus.Shard shard) {
        return shard.replicas().size() == files.voters()
                && shard.replicas().stream()
                        .allMatch(replica -> replica.role().equals("leader")
                                || replica.role().equals("follower"));
    }

    /** What this node says: one that has just been started again is still what it was to the others. */
    private static ClusterStatus statusAt(SkeinClient client, String endpoint) {
        return BlockingClient.await(client.adminAt(endpoint).status(true));
    }

    private static ClusterStatus status(SkeinClient client) {
        return BlockingClient.await(client.admin().status(true));
    }

    private static ClusterStatus.NamespaceHealth namespace(ClusterStatus status) {
        return status.namespaces().stream()
                .filter(each -> each.name().equals(SkeinTarget.NAMESPACE))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        ServerProcess.stopAll(servers);
    }
}
