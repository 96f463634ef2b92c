package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.TimeSource;
import dev.skein.server.testing.TestNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A gateway whose public URL has a path prefix. The prefix is also the name of a route. */
@Timeout(120)
@Tag("slow")
class AdvertisedUrlIT {

    private static final String EDGE = """
              access: {apiKeys: [{key: backend}], guests: {}}
              edge: {listen: '127.0.0.1:0', advertised: '%s'}
            """;

    @Test
    void otherNodesListThePrefixAndRoutesWorkWithAndWithoutIt(@TempDir Path directory) throws Exception {
        SkeinServer storage = new TestNodes(directory, "[{name: default, shards: 1}]", "us")
                .withUniqueNames()
                .withNodeOptions(EDGE.formatted("storage.example:8443"))
                .startAll()
                .get(0);
        String options = EDGE.formatted("https://app.example/api/");
        SkeinServer gateway = SkeinServer.start(
                TestNodes.gateway("prefixed", "us", storage.peerAddress(), options), TimeSource.system());
        try {
            String edge = gateway.edgeAddress().orElseThrow();
            for (String base : new String[] {storage.edgeAddress().orElseThrow(), edge, edge + "/api"}) {
                eventually(
                        () -> assertEquals(200, EdgeHttpCall.get(base, "/ready").statusCode()));
                assertEquals(200, EdgeHttpCall.get(base, "/health").statusCode());
                var info = EdgeHttpCall.post(base, "/api/info", "{}", "X-API-Key", "backend");
                assertEquals(200, info.statusCode(), info::body);
                try (EdgeClient client = EdgeClient.connected(base)) {
                    eventually(() -> assertEquals(
                            "[\"app.example:443/api\",\"storage.example:8443\"]",
                            client.ask("rpc", "{\"method\":\"skein.gateways\"}")
                                    .at("/rpc/data/regions/0/gateways")
                                    .toString()));
                }
            }
        } finally {
            gateway.closeAtOnce();
            storage.closeAtOnce();
        }
    }
}
