package dev.skein.server;

import static dev.skein.server.AccessCluster.ROOT;
import static dev.skein.server.AccessCluster.token;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Options that an operator tightens bind users at every port and route, also those who are connected. */
@Timeout(120)
class ClosedNamespaceIT {
    private static final String ANN = token("users", "ann");
    private static final String DENIED = "PERMISSION_DENIED";

    private static AccessCluster cluster;
    private static AccessCluster.Node node;

    private final List<AccessProbe> probes = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, asked -> "{'result':{}}");
        node = cluster.gateway;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void disconnect() {
        probes.forEach(AccessProbe::close);
    }

    @Test
    void closingANamespaceEndsTheSubscriptionsOfUsersOnly() {
        publish("members:news", "first");
        AccessProbe socket = keep(node.connect("/connection/websocket", ANN, ""))
                .send("{'id':2,'subscribe':{'channel':'members:news'}}");
        socket.await("\"subscribe\"");
        AccessProbe oneWay = keep(node.connect("/connection/uni_sse", ANN, "members:news"));
        oneWay.await("members:news");
        AccessProbe events = keep(node.http("/events?channel=members:news", ANN, ""));
        events.await("event: open");
        AccessProbe single = rpc("Messaging/Subscribe", ANN, "channel: 'members:news'");
        single.await("subscribed");
        AccessProbe pattern = rpc("Patterns/SubscribePattern", ANN, "pattern: 'members:*'");
        pattern.await("started");
        AccessProbe service = rpc("Messaging/Subscribe", ROOT, "channel: 'members:news'");
        service.await("subscribed");
        AccessProbe ordered = keep(node.connect("/connection/websocket", token("users", "bob"), ""));
        ordered.await("\"connect\"");
        cluster.asRoot("ServerApi/Subscribe", "user: 'bob' channel: 'members:news'");
        ordered.await("members:news");

        alter("members", "subscribe: EDGE_CLIENTS_NOBODY");

        socket.await("server unsubscribe");
        oneWay.await("server unsubscribe");
        List.of(events, single, pattern).forEach(ended -> ended.await(DENIED));
        publish("members:news", "afterwards");
        List.of(service, ordered).forEach(open -> open.await("afterwards"));
        socket.send("{'id':3,'rpc':{'method':'skein.ping'}}").await("\"id\":3");
        assertFalse(socket.has("afterwards"), socket::toString);
    }

    @Test
    void closedHistoryIsNotReadByStartingInThePast() {
        publish("chat:past", "earlier");
        AccessProbe watcher =
                rpc("Presence/Attend", ANN, "hello {secret: '0123456789abcdef'}", "watch {channel: 'chat:past'}");
        watcher.await("answer");

        alter("chat", "history: EDGE_CLIENTS_NOBODY presence: EDGE_CLIENTS_NOBODY");

        watcher.await(AccessProbe.END);
        rpc("Messaging/Subscribe", ANN, "channel: 'chat:past' start {serial: 1}")
                .await(DENIED);
        rpc("Patterns/SubscribePattern", ANN, "pattern: 'chat:*' earliest: true")
                .await(DENIED);
        keep(node.http("/poll?channel=chat:past", ANN, "")).await(DENIED);
        AccessProbe socket = keep(node.connect("/connection/websocket", ANN, ""))
                .send("{'id':2,'subscribe':{'channel':'chat:past','recover':true}}");
        socket.await("was_recovering");
        publish("chat:past", "later");
        socket.await("later");
        assertFalse(socket.has("earlier"), socket::toString);
    }

    private static void publish(String channel, String text) {
        cluster.publish(channel, "\\042" + text + "\\042");
    }

    private static void alter(String namespace, String options) {
        cluster.asRoot("Admin/AlterNamespace", "name: '" + namespace + "' edge {" + options + "}");
    }

    private AccessProbe rpc(String method, String credential, String... messages) {
        return keep(node.rpc(method, credential, messages));
    }

    private AccessProbe keep(AccessProbe probe) {
        probes.add(probe);
        return probe;
    }
}
