package dev.skein.systemtests.cli;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.server.SkeinServer;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that are too small for a survival goal work, and say so. */
class SmallClusterIT {

    private final List<SkeinServer> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(SkeinServer::closeAtOnce);
    }

    @Test
    @Tag("slow")
    void aSingleNodeWorksRestartsAndGainsReplicasWhenNodesJoin(@TempDir Path data) throws IOException {
        SmallConfig config = new SmallConfig(data, "a");
        nodes.add(config.start(0, "a"));
        skein(0, "publish room first");
        assertTrue(skein(1, "status --check").contains("default: survives nothing"));

        nodes.remove(0).closeAtOnce();
        nodes.add(config.start(0, "a"));
        assertTrue(skein(0, "history room").contains("first"));

        nodes.add(config.start(1, "b"));
        nodes.add(config.start(2, "c"));
        eventually(() -> skein(0, "status --check"));
        skein(0, "safe-to-stop n0 --wait 1m");
        nodes.remove(0).closeAtOnce();
        eventually(() -> assertTrue(skein(0, "history room").contains("first")));
        eventually(() -> skein(0, "namespaces update default --retention-age 30d"));
    }

    @Test
    void threeNodesInOneZoneWorkAndStatusReportsALostQuorum(@TempDir Path data) throws IOException {
        nodes.addAll(new SmallConfig(data, "a", "a", "a").startFounders());
        skein(0, "publish room first");
        eventually(() -> skein(0, "status --check=available"));
        eventually(() -> assertFalse(skein(1, "status --check").contains("UNAVAILABLE")));

        nodes.remove(0).closeAtOnce();
        nodes.remove(0).closeAtOnce();

        eventually(() -> {
            String status = skein(1, "status --check=available");
            assertTrue(status.contains("UNAVAILABLE: namespace default: 2 of 2 shards have no leader"), status);
            assertTrue(status.matches("(?s).*\nn0 +local +a +(dead|left) +\\S+ +0 .*"), status);
        });
    }

    @Test
    void threeNodesInTwoRegionsSurviveTheLossOfTheFirst(@TempDir Path data) {
        nodes.addAll(new TestNodes(data, "[{name: default, shards: 1}]", "us-a", "us-b", "eu-a")
                .withUniqueNames()
                .startAll());
        skein(0, "publish room first");
        eventually(() -> skein(0, "status --check"));

        nodes.remove(0).closeAtOnce();

        eventually(() -> assertTrue(skein(0, "history room").contains("first")));
        eventually(() -> skein(0, "namespaces update default --retention-age 30d"));
    }

    @Test
    @Tag("slow")
    void aNewClusterServesOnceItsLastFounderHasJoined(@TempDir Path data) {
        TestNodes founders =
                new TestNodes(data, "[{name: default, shards: 1}]", "us-a", "us-b", "us-c", "us-d").withUniqueNames();
        nodes.addAll(TestNodes.startAll(Stream.of("us-a", "us-b", "us-c").map(founders::text)));
        String held = "feature level 1; held back by "
                + founders.config("us-d").node().self().id() + "\n";

        eventually(() -> {
            String status = skein(1, "status --check=available");
            assertTrue(status.contains("clients are served from feature level 8 on; the cluster has " + held), status);
        });

        nodes.add(SkeinServer.start(founders.config("us-d")));
        eventually(() -> skein(0, "status --check=available"));
        eventually(() -> skein(0, "publish room first"));
    }

    private String skein(int exitCode, String command) {
        StringWriter printed = new StringWriter();
        int actual = SkeinCli.execute(
                new PrintWriter(printed),
                new PrintWriter(printed),
                ("--endpoints " + nodes.get(0).clientAddress() + " " + command).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }
}
