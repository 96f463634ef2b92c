package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.ProposeControlRequest;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.NetworkState;
import dev.skein.proto.replication.v1.NodeSurveyGrpc;
import dev.skein.proto.replication.v1.PublishCount;
import dev.skein.proto.replication.v1.RegionRoundTrip;
import dev.skein.proto.replication.v1.SurveyRequest;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the control leader learns from three real nodes whose files set no timing, and what follows from it. */
class SurveyIT {

    private static final List<String> REGIONS = List.of("us", "eu", "ap");
    private static final Map<String, ManagedChannel> channels = new HashMap<>();
    private static List<SkeinServer> servers = List.of();
    private static int requests;
    private static int accepted;

    @BeforeAll
    static void start(@TempDir Path directory) {
        TestNodes nodes = new TestNodes(directory, "[]", "us", "eu", "ap").withUniqueNames();
        servers = TestNodes.startAll(
                REGIONS.stream().map(region -> nodes.text(region).replace("  timing: lan\n", "")));
        servers.forEach(server -> eventually(
                "the feature level is raised", () -> gauge(server, "feature_level.cluster") >= FeatureLevel.SERVED));
    }

    @AfterAll
    static void stop() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        TestNodes.stopAll(servers);
    }

    @Test
    void publishesAreCountedUnderTheRegionOfThePublishersNode() {
        AdminGrpc.newBlockingStub(channel(servers.get(0).clientAddress()))
                .createNamespace(CreateNamespaceRequest.newBuilder()
                        .setSpec(NamespaceSpec.newBuilder()
                                .setName("default")
                                .setShards(1)
                                .setAutoHome(true))
                        .build());

        // One of the three leads the shard, and the other two forward to it.
        for (int i = 0; i < REGIONS.size(); i++) {
            List<String> expected = List.of(REGIONS.get(i));
            try (ScriptedClient client =
                    new ScriptedClient(channel(servers.get(i).clientAddress()))) {
                client.hello();
                // The control leader's own survey may take the count first.
                eventually(() -> {
                    publish(client);
                    assertEquals(expected, counts().map(PublishCount::getRegion).toList());
                });
            }
        }
    }

    @Test
    @Tag("slow")
    void runningReplicasFollowTheCommittedRoundTripsAndTheLeaderCorrectsThem() {
        NetworkState far = NetworkState.newBuilder()
                .addRoundTrips(RegionRoundTrip.newBuilder()
                        .setFirst("ap")
                        .setSecond("us")
                        .setMillis(1_500))
                .build();
        ProposeControlRequest request = ProposeControlRequest.newBuilder()
                .setCommand(ControlCommand.newBuilder().setSetNetwork(far))
                .build();

        // Only the leader accepts the command, and it may replace the value at any moment.
        eventually(() -> {
            servers.forEach(server -> NodeServiceGrpc.newBlockingStub(channel(server.peerAddress()))
                    .proposeControl(request));
            servers.forEach(server -> assertEquals(4_500, timeoutMillis(server)));
        });

        servers.forEach(
                server -> eventually("the measured round trip is committed", () -> timeoutMillis(server) < 4_500));
    }

    private static void publish(ScriptedClient client) {
        // A node refuses the publish until it knows the namespace, which leaves the sequence unused.
        client.publish(ScriptedClient.sequenced(++requests, accepted + 1, "m").setTimeoutMs(30_000));
        assertFalse(client.receipts(requests).hasError());
        accepted++;
    }

    private static Stream<PublishCount> counts() {
        return servers.stream()
                .map(server -> NodeSurveyGrpc.newBlockingStub(channel(server.peerAddress())))
                .flatMap(node -> node.survey(SurveyRequest.getDefaultInstance()).getCountsList().stream());
    }

    private static int timeoutMillis(SkeinServer server) {
        return gauge(server, "control.election_timeout_millis");
    }

    private static int gauge(SkeinServer server, String name) {
        return (Integer) server.metrics().getGauges().get(name).getValue();
    }

    private static ManagedChannel channel(String address) {
        return channels.computeIfAbsent(
                address,
                _ -> NettyChannelBuilder.forTarget("dns:///" + address)
                        .usePlaintext()
                        .build());
    }
}
