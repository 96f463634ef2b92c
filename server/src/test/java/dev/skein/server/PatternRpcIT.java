package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.CreateKeyResponse;
import dev.skein.proto.admin.v1.DeleteNamespaceRequest;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PatternEvent;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.proto.client.v1.PatternsGrpc;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.client.v1.SubscribePatternResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.testing.TestNodes;
import dev.skein.wire.Errors;
import dev.skein.wire.PatternToken;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A generated blocking stub follows patterns on three storage nodes and a gateway-only node that control access. */
@Timeout(90)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PatternRpcIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final int SHARDS = 3;
    private static final int GATEWAY = 3;

    @TempDir
    private static Path directory;

    private static final List<SkeinServer> servers = new ArrayList<>();

    private static int producers;

    private final Map<String, ManagedChannel> channels = new HashMap<>();

    @BeforeAll
    static void start() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        String access = "  access: {rootKey: " + root + "}\n";
        String namespaces = "[{name: default, shards: " + SHARDS + "}, {name: doomed, shards: 1}]";
        servers.addAll(new TestNodes(directory, namespaces, "us", "eu", "ap")
                .withNodeOptions(access)
                .startAll());
        servers.add(SkeinServer.start(
                TestNodes.gateway("gateway", "ap", servers.get(0).peerAddress(), access)));
    }

    @AfterEach
    void disconnect() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    @AfterAll
    static void stop() {
        TestNodes.stopAll(servers);
    }

    @Test
    void deliversLaterChannelsInOrderAndResumesAtAnotherNode() {
        publish("room.old", "before");
        Stream first = started(0, ROOT, pattern("default:room.*"));
        Map<String, List<String>> expected = new TreeMap<>();
        for (int i = 0; i < 9; i++) {
            publish("room." + i, "a", "b");
            publish("other." + i, "x");
            expected.put("default:room." + i, List.of("a", "b"));
        }
        assertEquals(expected, first.take(18));

        publish("room.3", "c");
        publish("room.new", "d");
        Stream second = started(GATEWAY, ROOT, pattern("default:room.*").setResumeToken(first.token));
        assertEquals(Map.of("default:room.3", List.of("c"), "default:room.new", List.of("d")), second.take(2));
    }

    @Test
    void startsAtTheEarliestMessageOrAtATime() {
        long first = publish("log.a", "old");
        eventually("log time has moved on", () -> publish("log.a", "filler") > first);
        long since = publish("log.a", "new");
        publish("log.ab", "longer name");
        Map<String, List<String>> all =
                started(2, ROOT, pattern("default:log.*").setEarliest(true)).untilCaughtUp();
        assertEquals("old", all.get("default:log.a").get(0));
        assertEquals(List.of("longer name"), all.get("default:log.ab"));

        Map<String, List<String>> late = started(
                        GATEWAY, ROOT, pattern("default:log.a").setSinceMs(since))
                .untilCaughtUp();
        late.values().forEach(texts -> texts.removeIf("filler"::equals));
        assertEquals(Map.of("default:log.a", List.of("new")), late);
    }

    @Test
    void aClientThatReadsLateMissesNothing() {
        Stream stream = started(GATEWAY, ROOT, pattern("default:large.*"));
        String large = "x".repeat(200_000);
        for (int i = 0; i < 40; i++) {
            publish("large." + i % 4, large, "small");
        }
        Map<String, List<String>> received = stream.take(80);
        assertEquals(4, received.size());
        List<String> expected = Collections.nCopies(10, List.of(large, "small")).stream()
                .flatMap(List::stream)
                .toList();
        assertTrue(received.values().stream().allMatch(expected::equals));
    }

    @Test
    void theTokenPassesMessagesThatDoNotMatch() {
        Stream stream = started(0, ROOT, pattern("default:quiet.*").setHeartbeatMs(1));
        long before = passed(stream.token);
        publish("noise", "x");
        stream.until(response -> passed(stream.token) > before);
        stream.until(SubscribePatternResponse::hasHeartbeat);
        assertEquals(Map.of(), stream.received);
    }

    @Test
    void refusesBadPatternsAndTokens() {
        assertEquals(Reason.REASON_INVALID_CHANNEL, end(0, ROOT, pattern("*")));
        assertEquals(Reason.REASON_INVALID_CHANNEL, end(0, ROOT, pattern("default:*.room")));
        assertEquals(Reason.REASON_UNKNOWN_NAMESPACE, end(0, ROOT, pattern("missing:*")));

        ByteString bytes = started(0, ROOT, pattern("default:t*")).token;
        PatternToken token = PatternToken.decode(bytes).orElseThrow();
        assertEquals(
                Reason.REASON_INVALID_TOKEN, end(0, ROOT, pattern("default:u*").setResumeToken(bytes)));
        assertEquals(Reason.REASON_INVALID_TOKEN, resume(bytes.substring(0, bytes.size() - 1)));
        assertEquals(
                Reason.REASON_FOREIGN_TOKEN,
                resume(new PatternToken("other", token.pattern(), token.positions()).encode()));
        assertEquals(
                Reason.REASON_WRONG_EPOCH,
                resume(new PatternToken(
                                token.clusterId(),
                                token.pattern(),
                                token.positions().subList(0, 1))
                        .encode()));
        assertEquals(Reason.REASON_WRONG_EPOCH, resume(changed(token, position -> position.setEpoch(1))));
        assertEquals(Reason.REASON_INVALID_TOKEN, resume(changed(token, position -> position.setIndex(-1))));
        assertEquals(
                Reason.REASON_FUTURE_POSITION, resume(changed(token, position -> position.setShardSerial(1_000_000))));
    }

    @Test
    void needsThePermissionOnTheWholePatternForAsLongAsItRuns() {
        AdminGrpc.AdminBlockingStub admin = AdminGrpc.newBlockingStub(channel(0, ROOT));
        CreateKeyResponse created = admin.createKey(CreateKeyRequest.newBuilder()
                .setKey(ApiKey.newBuilder()
                        .addCapabilities(Capability.newBuilder()
                                .setChannels("default:mine.*")
                                .addPermissions(Permission.PERMISSION_SUBSCRIBE))
                        .addCapabilities(Capability.newBuilder()
                                .setChannels("default:mine")
                                .addPermissions(Permission.PERMISSION_SUBSCRIBE)))
                .build());
        String key = created.getKey().getId() + "." + created.getSecret();
        eventually("the node knows the key", () -> end(0, key, pattern("")) != Reason.REASON_UNAUTHENTICATED);
        assertEquals(Reason.REASON_PERMISSION_DENIED, end(0, key, pattern("default:mine*")));
        assertEquals(Reason.REASON_PERMISSION_DENIED, end(0, key, pattern("default:*")));

        Stream stream = started(0, key, pattern("default:mine.a*"));
        admin.revokeKey(
                RevokeKeyRequest.newBuilder().setId(created.getKey().getId()).build());
        assertEquals(Reason.REASON_UNAUTHENTICATED, stream.end());
    }

    @Test
    void endsWhenItsNamespaceIsDeleted() {
        Stream stream = started(GATEWAY, ROOT, pattern("doomed:*"));
        var _ = AdminGrpc.newBlockingStub(channel(0, ROOT))
                .deleteNamespace(
                        DeleteNamespaceRequest.newBuilder().setName("doomed").build());
        assertEquals(Reason.REASON_UNKNOWN_NAMESPACE, stream.end());
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aGatewayContinuesFromAnotherRegionWhenItsOwnReplicaIsLost() {
        Stream stream = started(GATEWAY, ROOT, pattern("default:failover*"));
        publish("failover", "before");
        stream.take(1);
        servers.remove(2).closeAtOnce();
        publish("failover", "after");
        assertEquals(Map.of("default:failover", List.of("before", "after")), stream.take(2));
    }

    private static ByteString changed(PatternToken token, UnaryOperator<PatternPosition.Builder> change) {
        List<PatternPosition> positions = new ArrayList<>(token.positions());
        positions.set(1, change.apply(positions.get(1).toBuilder()).build());
        return new PatternToken(token.clusterId(), token.pattern(), positions).encode();
    }

    private static long passed(ByteString token) {
        return PatternToken.decode(token).orElseThrow().positions().stream()
                .mapToLong(PatternPosition::getShardSerial)
                .sum();
    }

    private Reason resume(ByteString token) {
        return end(0, ROOT, pattern("default:t*").setResumeToken(token));
    }

    private static SubscribePatternRequest.Builder pattern(String pattern) {
        return SubscribePatternRequest.newBuilder().setPattern(pattern);
    }

    /** Returns the log time. */
    private long publish(String channel, String... texts) {
        // With a producer, the node sends the section again if the leader changes.
        Section.Builder section = Section.newBuilder()
                .setProducer(ByteString.copyFromUtf8("%016d".formatted(++producers)))
                .setFirstSequence(1)
                .addChannels(ScriptedClient.channel(channel, texts));
        return MessagingGrpc.newBlockingStub(channel(0, ROOT))
                .publish(PublishRequest.newBuilder()
                        .setPublish(Publish.newBuilder().setSection(section).setTimeoutMs(30_000))
                        .build())
                .getReceipts(0)
                .getTimeMs();
    }

    /** Tries again while the cluster is starting. */
    private Stream started(int node, String key, SubscribePatternRequest.Builder request) {
        List<Stream> opened = new ArrayList<>();
        eventually("the subscription starts", () -> {
            Stream stream = new Stream(node, key, request);
            try {
                assertTrue(stream.next().hasStarted());
                return opened.add(stream);
            } catch (StatusRuntimeException notYet) {
                return false;
            }
        });
        return opened.get(0);
    }

    private Reason end(int node, String key, SubscribePatternRequest.Builder request) {
        return new Stream(node, key, request).end();
    }

    private ManagedChannel channel(int node, String key) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + key);
        return channels.computeIfAbsent(
                node + key,
                name -> NettyChannelBuilder.forTarget(servers.get(node).clientAddress())
                        .usePlaintext()
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build());
    }

    private final class Stream {

        private final Iterator<SubscribePatternResponse> responses;
        private final Map<String, List<String>> received = new TreeMap<>();
        private ByteString token = ByteString.EMPTY;

        Stream(int node, String key, SubscribePatternRequest.Builder request) {
            responses = PatternsGrpc.newBlockingStub(channel(node, key)).subscribePattern(request.build());
        }

        SubscribePatternResponse next() {
            SubscribePatternResponse response = responses.next();
            token = response.getResumeToken();
            for (PatternEvent event : response.getEvents().getEventsList()) {
                received.computeIfAbsent(event.getChannel(), channel -> new ArrayList<>())
                        .add(event.getMessage().getBody().getPayload().toStringUtf8());
            }
            return response;
        }

        Map<String, List<String>> until(Predicate<SubscribePatternResponse> last) {
            for (boolean found = false; !found; ) {
                found = last.test(next());
            }
            return received;
        }

        Map<String, List<String>> take(int messages) {
            return until(
                    response -> received.values().stream().mapToInt(List::size).sum() >= messages);
        }

        Map<String, List<String>> untilCaughtUp() {
            return until(SubscribePatternResponse::hasCaughtUp);
        }

        Reason end() {
            return Errors.fromThrowable(assertThrows(StatusRuntimeException.class, () -> until(response -> false)))
                    .getReason();
        }
    }
}
