package dev.skein.systemtests.access;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.local.process.Ports;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Permissions, confirmation and the audit log, through the command line and three nodes that control access. */
class AdminActionsIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path directory;

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(directory.resolve("root"), ROOT);
        List<Integer> ports = Ports.free(6);
        cluster = EmbeddedCluster.start(
                NODES.stream().map(node -> config(node, ports)).toList());
        NODES.forEach(node -> eventually(() -> skein(node, ROOT, 0, "audit")));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void deletingANamespaceNeedsItsOwnPermissionAndIsRecorded() {
        String admin = key(ROOT, "admin=*");
        String deleter = key(ROOT, "delete_namespace=*");
        skein("a", admin, 0, "namespaces create doomed --shards 1");
        skein("a", ROOT, 0, "publish doomed:room one");
        skein("a", ROOT, 0, "publish doomed:room two");

        assertTrue(skein("a", admin, 1, "namespaces delete doomed --yes").contains("delete_namespace for "));
        eventually(() -> assertTrue(skein("a", deleter, 0, "namespaces delete doomed --dry-run")
                .contains("up to 2 messages in 1 channels")));
        assertTrue(skein("a", deleter, 2, "namespaces delete doomed").contains("--yes: not given"));
        skein("a", deleter, 0, "namespaces delete doomed --yes");
        assertTrue(skein("a", deleter, 1, "namespaces delete doomed --yes").contains("UNKNOWN_NAMESPACE"));

        List<JsonNode> records = audit("b", "--target doomed");
        assertEquals(List.of("namespace.delete SUCCEEDED", "namespace.create SUCCEEDED"), summaries(records));
        assertTrue(records.get(0).get("actor").asString().endsWith(id(deleter)), records::toString);
        assertEquals("127.0.0.1", records.get(0).get("address").asString());
        String actor = records.get(1).get("actor").asString();
        assertEquals(
                List.of("namespace.delete DENIED", "namespace.create SUCCEEDED"),
                summaries(audit("c", "--actor " + actor)));
    }

    @Test
    void anAdminCanNeitherReadTheLogNorGrantWhatItLacks() {
        String admin = key(ROOT, "admin=* --allow delete=default:room*");

        assertTrue(skein("a", admin, 1, "audit").contains("audit for "));
        assertTrue(skein("a", admin, 1, "keys create --allow audit=*").contains("PERMISSION_DENIED"));
        assertTrue(skein("a", admin, 1, "keys create --allow delete=default:*").contains("PERMISSION_DENIED"));
        assertTrue(skein("a", ROOT, 1, "keys create --allow backup=default:*").contains("concerns the whole cluster"));
        String moderator = key(admin, "delete=default:room1*");

        List<JsonNode> records = audit("a", "--action key --limit 4");
        assertEquals(
                List.of("key.create SUCCEEDED", "key.create FAILED", "key.create DENIED", "key.create DENIED"),
                summaries(records));
        assertEquals(id(moderator), records.get(0).get("target").asString());
        assertFalse(records.toString().contains(moderator.substring(moderator.indexOf('.') + 1)));
    }

    @Test
    void aPolledActionIsRecordedOnceAndNotAgainByTheNodeThatItIsForwardedTo() {
        for (int i = 0; i < 3; i++) {
            skein("a", ROOT, 0, "drain b --undo");
        }

        // A poll is recorded again only when its progress differs.
        List<JsonNode> records = audit("b", "--action node.drain");
        assertEquals(
                Set.of("a"),
                records.stream().map(record -> record.get("node").asString()).collect(Collectors.toSet()));
        for (int i = 1; i < records.size(); i++) {
            assertNotEquals(records.get(i - 1).get("result"), records.get(i).get("result"));
        }
    }

    @Test
    @Tag("slow")
    void aRecordOutlivesItsNodeReachesANodeThatWasDownAndNeedsNoQuorum() {
        cluster.crash(List.of("c"));
        try {
            assertTrue(
                    skein("a", ROOT, 1, "keys revoke-tokens --subject mallory").contains("the revocation: c "));
            cluster.crash(List.of("a"));
            skein("b", ROOT, 1, "namespaces create Bad");
            assertTrue(skein("b", ROOT, 0, "audit --target mallory")
                    .matches("(?s).*token.revoke.*records of a, c may be missing.*"));
            assertEquals(List.of("namespace.create FAILED"), summaries(audit("b", "--target Bad")));

            cluster.start(List.of("c"));
            eventually(() -> assertEquals(List.of("token.revoke FAILED"), summaries(audit("c", "--target mallory"))));
        } finally {
            cluster.start(NODES.stream()
                    .filter(node -> !cluster.running().contains(node))
                    .toList());
            NODES.forEach(node ->
                    eventually(() -> assertFalse(skein(node, ROOT, 0, "audit").contains("may be missing"))));
        }
    }

    @Test
    void retentionByKeyIsSetInTheFileAndByCommand() {
        assertTrue(skein("a", ROOT, 0, "namespaces list").matches("(?s).*\ndefault [^\n]*latest per key.*"));
        assertTrue(skein("a", ROOT, 0, "namespaces create state --latest-per-key --shards 1 --json")
                .contains("\"retentionLatestPerKey\":true"));
        assertTrue(skein("a", ROOT, 0, "namespaces alter state --latest-per-key=false --json")
                .contains("\"retentionLatestPerKey\":false"));
    }

    /** Creates a key at node a, which knows it when it responds. */
    private static String key(String creator, String allow) {
        return parse(skein("a", creator, 0, "keys create --json --allow " + allow))
                .get(0)
                .get("key")
                .asString();
    }

    private static String id(String key) {
        return key.substring(0, key.indexOf('.'));
    }

    private static List<JsonNode> audit(String node, String options) {
        return parse(skein(node, ROOT, 0, "audit --json " + options));
    }

    private static List<String> summaries(List<JsonNode> records) {
        return records.stream()
                .map(record -> record.get("action").asString() + " "
                        + record.get("outcome").asString())
                .toList();
    }

    private static List<JsonNode> parse(String printed) {
        List<JsonNode> values = new ArrayList<>();
        for (String line : printed.lines().filter(each -> each.startsWith("{")).toList()) {
            values.add(JSON.readTree(line));
        }
        return values;
    }

    /** Runs a command at one node. */
    private static String skein(String node, String key, int exitCode, String command) {
        StringWriter printed = new StringWriter();
        String connection =
                " --endpoints " + cluster.server(node).clientAddress() + " --region " + node + " --api-key " + key;
        int actual =
                SkeinCli.execute(new PrintWriter(printed), new PrintWriter(printed), (command + connection).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }

    private static SkeinConfig config(String node, List<Integer> ports) {
        List<String> founders = IntStream.range(0, NODES.size())
                .mapToObj(i -> "{id: %1$s, region: %1$s, zone: a, peer: '127.0.0.1:%2$d', client: '127.0.0.1:%3$d'}"
                        .formatted(NODES.get(i), ports.get(2 * i), ports.get(2 * i + 1)))
                .toList();
        String text = """
                cluster:
                  {name: test, timing: lan, regions: %s, nodes: %s,
                   namespaces: [{name: default, shards: 1, retention: {latestPerKey: true}}]}
                node: {id: %s, transport: plaintext, logSegmentBytes: 4MiB, dataDirectory: '%s', access: {rootKey: '%s'}}
                """.formatted(NODES, founders, node, directory.resolve(node), directory.resolve("root"));
        return SkeinConfig.parse(text, "test.yaml");
    }
}
