package dev.skein.systemtests.model;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import dev.skein.client.Credential;
import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.Admin;
import dev.skein.client.admin.Capability;
import dev.skein.client.admin.CreatedKey;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Quota;
import dev.skein.systemtests.model.nodes.Calls;
import dev.skein.systemtests.model.nodes.Node;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.reference.Model;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;

/** Revokes credentials, and checks that no later step makes one valid again. */
final class AccessSteps {

    /** What a revocation names. */
    enum Kind {
        KEY,
        TOKEN,
        USER
    }

    private final Nodes nodes;
    private final List<Credential> revoked = new ArrayList<>();

    /** Created one revocation ahead, so that backups hold it while it is valid. */
    private CreatedKey nextKey;

    AccessSteps(Nodes nodes) {
        this.nodes = nodes;
        this.nextKey = createKey();
    }

    void revoke(Operation.Revoke step) {
        String user = "user-" + revoked.size();
        Credential credential =
                step.kind() == Kind.KEY ? Credential.apiKey(nextKey.text()) : Credential.token(nodes.token(user));
        awaitStatus(credential, 200);
        // The stream must end by itself.
        try (InputStream events =
                retry(() -> open(nodes.near(step.via()), "/events", credential).getInputStream())) {
            Admin admin = nodes.operator().admin();
            eventually(() -> awaitRunningNodes(
                    switch (step.kind()) {
                        case KEY -> admin.revokeKey(nextKey.key().id());
                        case TOKEN -> admin.revokeToken(user);
                        case USER -> admin.revokeSubject(user);
                    }));
            eventually(
                    () -> expect(events.read(new byte[4_096]) < 0, "stream of a revoked credential", "open", "ended"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        awaitStatus(credential, 401);
        revoked.add(credential);
        nextKey = createKey();
    }

    void checkRevoked() {
        for (Credential credential : revoked) {
            for (Node node : nodes.running()) {
                int status = retry(() -> status(node, credential));
                expect(
                        status != 200,
                        "status for a revoked " + credential.scheme() + " at " + node.site(),
                        status,
                        "a refusal");
            }
        }
    }

    /** A stopped node cannot confirm a revocation. */
    private void awaitRunningNodes(Future<?> revocation) {
        try {
            await(revocation);
        } catch (SkeinException failed) {
            List<String> pending =
                    List.of(failed.metadata().getOrDefault("nodes", "").split(",", -1));
            if (failed.reason() != Reason.REVOCATION_PENDING
                    || nodes.running().stream()
                            .anyMatch(node -> pending.contains(node.id().toString()))) {
                throw failed;
            }
        }
    }

    private void awaitStatus(Credential credential, int expected) {
        for (Node node : nodes.running()) {
            eventually(() -> expectEqual("status of /poll at " + node.site(), status(node, credential), expected));
        }
    }

    private CreatedKey createKey() {
        List<Capability> reads = List.of(new Capability("*", List.of(Permission.SUBSCRIBE, Permission.HISTORY)));
        return retry(() -> await(
                nodes.operator().admin().createKey(new KeySpec("reader", reads, Quota.unlimited(), Optional.empty()))));
    }

    private static int status(Node node, Credential credential) throws IOException {
        HttpURLConnection connection = open(node, "/poll", credential);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private static HttpURLConnection open(Node node, String path, Credential credential) throws IOException {
        URI uri = URI.create("http://" + node.gateway() + path + "?channel=" + Model.LETTER_NAMESPACE + ":idle");
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty("Authorization", credential.scheme() + " " + credential.secret());
        connection.setReadTimeout((int) Calls.TIMEOUT.toMillis());
        return connection;
    }
}
