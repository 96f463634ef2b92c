package dev.skein.systemtests.model.nodes;

import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Clients with users' tokens, one for each user and node. Thread-safe. */
public final class UserClients implements AutoCloseable {

    private record Key(Node node, String user) {}

    private final Nodes nodes;
    private final Map<Key, SkeinClient> clients = new ConcurrentHashMap<>();

    UserClients(Nodes nodes) {
        this.nodes = nodes;
    }

    public SkeinClient at(Node node, String user) {
        return clients.computeIfAbsent(new Key(node, user), key -> node.connect(Credential.token(nodes.token(user))));
    }

    /** Closes the clients of a user whose tokens were just revoked, and waits until a new token is younger than that. */
    public void renew(String user) {
        clients.keySet().stream()
                .filter(key -> key.user.equals(user))
                .forEach(key -> Objects.requireNonNull(clients.remove(key)).close());
        Instant valid = nodes.clock().now().plusSeconds(2);
        eventually(() ->
                expect(nodes.clock().now().isAfter(valid), "time", nodes.clock().now(), "after " + valid));
    }

    @Override
    public void close() {
        clients.values().forEach(SkeinClient::close);
    }
}
