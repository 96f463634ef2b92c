package dev.skein.systemtests.cli;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.client.Message;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.core.FileTree;
import dev.skein.server.SkeinServer;
import dev.skein.server.runtime.startup.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator's way from a lost quorum back to three replicas. */
class RecoverCommandIT {

    private final List<SkeinServer> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(SkeinServer::closeAtOnce);
    }

    @Test
    @Tag("slow")
    void theLastNodeServesAgainAndNewNodesRestoreTheQuorum(@TempDir Path data) throws IOException {
        SmallConfig config = new SmallConfig(data, "a", "b", "c");
        nodes.addAll(config.startFounders());
        List<Long> serials = new CopyOnWriteArrayList<>();
        try (SkeinClient client = SkeinClient.builder()
                .endpoints(List.of(nodes.get(2).clientAddress()))
                .build()) {
            client.subscribe("room", SubscribeOptions.fromSerial(1), event -> {
                if (event instanceof Message message) {
                    serials.add(message.position().serial());
                }
            });
            skein(0, "publish room first");
            eventually(() -> assertEquals(List.of(1L), serials));
            eventually(() -> assertPrints("nothing to recover", 0, "recover"));
            nodes.remove(0).closeAtOnce();
            nodes.remove(0).closeAtOnce();

            assertPrints("shards to recover: 2", 0, "recover --dry-run");
            assertPrints("revoked keys and tokens may work again", 0, "recover --dry-run");
            assertPrints("n0,n1 do not respond", 2, "recover --yes");
            assertPrints("n1 does not respond", 1, "recover --lost n0 --yes");
            assertPrints("lost node: n7", 1, "recover --lost n7 --yes");
            assertPrints("\"source\":\"n2\"", 0, "recover --lost n0,n1 --yes --json");
            skein(0, "publish room second");
            eventually(() -> assertEquals(List.of(1L, 2L), serials));
        }

        StartException fenced = assertThrows(StartException.class, () -> config.start(0, "a"));
        assertTrue(fenced.getMessage().contains("declared lost"), fenced.getMessage());
        for (int node = 0; node < 2; node++) {
            FileTree.delete(data.resolve("n" + node));
            nodes.add(config.start(node, node == 0 ? "a" : "b"));
        }
        eventually(() -> skein(0, "status --check"));
        nodes.remove(0).closeAtOnce();
        eventually(() -> assertPrints("second", 0, "history room"));
        eventually(() -> skein(0, "namespaces create after --shards 1"));
    }

    private void assertPrints(String text, int exitCode, String command) {
        String printed = skein(exitCode, command);
        assertTrue(printed.contains(text), printed);
    }

    private String skein(int exitCode, String command) {
        StringWriter printed = new StringWriter();
        int actual = SkeinCli.execute(
                new PrintWriter(printed),
                new PrintWriter(printed),
                ("--endpoints " + nodes.get(nodes.size() - 1).clientAddress() + " " + command).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }
}
