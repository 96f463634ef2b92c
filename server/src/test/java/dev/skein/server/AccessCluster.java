package dev.skein.server;

import com.google.protobuf.Message;
import dev.skein.core.TimeSource;
import dev.skein.core.testing.Eventually;
import dev.skein.server.access.Tokens;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A storage node and a gateway-only node that accept every kind of credential, and a backend for their hooks. */
@SuppressWarnings("InlineFormatString") // the templates are long
final class AccessCluster implements AutoCloseable {
    static final String ROOT = "apikey root.0123456789abcdef0123456789abcdef";

    /** The capabilities of ordinary credentials. The namespace {@code other} is outside them. */
    private static final List<String> GRANTED = List.of("chat:*", "closed:*", "members:*", "hooked:*", "rooms:*");

    private static final String NAMESPACES = """
            [{name: chat, shards: 1, changes: true, presence: {enabled: true}, edge: {userLimited: true}},
             {name: closed, shards: 1, changes: true, presence: {enabled: true},
              edge: {subscribe: NOBODY, publish: NOBODY, history: NOBODY, presence: NOBODY}},
             {name: members, shards: 1, presence: {enabled: true},
              edge: {publish: SUBSCRIBERS, history: SUBSCRIBERS, recovery: NEVER, payload: JSON}},
             {name: hooked, shards: 1, changes: true, presence: {enabled: true}},
             {name: rooms, shards: 1, changes: true, presence: {enabled: true}, rooms: {participants: true}},
             {name: other, shards: 1, presence: {enabled: true, joinLeave: all}}]""";
    private static final String OPTIONS = """
              access:
                rootKey: %1$s
                issuers:
                  - {secret: users, audience: skein, holders: users, allow: %2$s}
                  - {secret: services, audience: skein, holders: services, allow: %2$s}
                  - {secret: defaults, audience: skein, allow: %2$s}
                  - {secret: browsers, audience: skein, holders: users, clientPort: false, allow: %2$s}
                apiKeys: [{name: configured, key: configured, allow: %2$s}, {name: operator, key: operator}]
                guests: {allow: %3$s}
              webhooks: {allow: ["%4$s"]}
              edge:
                listen: "127.0.0.1:0"
                hosts: ["*.app.example"]
                hooks:
                  - {event: connect, endpoint: "%4$s/connect", timeout: 30s, httpHeaders: [Cookie], allow: %3$s}
                  - {event: subscribe, endpoint: "%4$s/subscribe", timeout: 30s, channels: "hooked:*"}
                  - {event: publish, endpoint: "%4$s/publish", timeout: 30s, channels: "hooked:*"}
                  - {event: rpc, endpoint: "%4$s/rpc", timeout: 30s}
            """;

    final HookServer backend;
    final Node storage;
    final Node gateway;
    /** What the storage node's client port says that it serves, by {@code Service/Method}. */
    final Map<String, MethodDescriptor<Message, Message>> methods = new TreeMap<>();

    private final ManagedChannel admin;
    private final String options;

    AccessCluster(Path directory, Function<HookServer.Asked, String> hooks) throws Exception {
        this(directory, "", hooks);
    }

    AccessCluster(Path directory, String nodeOptions, Function<HookServer.Asked, String> hooks) throws Exception {
        backend = new HookServer(hooks);
        options = nodeOptions
                + OPTIONS.formatted(
                        Files.writeString(directory.resolve("root"), ROOT.substring("apikey ".length())),
                        each("'subscribe,publish,history,presence,delete=%s'"),
                        each("'subscribe,publish,history,presence=%s'"),
                        backend.url());
        storage = new Node(new TestNodes(directory, NAMESPACES.replace("\n", ""), "us")
                .withUniqueNames()
                .withNodeOptions(options)
                .startAll()
                .get(0));
        gateway = new Node(SkeinServer.start(
                TestNodes.gateway("gateway", "us", storage.server.peerAddress(), options), TimeSource.system()));
        admin = NettyChannelBuilder.forTarget(gateway.server.clientAddress())
                .usePlaintext()
                .build();
        discoverMethods();
        for (String namespace : List.of("chat", "closed", "members", "hooked", "other")) {
            Eventually.eventually(() -> publish(namespace + ":ready", "1"));
        }
        Eventually.eventually(() -> changeRoom("rooms:ready", "action: ROOM_ACTION_CREATE"));
    }

    SkeinServer startGatewayWithoutChannelHooks() {
        String others = options.replaceAll("(?m)^.*event: (subscribe|publish),.*\n", "");
        return SkeinServer.start(TestNodes.gateway("unhooked", "us", storage.server.peerAddress(), others));
    }

    private void discoverMethods() throws ReflectiveOperationException {
        register(ServerReflectionGrpc.getServiceDescriptor());
        try (AccessProbe list = storage.rpc("ServerReflection/ServerReflectionInfo", ROOT, "list_services: ''")) {
            Matcher names = Pattern.compile("name: \"(.+?)\"")
                    .matcher(list.await("list_services_response.*").group());
            while (names.find()) {
                String stub =
                        names.group(1).replaceFirst("^skein", "dev.skein.proto").replaceFirst("^grpc", "io.grpc");
                register((ServiceDescriptor) Class.forName(stub + "Grpc")
                        .getMethod("getServiceDescriptor")
                        .invoke(null));
            }
        }
    }

    @SuppressWarnings("unchecked") // generated methods carry Protobuf messages
    private void register(ServiceDescriptor service) {
        service.getMethods()
                .forEach(method -> methods.put(
                        method.getFullMethodName().replaceFirst(".*\\.v1\\.", ""),
                        (MethodDescriptor<Message, Message>) method));
    }

    private static String each(String format) {
        return GRANTED.stream().map(format::formatted).toList().toString();
    }

    /** The ordinary capabilities as a claim. */
    static String caps() {
        return "'caps':"
                + each("{'channels':'%s','permissions':['subscribe','publish','history','presence','delete']}");
    }

    /** An authorization header. Claims have apostrophes for quotes. */
    static String token(String issuer, String user, String... claims) {
        long issued = Instant.now().getEpochSecond() - 5;
        String json = "{'sub':'%s','aud':'skein','iat':%d,'exp':%d%s}"
                .formatted(user, issued, issued + 3_600, claims.length == 0 ? "" : "," + String.join(",", claims));
        return "Bearer " + Tokens.withSecret("HS256", issuer, json.replace('\'', '"'));
    }

    /** The authorization header of a new API key with the ordinary capabilities. */
    String key() {
        return createKey(each("{channels: '%s' " + permissions("subscribe publish history presence delete") + "}"));
    }

    /** The same with these permissions on every channel. */
    String key(String permissions) {
        return key(permissions, "*");
    }

    String key(String permissions, String channels) {
        return createKey("{channels: '" + channels + "' " + permissions(permissions) + "}");
    }

    private static String permissions(String words) {
        return words.toUpperCase(Locale.ROOT).replaceAll("\\w+", "permissions: PERMISSION_$0");
    }

    private String createKey(String capabilities) {
        Matcher created = asRoot("Admin/CreateKey", "key {capabilities: " + capabilities + "}")
                .await("id: \"(.+?)\".*secret: \"(.+?)\"");
        return "apikey " + created.group(1) + "." + created.group(2);
    }

    void publish(String channel, String payload) {
        asRoot("Messaging/Publish", publishing(channel, payload));
    }

    /** @param change the fields of a RoomChange */
    void changeRoom(String channel, String change) {
        asRoot(
                "Messaging/Publish",
                "publish {section {channels {channel: '%s' messages {change {kind: CHANGE_KIND_ROOM room {%s}}}}}}"
                        .formatted(channel, change));
    }

    static String publishing(String channel, String payload) {
        return "publish {section {channels {channel: '" + channel + "' messages {payload: '" + payload + "'}}}}";
    }

    /** Calls through the gateway, so that both nodes know of a change afterwards. */
    AccessProbe asRoot(String method, String request) {
        AccessProbe call = new AccessProbe.Rpc(admin, methods.get(method), ROOT).send(request);
        call.await(AccessProbe.END + "OK");
        return call;
    }

    @Override
    public void close() {
        admin.shutdownNow();
        storage.close();
        gateway.close();
        TestNodes.stopAll(List.of(gateway.server, storage.server));
        backend.close();
    }

    /** A node's ports. A credential is an authorization header, a cookie {@code user=NAME}, or empty. */
    final class Node implements AutoCloseable {
        final SkeinServer server;
        private final ManagedChannel channel;

        Node(SkeinServer server) {
            this.server = server;
            // A small, fixed window lets a test hold a finite stream open by not reading.
            this.channel = NettyChannelBuilder.forTarget(server.clientAddress())
                    .usePlaintext()
                    .directExecutor()
                    .flowControlWindow(1 << 16)
                    .build();
        }

        AccessProbe rpc(String method, String credential, String... messages) {
            AccessProbe call =
                    new AccessProbe.Rpc(channel, Objects.requireNonNull(methods.get(method), method), credential);
            Stream.of(messages).forEach(call::send);
            return call;
        }

        /** Leaves the server running. */
        @Override
        public void close() {
            channel.shutdownNow();
        }

        int httpPort() {
            return URI.create("http://" + server.edgeAddress().orElseThrow()).getPort();
        }

        AccessProbe http(String target, String credential, String body) {
            List<String> headers = new ArrayList<>(List.of("Host: localhost", "Accept: text/event-stream"));
            if (!credential.isEmpty()) {
                headers.add((credential.startsWith("user=") ? "Cookie: " : "Authorization: ") + credential);
            }
            if (target.endsWith("websocket")) {
                headers.addAll(List.of(
                        "Connection: Upgrade",
                        "Upgrade: websocket",
                        "Sec-WebSocket-Version: 13",
                        "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=="));
            }
            return new AccessProbe.Http(httpPort(), target, headers, body);
        }

        /** Connects as an SDK does. A one-way transport names its channel here. */
        AccessProbe connect(String route, String credential, String channel) {
            String token = "'token':'" + (credential.startsWith("user=") ? "" : bare(credential)) + "'";
            String connect = route.contains("uni_")
                    ? "{" + token + ",'subs':{'" + channel + "':{}}}"
                    : "{'id':1,'connect':{" + token + "}}";
            if (!route.endsWith("websocket")) {
                return http(route, credential, connect);
            }
            AccessProbe socket = http(route, credential, "");
            socket.await("HTTP/1.1 101");
            return socket.send(connect);
        }
    }

    /** A credential without its scheme. */
    static String bare(String authorization) {
        return authorization.substring(authorization.indexOf(' ') + 1);
    }
}
