package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.server.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The gateway of a node that has neither access control nor a list of host names. */
@Timeout(120)
class OpenGatewayIT {

    private static List<SkeinServer> nodes = List.of();

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory, "[{name: default, shards: 1}]", "us")
                .withUniqueNames()
                .withNodeOptions(
                        "  access: none\n  edge: {listen: '127.0.0.1:0', advertised: 'https://chat.example/live'}\n")
                .startAll();
    }

    @AfterAll
    static void stop() {
        TestNodes.stopAll(nodes);
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:1, /console, 200",
        "chat.example, /console, 200",
        "other.example, /ready, 200",
        "other.example, /poll?channel=a, 403",
        "chat.example.other.example, /events?channel=a, 403"
    })
    void itRespondsOnlyUnderLoopbackAndItsOwnNames(String host, String target, String status) {
        String address = nodes.getFirst().edgeAddress().orElseThrow();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (AccessProbe request = new AccessProbe.Http(port, target, List.of("Host: " + host), "")) {
            assertEquals(status, request.await("HTTP/1.1 (\\d{3})").group(1));
        }
    }

    @Test
    void itCallsNoClientAGuestBecauseTheNextNodeMayReadItsToken() {
        try (EdgeClient client = new EdgeClient(nodes.getFirst().edgeAddress().orElseThrow())) {
            JsonNode reply = client.ask("connect", "{\"name\":\"skein-js\",\"token\":\"unread\"}");
            assertFalse(reply.required("connect").has("skein"), reply::toString);
        }
    }
}
