package dev.skein.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterHashTest {

    @Test
    void isTheSameHoweverTheSameThingIsWritten() {
        String other = ConfigText.with("dedupWindow: 2m", "dedupWindow: 120000ms")
                .replace("messageSizeMax: 64KiB", "messageSizeMax: 65536B")
                .replace("timing: global", "timing: {preset: global}")
                .replace("survivalGoal: REGION", "survivalGoal: region")
                .replace("publish: users", "publish: USERS, subscribe: anyone")
                .replace("shards: 24, ", "")
                .replace("cluster:\n", "# a comment\ncluster:\n");

        assertEquals(hash(ConfigText.GOOD), hash(other));
    }

    @Test
    void doesNotDependOnTheOrderOfNodesOrOnTheNodePart() {
        String first = "    - {id: us-a, region: us, zone: a, peer: \"127.0.0.1:7101\", client: \"127.0.0.1:7201\"}\n";
        String moved = ConfigText.with(first, "").replace("  namespaces:\n", first + "  namespaces:\n");
        String elsewhere = ConfigText.with("data/us-a", "/elsewhere").replace("  id: us-a\n", "  id: eu-a\n");

        assertEquals(hash(ConfigText.GOOD), hash(moved));
        assertEquals(hash(ConfigText.GOOD), hash(elsewhere));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "name: demo | name: other",
                "[us, eu, ap] | [eu, us, ap]",
                "timing: global | timing: atlantic",
                "127.0.0.1:7103 | 127.0.0.1:7104",
                "shards: 24 | shards: 25",
                "homeRegion: us | homeRegion: eu",
                "fsync: interval | fsync: always",
                "dedupWindow: 2m | dedupWindow: 3m",
                "lease: 20s | lease: 21s",
                "publish: users | publish: nobody",
            })
    void differsWhenTheMeaningDiffers(String part, String replacement) {
        assertNotEquals(hash(ConfigText.GOOD), hash(ConfigText.with(part, replacement)));
    }

    @Test
    void optionsThatCameLaterCountOnlyWhereTheyAreUsed() {
        SkeinConfig config =
                SkeinConfig.parse(ConfigText.GOOD.replaceAll("(?m)^ +(presence|edge): .*\\n", ""), "before.yaml");

        String canonical = config.cluster().canonical();

        assertTrue(canonical.lines().noneMatch(line -> line.startsWith("presence") || line.startsWith("edge")));
    }

    @Test
    void theClusterIdTellsClustersOfOneNameApart() {
        String id = SkeinConfig.parse(ConfigText.GOOD, "a").cluster().id();
        String other = SkeinConfig.parse(ConfigText.with("shards: 24", "shards: 25"), "b")
                .cluster()
                .id();

        assertTrue(id.startsWith("demo-"));
        assertNotEquals(id, other);
    }

    /** A change of the canonical form would keep old and new nodes apart. */
    @Test
    void theCanonicalFormStaysAsItIs() {
        String canonical = SkeinConfig.parse(ConfigText.GOOD, "a").cluster().canonical();

        assertTrue(canonical.startsWith("""
                skein cluster 1
                name demo
                region us
                region eu
                region ap
                timing 500 150 650 200 3
                node ap-a ap a 127.0.0.1:7103 127.0.0.1:7203
                """));
        assertTrue(canonical.contains("namespace chat 24 REGION us 0 INTERVAL 604800000 67108864 1000 120000 65536\n"));
    }

    /** Release 9a387c4 computed these. Another hash would lock every node out of its data directory. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | 688ff37fdeb4",
                "timing: close | 688ff37fdeb4",
                "timing: atlantic | d2fe7caecd50",
                "timing: global | 8c77e49b5c98",
                "namespaces: [{name: a}] | 12033c2ee140",
                "namespaces: [{name: a, survivalGoal: zone, retention: {age: 1d}, presence: {enabled: true}}] | 5c685e2aa7de",
                "namespaces: [{name: a, edge: {publish: users}}] | 156e9ffdb014",
            })
    void defaultsKeepTheHashOfTheFirstRelease(String line, String released) {
        String bare = ConfigText.with("  timing: global\n", "").replaceAll("(?s)  namespaces:.*\nnode:", "node:");

        assertEquals(
                released,
                hash(bare.replace("\nnode:", "\n  " + line + "\nnode:")).substring(0, 12));
    }

    @Test
    void aConfigurationThatSetsEveryKeyKeepsItsReleasedHash() {
        assertEquals("f3249b4da5e4eacbd199a8bbfb8b297652b0a96532575e29b546ce934c42c3de", hash(ConfigText.RICH));
    }

    @Test
    void laterOptionsKeepTheirLinesAndTheirOrder() {
        String namespace = "  namespaces: [{name: a, regions: [us, eu], autoHome: true, payload: json_object,"
                + " retention: {latestPerKey: true, forgetChannelsAfter: 1h}, presence: {joinLeave: all}}]\nnode:";
        String text = ConfigText.GOOD.replaceAll("(?s)  namespaces:.*\nnode:", namespace);

        assertEquals(
                List.of(
                        "forgetChannelsAfter 3600000",
                        "latestPerKey true",
                        "payload JSON_OBJECT",
                        "autoHome true",
                        "residency us",
                        "residency eu",
                        "presence true 15000 50000 ALL"),
                SkeinConfig.parse(text, "a")
                        .cluster()
                        .canonical()
                        .lines()
                        .dropWhile(line -> !line.startsWith("namespace"))
                        .skip(1)
                        .toList());
    }

    private static String hash(String text) {
        return SkeinConfig.parse(text, "test.yaml").cluster().hash();
    }
}
