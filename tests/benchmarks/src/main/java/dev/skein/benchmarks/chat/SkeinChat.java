package dev.skein.benchmarks.chat;

import com.google.common.io.Closer;
import dev.skein.benchmarks.audience.Tokens;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.system.ProtectedCluster;
import dev.skein.benchmarks.system.SkeinJvm;
import dev.skein.client.BlockingClient;
import dev.skein.client.Credential;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinClient;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.asynchttpclient.AsyncHttpClient;
import org.asynchttpclient.Dsl;

/** Three storage nodes with private rooms, and their clients. Each worker keeps to one node. */
final class SkeinChat implements ChatSystem {
    static final String NAMESPACE = "chat";

    /** Every room begins with two changes: its creation, and its second participant. */
    static final int ROOM_CHANGES = 2;

    private static final int IN_FLIGHT_MAX = 2_000;

    private final ProtectedCluster cluster;
    private final List<Caller> callers = new ArrayList<>();
    private final Closer closers = Closer.create();

    SkeinChat(ChatRooms rooms, SkeinJvm jvm, boolean tls, Path directory) throws IOException {
        Tokens tokens = new Tokens(UUID.randomUUID().toString());
        // A worker sets markers much faster than a node lets a user by default.
        Map<String, Object> options = Map.of(
                "changes", true, "payload", "json", "rooms", Map.of("participants", true, "markerInterval", "1ms"));
        cluster = ProtectedCluster.start(
                Map.of(NAMESPACE, options, WebhookReceiver.NAMESPACE, Map.of("changes", true)),
                tokens.access(),
                jvm,
                tls,
                directory);
        closers.register(cluster::close);
        try (SkeinClient backend = cluster.connect(0, Credential.apiKey(cluster.rootKey()))) {
            fill(rooms, backend);
            WebhookReceiver receiver = new WebhookReceiver(backend);
            closers.register(receiver::close);
            AsyncHttpClient http = newHttpClient();
            closers.register(http);
            GrpcUsers grpc = new GrpcUsers(cluster, tokens);
            closers.register(grpc::close);
            callers.add(new HttpBackend(http, cluster, receiver).caller());
            callers.add(new SocketUsers(http, cluster, tokens).caller());
            callers.add(grpc.caller());
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    static String channel(int room) {
        return NAMESPACE + ":room" + room;
    }

    private AsyncHttpClient newHttpClient() throws IOException {
        SslContextBuilder tls = SslContextBuilder.forClient();
        cluster.trust().ifPresent(authority -> tls.trustManager(authority.toFile()));
        return Dsl.asyncHttpClient(Dsl.config()
                .setIoThreadsCount(1)
                .setCookieStore(null)
                .setMaxRequestRetry(0)
                .setSslContext(tls.build())
                .setWebSocketMaxFrameSize(1 << 20));
    }

    private static void fill(ChatRooms rooms, SkeinClient backend) {
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int room = 0; room < rooms.all(); room++) {
            add(inFlight, backend.rooms().forUser(ChatRooms.user(room)).change(channel(room), RoomChange.create()));
            add(inFlight, backend.rooms().change(channel(room), RoomChange.add(GrpcUsers.user(room))));
        }
        for (long index = 0; index < rooms.messages(); index++) {
            OutgoingMessage message = OutgoingMessage.of(rooms.payload(index))
                    .withUser(rooms.author(index))
                    .withMessageId("m" + index);
            add(inFlight, backend.publish(channel((int) (index % rooms.all())), message));
        }
        inFlight.forEach(BlockingClient::await);
    }

    private static void add(Queue<CompletableFuture<?>> inFlight, CompletableFuture<?> call) {
        inFlight.add(call);
        if (inFlight.size() == IN_FLIGHT_MAX) {
            BlockingClient.await(inFlight.remove());
        }
    }

    @Override
    public List<Long> pids() {
        return cluster.servers().stream().map(ServerProcess::pid).toList();
    }

    @Override
    public List<Caller> callers() {
        return callers;
    }

    @Override
    public void close() throws IOException {
        closers.close();
    }
}
