package dev.skein.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that only join a cluster or name its founders, and the cluster part that they get from it. */
class FoundingTest {

    private static final String SEEDS = "seeds: ['127.0.0.1:1']";
    private static final String STORAGE = "zone: a, dataDirectory: data";

    @Test
    void aJoiningNodeGetsEveryValueOfTheFoundersFile() {
        SkeinConfig founder = SkeinConfig.parse(ConfigText.RICHEST, "rich.yaml");

        ClusterConfig learned =
                Founding.of(founder).applyTo(config(SEEDS, STORAGE)).cluster();

        assertEquals(founder.cluster().id(), learned.id());
        assertEquals(founder.cluster().canonical(), learned.canonical());
        assertEquals(founder.cluster().nodes(), learned.nodes());
        assertEquals(List.of("127.0.0.1:1"), learned.seeds());
    }

    @Test
    void theFilesOwnTimingWins() {
        Founding founding = Founding.of(SkeinConfig.parse(ConfigText.GOOD, "test.yaml"));

        assertFalse(founding.applyTo(config(SEEDS, STORAGE)).cluster().timing().measured());
        assertTrue(founding.applyTo(config(SEEDS + ", timing: auto", STORAGE))
                .cluster()
                .timing()
                .measured());
    }

    @Test
    void keysOfALaterReleaseAreIgnored() {
        Founding founding = Founding.of(SkeinConfig.parse(ConfigText.GOOD, "test.yaml"));
        Founding later = new Founding(founding.hash(), founding.text().replace("shards:", "later: 1, shards:"));

        assertEquals(founding.cluster(), later.cluster());
    }

    @Test
    void filesWithoutNodesArePrintedAsTheyAreRead() {
        for (SkeinConfig config : List.of(
                config(SEEDS, STORAGE),
                config(SEEDS, "role: gateway"),
                config(SEEDS + ", regions: [sa], founders: [n1]", STORAGE))) {
            assertEquals(config, SkeinConfig.parse(ConfigPrinter.print(config), "printed.yaml"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "regions: [sa] | " + STORAGE + " | cluster.nodes: 0 nodes (expected: 1 to 256 founding nodes, or",
                "regions: [sa], founders: [n1] | " + STORAGE + " | cluster.seeds: missing",
                SEEDS + ", founders: [n2] | " + STORAGE + " | cluster.regions: 0 regions",
                SEEDS + ", regions: [sa], founders: [n1, n1] | " + STORAGE + " | cluster.founders: 2 ids",
                SEEDS + ", regions: [us], founders: [n1] | " + STORAGE + " | node.region: sa (expected: one of us)",
                SEEDS + ", regions: [sa], founders: [n1] | role: gateway | node.role: gateway (expected: storage",
                SEEDS + ", regions: [sa], namespaces: [{name: a, regions: [eu]}] | " + STORAGE
                        + " | cluster.namespaces[0].regions[0]: eu (expected: one of sa)",
                SEEDS + " | zone: a | node.dataDirectory: missing",
                SEEDS + " | " + STORAGE + ", listen: {peer: '0.0.0.0:2'} | node.transport: plaintext",
                "seeds: ['seed.example:1'] | " + STORAGE + " | node.transport: plaintext",
            })
    void aWrongFileIsRefused(String cluster, String node, String problem) {
        List<String> problems =
                assertThrows(ConfigException.class, () -> config(cluster, node)).problems();

        assertTrue(problems.get(0).startsWith(problem), problems::toString);
    }

    private static SkeinConfig config(String cluster, String node) {
        String self = "id: n1, region: sa, peer: '127.0.0.1:2', client: '127.0.0.1:3', transport: plaintext";
        return SkeinConfig.parse("cluster: {name: demo, %s}\nnode: {%s, %s}".formatted(cluster, self, node), "a.yaml");
    }
}
