package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.Hello;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.PublishResponse;
import dev.skein.proto.client.v1.Receipts;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.router.routes.RouteWatches;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One user takes all that they can of something that a node has little of, and another user is still served. */
@Timeout(120)
class UserSharesIT {
    private static final String EVE = AccessCluster.token("users", "eve", AccessCluster.caps());
    private static final String BOB = AccessCluster.token("users", "bob", AccessCluster.caps());
    private static final int CALLS_PER_CONNECTION = 1_000;
    private static final int MESSAGE_BYTES = 60_000;
    private static final String LARGE = '"' + "a".repeat(MESSAGE_BYTES) + '"';

    private static AccessCluster cluster;

    private final List<ManagedChannel> connections = new ArrayList<>();
    private final List<AccessProbe> probes = new ArrayList<>();
    private int calls;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        // The hooks never respond.
        cluster = new AccessCluster(directory, asked -> "");
        for (int i = 0; i < 20; i++) {
            cluster.publish("chat:large", LARGE);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void everythingIsReleased() {
        connections.forEach(ManagedChannel::shutdownNow);
        probes.forEach(AccessProbe::close);
        eventually(() -> assertEquals(0, buffered()));
        assertTrue(describe(EVE).has("<end>OK"));
    }

    @Test
    void unreadStreamsStopTheirUserAlone() {
        Runnable more = () -> open("Messaging/Subscribe", "channel: 'chat:large' start {serial: 1}");

        repeatUntil(more, 100, () -> describe(EVE), "unread responses and incomplete requests");

        assertTrue(buffered() < Runtime.getRuntime().maxMemory() / 3, () -> buffered() + " bytes");
        bob("Messaging/Subscribe", "channel: 'chat:large' start {serial: 1}").await("caught_up");
    }

    @Test
    void unreadPagesCountAfterTheirCallsHaveEndedAndLeaveRoomForOthers() {
        String page = "channel: 'chat:large'";
        Runnable more = () -> open("Messaging/History", page);

        repeatUntil(more, 10, () -> cluster.storage.rpc("Messaging/History", EVE, page), "responses of this user");

        assertTrue(buffered() > 100L * MESSAGE_BYTES, () -> buffered() + " bytes");
        assertTrue(finished(bob("Messaging/History", page)).has("<end>OK"));
    }

    @Test
    void requestsThatNeverEndStopTheirUserAlone() {
        PublishRequest.Builder large = PublishRequest.newBuilder();
        large.getPublishBuilder()
                .getSectionBuilder()
                .addChannelsBuilder()
                .addMessagesBuilder()
                .setPayload(ByteString.copyFrom(new byte[3 << 20]));
        long budget = Runtime.getRuntime().maxMemory() / 4;
        List<Status> ended = new CopyOnWriteArrayList<>();

        long peak = 0;
        while (ended.isEmpty()) {
            long before = buffered();
            peak = Math.max(peak, before);
            ClientCall<PublishRequest, PublishResponse> call =
                    connection().newCall(MessagingGrpc.getPublishMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.add(status);
                        }
                    },
                    headersOfEve());
            call.sendMessage(large.build());
            // A unary call flushes only at its end, but another call flushes the connection.
            finished(new AccessProbe.Rpc(connection(), cluster.methods.get("Routing/Probe"), BOB).send(""));
            eventually(() -> assertTrue(!ended.isEmpty() || buffered() >= before + (2 << 20)));
            assertTrue(buffered() < budget, () -> buffered() + " bytes");
        }

        // The call fails, or its connection is closed if the frames came before the handler had asked for them.
        assertTrue(peak > budget / 2, peak + " bytes, then " + ended);
        assertTrue(describe(BOB).has("<end>OK"));
    }

    @Test
    void tinyFramesCountForTheirObjectsAndAreDroppedAtTheLimit() throws Exception {
        String[] address = cluster.storage.server.clientAddress().split(":", -1);
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            writeFrame(out, Http2FrameTypes.SETTINGS, 0, new byte[0]);
            writeCallsInTinyFrames(out, 0, 10);
            eventually(() -> assertTrue(buffered() > 1_000_000));

            try {
                writeCallsInTinyFrames(out, 10, CALLS_PER_CONNECTION);
            } catch (IOException closed) {
                // The node may close the connection before the last frame.
            }

            eventually(() -> assertEquals(0, buffered()));
        }

        assertTrue(describe(BOB).has("<end>OK"));
    }

    @Test
    void aRequestThatWouldDecodeToMillionsOfObjectsIsRefusedBeforeThat() {
        PublishRequest.Builder request = PublishRequest.newBuilder();
        request.getPublishBuilder()
                .getSectionBuilder()
                .addChannelsBuilder()
                .setChannel("chat:room")
                .addAllMessages(Collections.nCopies(2_000_000, MessageBody.getDefaultInstance()));

        StatusRuntimeException refused = assertThrows(
                StatusRuntimeException.class,
                () -> MessagingGrpc.newBlockingStub(asEve())
                        .withCompression("gzip")
                        .publish(request.build()));

        assertTrue(refused.getMessage().contains("incomplete requests"), refused::getMessage);
    }

    @Test
    void publishesThatWaitForAHookLeaveMemoryForOthers() {
        String frame = AccessCluster.publishing("hooked:room", LARGE).replaceFirst("\\{", "{request_id: %d ");
        Runnable more = () -> {
            AccessProbe session = open("Messaging/Session", "hello {version: 1}");
            IntStream.range(1, 60).forEach(id -> session.send(frame.formatted(id)));
        };
        String publish = AccessCluster.publishing("chat:shared", "a".repeat(MESSAGE_BYTES + 2_000));

        repeatUntil(more, 1, () -> cluster.storage.rpc("Messaging/Publish", EVE, publish), "bytes of this user");

        assertTrue(finished(bob("Messaging/Publish", publish)).has("<end>OK"));
    }

    @Test
    void aSessionsPublishWithManyUnknownFieldsIsRefusedAndOneWithAFewIsStored() throws InterruptedException {
        assertEquals("", publishInSession(2).getError().getText());

        String refusal = publishInSession(100_000).getError().getText();

        assertTrue(refusal.startsWith("unknown fields of a section: 100000"), refusal);
    }

    @Test
    void aLargeResumeTokenIsRefusedUnread() {
        String start = "start {resume_token: '" + "a".repeat(100_000) + "'}";
        AccessProbe session = open("Messaging/Session", "hello {version: 1}");

        session.send("subscribe {subscription_id: 1 channel: 'hooked:room' " + start + "}");

        session.await("resume_token: 100000 bytes");
    }

    @Test
    void requestsThatNoHandlerHasAskedForCount() {
        AccessProbe call = open("ServerReflection/ServerReflectionInfo", "list_services: ''");
        // Its responses repeat the request, and the handler reads no more while they are unread.
        String request = "host: '" + "a".repeat(50_000) + "' list_services: ''";

        IntStream.range(0, 20).forEach(i -> call.send(request));

        eventually(() -> assertTrue(buffered() > 600_000, () -> buffered() + " bytes"));
    }

    @Test
    void aHealthRequestMustBeSmall() {
        AccessProbe large = finished(cluster.storage.rpc("Health/Check", "", "service: '" + "x".repeat(2_000) + "'"));

        assertTrue(large.has("bytes of a health request"), large::toString);
    }

    @Test
    @Tag("slow")
    void routeWatchesAreShared() {
        for (int i = 0; i < RouteWatches.WATCHERS_MAX; i++) {
            AccessProbe watch = open("Routing/WatchRoutes", "");
            watch.await("<message>|<end>");
            if (watch.has("<end>")) {
                assertTrue(watch.has("WatchRoutes calls of this user: 8001"), watch::toString);
                break;
            }
        }

        bob("Routing/WatchRoutes", "").await("<message>");
    }

    @Test
    void shardsFollowedByPatternsAreShared() {
        // The credentials reach only the cluster's own namespaces, so one of them gets more shards.
        cluster.asRoot("Admin/DeleteNamespace", "name: 'closed'");
        eventually(() -> cluster.asRoot(
                "Admin/CreateNamespace", "spec {name: 'closed' shards: 32 survival_goal: SURVIVAL_GOAL_ZONE}"));
        AccessProbe last;
        do {
            // Those that are open load the node, so waiting for each would take minutes on a busy machine.
            last = Stream.generate(() -> open("Patterns/SubscribePattern", "pattern: 'closed:*'"))
                    .limit(30)
                    .toList()
                    .getLast();
            last.await("<message>|<end>");
        } while (!last.has("at most"));

        assertTrue(last.has("shards followed by patterns of this user"), last::toString);
        bob("Patterns/SubscribePattern", "pattern: 'chat:*'").await("started");
    }

    @Test
    void unansweredPublishesAreShared() {
        // They outlast this test, so they have a user of their own.
        String max = AccessCluster.token("users", "max", AccessCluster.caps());
        Runnable more = () -> new AccessProbe.Rpc(connection(), cluster.methods.get("Messaging/Publish"), max)
                .send(AccessCluster.publishing("hooked:room", "1"));
        String publish = AccessCluster.publishing("chat:room", "1");

        repeatUntil(more, 500, () -> cluster.storage.rpc("Messaging/Publish", max, publish), "publishes of this user");

        assertTrue(finished(bob("Messaging/Publish", publish)).has("<end>OK"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/connection/websocket", "/connection/uni_http_stream", "/events"})
    void whatTheGatewayCannotSendCountsForItsUser(String route) {
        String room = "chat:unread" + route.replace('/', '-');
        if (route.equals("/events")) {
            probes.add(cluster.storage.http(
                    route + "?channel=" + URLEncoder.encode(room, StandardCharsets.UTF_8), EVE, ""));
        } else if (route.endsWith("websocket")) {
            probes.add(cluster.storage.connect(route, EVE, ""));
            probes.get(0).send("{'id':2,'subscribe':{'channel':'" + room + "'}}");
        } else {
            probes.add(cluster.storage.connect(route, EVE, room));
        }

        // The kernel's buffers take several megabytes first.
        for (int i = 0; buffered() < MESSAGE_BYTES / 2; i++) {
            assertFalse(i > 1_000, "nothing is counted");
            cluster.publish(room, LARGE);
        }
    }

    private static void writeCallsInTinyFrames(DataOutputStream out, int from, int to) throws Exception {
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .path("/" + MessagingGrpc.getPublishMethod().getFullMethodName())
                .authority("localhost")
                .add("content-type", "application/grpc")
                .add("te", "trailers")
                .add("authorization", EVE);
        for (int stream = 2 * from + 1; stream < 2 * to; stream += 2) {
            ByteBuf encoded = Unpooled.buffer();
            new DefaultHttp2HeadersEncoder().encodeHeaders(stream, headers, encoded);
            writeFrame(out, Http2FrameTypes.HEADERS, stream, ByteBufUtil.getBytes(encoded));
            // The prefix of a message of 64 KiB. From a thousand small frames on, gRPC would join them.
            writeFrame(out, Http2FrameTypes.DATA, stream, new byte[] {0, 0, 1, 0, 0});
            for (int i = 0; i < 900; i++) {
                writeFrame(out, Http2FrameTypes.DATA, stream, new byte[1]);
            }
        }
        out.flush();
    }

    private static void writeFrame(DataOutputStream out, byte type, int stream, byte[] payload) throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(type == Http2FrameTypes.HEADERS ? Http2Flags.END_HEADERS : 0);
        out.writeInt(stream);
        out.write(payload);
    }

    /** Takes more in batches, until a call is refused with this text. */
    private static void repeatUntil(Runnable more, int batch, Supplier<AccessProbe> call, String refusal) {
        eventually(() -> {
            IntStream.range(0, batch).forEach(i -> more.run());
            AccessProbe last = finished(call.get());
            assertTrue(last.has(refusal), last::toString);
        });
    }

    private static long buffered() {
        return (Long) cluster.storage
                .server
                .metrics()
                .getGauges()
                .get("users.buffered.bytes")
                .getValue();
    }

    private static AccessProbe describe(String user) {
        return finished(cluster.storage.rpc("Messaging/DescribeNamespace", user, "namespace: 'chat'"));
    }

    private static AccessProbe finished(AccessProbe call) {
        call.await(AccessProbe.END);
        return call;
    }

    private AccessProbe bob(String method, String request) {
        probes.add(cluster.storage.rpc(method, BOB, request));
        return probes.get(probes.size() - 1);
    }

    /** A call of the first user, which reads only when the test does. */
    private AccessProbe open(String method, String request) {
        return new AccessProbe.Rpc(connection(), cluster.methods.get(method), EVE).send(request);
    }

    private Receipts publishInSession(int unknownFields) throws InterruptedException {
        UnknownFieldSet.Field.Builder unknown = UnknownFieldSet.Field.newBuilder();
        IntStream.range(0, unknownFields).forEach(i -> unknown.addVarint(0));
        ClientFrame.Builder publish = ClientFrame.newBuilder();
        publish.getPublishBuilder()
                .getSectionBuilder()
                .addChannelsBuilder()
                .setChannel("chat:room")
                .addMessagesBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(100, unknown.build())
                        .build());
        BlockingQueue<ServerFrame> frames = new LinkedBlockingQueue<>();
        ClientCall<ClientFrame, ServerFrame> session =
                asEve().newCall(MessagingGrpc.getSessionMethod(), CallOptions.DEFAULT);
        session.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ServerFrame frame) {
                        frames.add(frame);
                    }
                },
                new Metadata());
        session.request(Integer.MAX_VALUE);
        session.sendMessage(ClientFrame.newBuilder()
                .setHello(Hello.newBuilder().setVersion(1))
                .build());
        session.sendMessage(publish.build());
        ServerFrame frame;
        do {
            frame = frames.take();
        } while (!frame.hasReceipts());
        return frame.getReceipts();
    }

    private Channel asEve() {
        return ClientInterceptors.intercept(connection(), MetadataUtils.newAttachHeadersInterceptor(headersOfEve()));
    }

    private static Metadata headersOfEve() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), EVE);
        return headers;
    }

    private ManagedChannel connection() {
        if (calls++ % CALLS_PER_CONNECTION == 0) {
            connections.add(NettyChannelBuilder.forTarget(cluster.storage.server.clientAddress())
                    .usePlaintext()
                    .directExecutor()
                    .flowControlWindow(1 << 16)
                    .build());
        }
        return connections.get(connections.size() - 1);
    }
}
