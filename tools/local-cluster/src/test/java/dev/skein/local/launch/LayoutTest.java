package dev.skein.local.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

class LayoutTest {

    @TempDir
    private Path data;

    @Test
    void namesOneNodeAZone() throws IOException {
        ClusterState state = assigned(ClusterPlan.of(List.of("us", "eu"), 2, "none", 4));
        assertEquals(
                List.of("us-a", "us-b", "eu-a", "eu-b"),
                state.nodes().stream().map(NodeRecord::id).toList());
    }

    @Test
    void refusesAClusterThatCouldSurviveNothing() {
        ClusterPlan.of(List.of("us"), 3, "none", 4).checkGoals();
        ClusterPlan.of(List.of("us", "eu", "ap"), 1, "none", 4).checkGoals();
        ClusterPlan small = ClusterPlan.of(List.of("us", "eu"), 1, "none", 4);
        assertEquals(
                "zones: 1 (expected: 3 or more, to survive the loss of one; or 3 regions)",
                assertThrows(IllegalArgumentException.class, small::checkGoals).getMessage());
    }

    @Test
    void givesEveryAddressItsOwnPort() throws IOException {
        ClusterState state = assigned(ClusterPlan.of(List.of("us", "eu", "ap"), 3, "none", 4));
        Stream<String> addresses = state.nodes().stream()
                .flatMap(node -> Stream.of(node.peer(), node.client(), node.metrics(), node.edge()));
        IntStream ports = IntStream.concat(
                addresses.mapToInt(it -> Integer.parseInt(it.substring(it.indexOf(':') + 1))),
                state.nodes().stream().mapToInt(NodeRecord::proxyPort));
        IntStream all =
                IntStream.concat(ports, state.clientProxies().values().stream().mapToInt(Integer::intValue));
        assertEquals(9 * 5 + 3, all.distinct().count());
    }

    @Test
    void writesTheSameClusterPartForEveryNode() throws IOException {
        ClusterDirectory directory = new ClusterDirectory(data);
        directory.create();
        ClusterPlan plan = ClusterPlan.of(List.of("us", "eu", "ap"), 1, "global", 6)
                .withLaunch(NodeLaunch.small().withNodeSettings(Map.of("snapshotEntries", 50)));
        Layout.write(assigned(plan), directory);
        JsonNode us = new YAMLMapper().readTree(directory.config("us-a").toFile());
        JsonNode ap = new YAMLMapper().readTree(directory.config("ap-a").toFile());
        assertEquals(us.get("cluster"), ap.get("cluster"));
        assertEquals("global", us.get("cluster").get("timing").asString());
        assertEquals(6, us.get("cluster").get("namespaces").get(0).get("shards").asInt());
        assertEquals("ap-a", ap.get("node").get("id").asString());
        assertEquals(50, ap.get("node").get("snapshotEntries").asInt());
    }

    @Test
    void givesAJoiningNodeOnlySeedsAndLeavesTheFoundersFilesAlone() throws IOException {
        ClusterDirectory directory = new ClusterDirectory(data);
        directory.create();
        ClusterState founded = assigned(ClusterPlan.of(List.of("us"), 2, "none", 4));
        Layout.write(founded, directory);
        String before = Files.readString(directory.config("us-a"));

        NodeRecord added = Layout.joining(founded, "us-b2", Position.storage("us", "b"));
        Layout.write(founded.with(added).without("us-b"), directory);

        JsonNode file = new YAMLMapper().readTree(directory.config("us-b2").toFile());
        assertEquals(
                "{\"name\":\"local\",\"seeds\":[\"" + founded.nodes().get(0).peer() + "\"]}",
                file.get("cluster").toString());
        assertEquals(added.peer(), file.at("/node/peer").asString());
        assertEquals(before, Files.readString(directory.config("us-a")));
    }

    @Test
    void readsAStateFileFromBeforeClustersCouldChange() throws IOException {
        ClusterDirectory directory = new ClusterDirectory(data);
        ClusterState state = assigned(ClusterPlan.of(List.of("us"), 2, "none", 4));
        directory.write(state);
        File file = data.resolve("cluster.json").toFile();
        ObjectNode json = (ObjectNode) new ObjectMapper().readTree(file);
        json.remove(List.of("founders", "regions"));
        ((ObjectNode) json.get("plan")).remove("measuredTiming");
        json.get("nodes").forEach(node -> ((ObjectNode) node).remove("gateway"));
        new ObjectMapper().writeValue(file, json);

        assertEquals(state, directory.require());
    }

    @Test
    void aTruncatedStateFileIsAnIoFailureThatClientCommandsIgnore() throws IOException {
        ClusterDirectory directory = new ClusterDirectory(data);
        Files.writeString(data.resolve("cluster.json"), "{\"plan\":");

        assertThrows(IOException.class, directory::read);
        assertEquals(Optional.empty(), directory.runningEndpoints());
    }

    @Test
    void keepsItsStateInAFile() throws IOException {
        ClusterDirectory directory = new ClusterDirectory(data);
        directory.create();
        ClusterState state = assigned(ClusterPlan.of(List.of("us"), 2, "none", 4));
        directory.write(state);
        assertEquals(state, directory.require());
        ClusterState changed = directory.update(now -> now.withNodes(List.of("us-b"), node -> node.withPaused(true)));
        assertEquals(changed, directory.require());
    }

    @Test
    void refusesAPlanThatMakesNoSense() {
        assertThrows(IllegalArgumentException.class, () -> ClusterPlan.of(List.of(), 1, "none", 4));
        assertThrows(IllegalArgumentException.class, () -> ClusterPlan.of(List.of("us", "us"), 1, "none", 4));
        assertThrows(IllegalArgumentException.class, () -> ClusterPlan.of(List.of("US"), 1, "none", 4));
        assertThrows(IllegalArgumentException.class, () -> ClusterPlan.of(List.of("us"), 0, "none", 4));
        assertThrows(IllegalArgumentException.class, () -> ClusterPlan.of(List.of("us"), 1, "fast", 4));
    }

    private static ClusterState assigned(ClusterPlan plan) throws IOException {
        return Layout.assign(plan, new Random(1));
    }
}
