package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Audit records of what arrives through the gateway. */
class AuditAddressIT {

    private static final Map<String, String> CALLS = Map.of(
            "history_remove", "{'channel':'other:a'}",
            "delete", "{'channel':'other:ready','offset':1}",
            "revoke_tokens", "{'user':'eve'}",
            "erase_user", "{'user':'eve'}");

    private static final String MODERATION = "'rpc':{'method':'skein.publish','data':"
            + "{'channel':'chat:ready','change':{'kind':'delete','target':1,'moderator':true}}}";

    @Test
    void everyRecordHasTheClientsAddress(@TempDir Path directory) throws Exception {
        try (AccessCluster cluster = new AccessCluster(directory, asked -> "{\"result\": {}}")) {
            for (AccessCluster.Node node : List.of(cluster.storage, cluster.gateway)) {
                CALLS.forEach((method, body) -> {
                    try (AccessProbe call = node.http("/api/" + method, AccessCluster.ROOT, body)) {
                        assertTrue(call.gets("\"result\""), call::toString);
                    }
                });
            }
            for (String route : List.of("/connection/websocket", "/connection/http_stream")) {
                AccessRow row = new AccessRow(route, List.of("publish"), "\"id\":2", MODERATION);
                try (AccessProbe session =
                        row.start(cluster.gateway, AccessCluster.token("users", "ann"), "chat:ready", "")) {
                    assertTrue(row.succeeds(session), session::toString);
                }
            }

            for (String action :
                    List.of("channel.purge", "channel.delete", "token.revoke", "user.erase", "message.delete")) {
                eventually(() -> assertEquals(List.of("127.0.0.1", "127.0.0.1"), addresses(cluster, action), action));
            }
        }
    }

    private static List<String> addresses(AccessCluster cluster, String action) {
        String records = cluster.asRoot("Audit/ReadAudit", "action: '" + action + "'")
                .await(".*")
                .group();
        return Pattern.compile(" address: \"(.*?)\"")
                .matcher(records)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
