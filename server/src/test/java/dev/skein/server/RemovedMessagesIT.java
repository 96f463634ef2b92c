package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PatternEvent;
import dev.skein.proto.client.v1.PatternsGrpc;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.client.v1.SubscribePatternResponse;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Who gets trimmed and superseded messages, at a storage node (0) and at a gateway-only node (1). */
@Timeout(90)
class RemovedMessagesIT {

    private static final String EDGE = "  edge: {listen: \"127.0.0.1:0\"}\n";
    private static final List<SkeinServer> nodes = new ArrayList<>();
    private static final List<ManagedChannel> connections = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) {
        String namespaces = "[{name: default, shards: 1, retention: {messages: 3, latestPerKey: true}}]";
        nodes.addAll(
                new TestNodes(directory, namespaces, "us").withNodeOptions(EDGE).startAll());
        nodes.add(SkeinServer.start(
                TestNodes.gateway("gateway", "us", nodes.get(0).peerAddress(), EDGE)));
        for (SkeinServer node : nodes) {
            connections.add(NettyChannelBuilder.forTarget(node.clientAddress())
                    .usePlaintext()
                    .build());
            eventually(
                    "the node serves reads",
                    () -> EdgeHttpCall.get(node.edgeAddress().orElseThrow(), "/poll?channel=warm")
                                    .statusCode()
                            == 200);
        }
    }

    @AfterAll
    static void stop() {
        connections.forEach(ManagedChannel::shutdownNow);
        TestNodes.stopAll(nodes);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aNewReaderGetsAGapWhileAnotherStaysAttached(int node) {
        String channel = "trimmed" + node;
        String edge = nodes.get(node).edgeAddress().orElseThrow();
        String before = EdgeHttpCall.json(edge, "/poll?channel=" + channel)
                .join()
                .path("position")
                .asString();
        try (ScriptedClient client = attached(node, channel)) {
            publish(channel, "a");
            publish(channel, "b", "c", "d");

            subscribe(client, 2, channel, Start.newBuilder().setSerial(1), 100);
            assertEquals(2, client.messages(2, 1).get(0).getSerial());
            assertEquals(
                    1,
                    EdgeHttpCall.json(edge, "/poll?channel=" + channel + "&after=" + before)
                            .join()
                            .at("/gap/last")
                            .asInt());
            try (EdgeEvents events = new EdgeEvents(edge, channel, before);
                    EdgeClient browser = EdgeClient.connected(edge)) {
                assertEquals("open", events.next().get("event"));
                assertEquals("gap", events.next().get("event"));
                String recover = "{\"channel\":\"%s\",\"recoverable\":true,\"recover\":true,\"epoch\":\"%s\"}"
                        .formatted(channel, before.substring(0, before.indexOf('.')));
                JsonNode reply = browser.ask("subscribe", recover).path("subscribe");
                assertFalse(reply.path("recovered").asBoolean());
                assertEquals(4, reply.path("offset").asInt());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void subscribersThatKeepUpGetWhatIsRemovedAtOnce(int node) {
        String channel = "live" + node;
        Iterator<SubscribePatternResponse> pattern = pattern(node, channel, SubscribePatternRequest.newBuilder());
        ByteString before = pattern.next().getResumeToken();
        try (ScriptedClient client = attached(node, channel)) {
            publish(channel, "a", "a", "a");
            publish(channel, "b", "c", "d");
            awaitRemovals(client, channel);

            assertEquals(
                    6,
                    client.messages(1).stream()
                            .filter(message -> !message.getEphemeral())
                            .count());
            assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L), serialsThrough(6, pattern));
            assertEquals(
                    List.of(4L, 5L, 6L),
                    serialsThrough(
                            6,
                            pattern(
                                    node,
                                    channel,
                                    SubscribePatternRequest.newBuilder().setResumeToken(before))));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDeletionAlsoTakesTrimmedMessagesFromAWaitingSubscriber(int node) {
        String channel = "purged" + node;
        try (ScriptedClient client = attached(node, channel)) {
            subscribe(client, 2, channel, Start.newBuilder().setSerial(1), 1);
            publish(channel, "a", "b");
            client.messages(2, 1);
            publish(channel, "c", "d", "e");
            var _ = DeletionGrpc.newBlockingStub(connections.get(0))
                    .deleteMessages(DeleteMessagesRequest.newBuilder()
                            .setChannel(channel)
                            .setBeforeSerial(3)
                            .build());
            awaitRemovals(client, channel);

            client.demand(2, 1);
            assertEquals(3, client.messages(2, 2).get(1).getSerial());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theLastMessagesAreReadableOnes(int node) {
        String channel = "last" + node;
        publish(channel, "a", "b", "c", "c", "c");
        try (ScriptedClient client = attached(node, channel)) {
            subscribe(client, 2, channel, Start.newBuilder().setLast(2), 100);
            assertEquals(
                    List.of(2L, 5L),
                    client.messages(2, 2).stream()
                            .filter(message -> !message.getEphemeral())
                            .map(message -> message.getSerial())
                            .toList());
        }
    }

    private static ScriptedClient attached(int node, String channel) {
        ScriptedClient client = new ScriptedClient(connections.get(node));
        client.hello();
        subscribe(client, 1, channel, Start.newBuilder().setLatest(true), Long.MAX_VALUE);
        awaitRemovals(client, channel);
        return client;
    }

    /** An ephemeral message reaches the client's node after all earlier removals. */
    private static void awaitRemovals(ScriptedClient client, String channel) {
        String marker = Long.toString(System.nanoTime());
        eventually("the marker arrives", () -> {
            publish(Section.newBuilder().setEphemeral(true).addChannels(ScriptedClient.channel(channel, marker)));
            return client.messages(1).stream()
                    .anyMatch(message ->
                            message.getBody().getPayload().toStringUtf8().equals(marker));
        });
    }

    private static void subscribe(ScriptedClient client, int id, String channel, Start.Builder start, long demand) {
        client.send(ClientFrame.newBuilder()
                .setSubscribe(Subscribe.newBuilder()
                        .setSubscriptionId(id)
                        .setChannel(channel)
                        .setStart(start)
                        .setDemand(demand)));
    }

    private static Iterator<SubscribePatternResponse> pattern(
            int node, String channel, SubscribePatternRequest.Builder request) {
        return PatternsGrpc.newBlockingStub(connections.get(node))
                .subscribePattern(request.setPattern("default:" + channel + "*").build());
    }

    private static List<Long> serialsThrough(long last, Iterator<SubscribePatternResponse> responses) {
        List<Long> serials = new ArrayList<>();
        while (!serials.contains(last)) {
            responses.next().getEvents().getEventsList().stream()
                    .filter(PatternEvent::hasMessage)
                    .forEach(event -> serials.add(event.getMessage().getSerial()));
        }
        return serials;
    }

    /** One batch with a message for each key. */
    private static void publish(String channel, String... keys) {
        ChannelMessages.Builder messages = ChannelMessages.newBuilder().setChannel(channel);
        for (String key : keys) {
            messages.addMessagesBuilder().setKey(key).setPayload(ByteString.copyFromUtf8("1"));
        }
        publish(Section.newBuilder().addChannels(messages));
    }

    private static void publish(Section.Builder section) {
        var _ = MessagingGrpc.newBlockingStub(connections.get(0))
                .publish(PublishRequest.newBuilder()
                        .setPublish(Publish.newBuilder().setSection(section).setTimeoutMs(30_000))
                        .build());
    }
}
