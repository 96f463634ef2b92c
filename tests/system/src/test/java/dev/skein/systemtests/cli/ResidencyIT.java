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
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Namespace changes and dry runs on three nodes in eu and one in us, operated through the one in us. */
class ResidencyIT {

    private static final List<String> NODES = List.of("eu-a", "eu-b", "eu-c", "us-a");

    @TempDir
    private static Path data;

    private static List<SkeinServer> nodes = List.of();

    @BeforeAll
    static void start() throws IOException {
        TestNodes founders = new TestNodes(data, "[{name: default, shards: 1}]", NODES.toArray(String[]::new));
        nodes = founders.startAll();
        eventually(() -> skein(0, "plan"));
    }

    @AfterAll
    static void stop() {
        nodes.forEach(SkeinServer::closeAtOnce);
    }

    @Test
    void aRestrictedNamespaceIsServedEverywhereAndStoredOnlyInItsRegions() {
        assertPrints("\"regions\":[\"eu\"]", 0, "namespaces create private --shards 1 --regions eu --json");
        skein(0, "namespaces create public --shards 1");

        skein(0, "publish private:room for-eu-only");
        skein(0, "publish public:room for-everybody");

        assertPrints("for-eu-only", 0, "history private:room");
        eventually(() -> assertTrue(stores("us-a", "for-everybody") && stores("eu-a", "for-eu-only")));
        eventually(() -> assertFalse(stores("us-a", "for-eu-only")));
    }

    @Test
    @Tag("slow")
    void aNewRestrictionRemovesTheReplicaElsewhereAsPlanned() {
        skein(0, "publish room kept");
        String dumpInUs = "dump default/0 --node-endpoint " + nodes.get(3).clientAddress();
        eventually(() -> skein(0, dumpInUs));

        assertPrints("default/0  us-a", 0, "plan --alter default --regions eu --moves");
        assertPrints("auto", 0, "namespaces alter default --regions eu --home-region auto");

        eventually(() -> assertPrints("a shard with a replica on node us-a", 1, "--timeout 1s " + dumpInUs));
        assertPrints("kept", 0, "history room");
    }

    @Test
    void aDryRunIsRefusedLikeTheChange() {
        assertPrints("nodes in 3 zones of the home region, found 2", 1, "plan --remove-node eu-a");
        assertPrints("nodes in 3 zones of the home region, found 2", 1, "remove eu-a");
        assertPrints("\"hasRoom\":true", 0, "plan --add-node eu/a --remove-node eu-a --lose-region us --json");
        assertPrints("--add-node: eu (expected: REGION/ZONE", 2, "plan --add-node eu");
        assertPrints("regions: mars (expected: one of eu, us)", 1, "namespaces create other --regions mars");
    }

    @Test
    void updatesKeepTheOptionsThatTheyDoNotName() {
        skein(0, "namespaces create kept --shards 1 --retention-age 30d --retention-messages 5 --join-leave ALL");
        Stream.of("--retention-bytes 1GiB", "--latest-per-key", "--retention-messages 0", "--members-max 7")
                .map(option -> CompletableFuture.runAsync(
                        () -> skein(0, "namespaces update kept " + option), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertPrints("30d, 1GiB per channel, latest per key", 0, "namespaces update kept --presence-lease 20s");
        assertPrints("membersMax: 99999999 (expected:", 1, "namespaces update kept --members-max 99999999");
        assertPrints("30d, 2GiB per channel, latest per key", 0, "namespaces alter kept --retention-bytes 2GiB");
        assertPrints("\"membersMax\":7,\"joinLeave\":true", 0, "namespaces alter kept --presence-lease 30s --json");
    }

    private static boolean stores(String node, String text) {
        try (Stream<Path> files = Files.walk(data.resolve(node))) {
            return files.filter(Files::isRegularFile).anyMatch(file -> contains(file, text));
        } catch (IOException | UncheckedIOException changedMeanwhile) {
            throw new AssertionError(changedMeanwhile);
        }
    }

    private static boolean contains(Path file, String text) {
        try (var bytes = Files.newInputStream(file)) {
            // Only the ballast file is larger.
            return new String(bytes.readNBytes(8 << 20), StandardCharsets.ISO_8859_1).contains(text);
        } catch (NoSuchFileException deleted) {
            return false;
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    private static void assertPrints(String text, int exitCode, String command) {
        String printed = skein(exitCode, command);
        assertTrue(printed.contains(text), printed);
    }

    private static String skein(int exitCode, String command) {
        StringWriter printed = new StringWriter();
        int actual = SkeinCli.execute(
                new PrintWriter(printed),
                new PrintWriter(printed),
                ("--endpoints " + nodes.get(3).clientAddress() + " " + command).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }
}
