package dev.skein.server.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.KnownPeers;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.server.config.SkeinConfig;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerDirectoryTest {

    private final PeerDirectory directory = directory();

    @Test
    void aRemovedFounderIsForgottenButStaysASeed() {
        directory.update(state(9, "b"));

        assertEquals(Set.of("b"), directory.storageNodes());
        assertEquals(Set.of(), directory.nodesAt("127.0.0.1:1"));
        assertEquals(List.of("127.0.0.1:1", "b:1"), directory.seeds());
    }

    @Test
    void aNewerListCountsUntilTheControlStateCatchesUp() {
        directory.learn(known(state(9, "b")));
        directory.update(state(3, "a"));
        assertEquals(Set.of("a", "b"), directory.storageNodes());

        directory.update(state(10, "c"));

        assertEquals(Set.of("c"), directory.storageNodes());
    }

    @Test
    void anOlderListIsIgnored() {
        directory.update(state(9, "b"));
        directory.learn(known(state(3, "c")));

        assertEquals(Optional.empty(), directory.addressOf("c"));
    }

    @Test
    void regionsFollowTheControlState() {
        assertFalse(directory.admitsRegion("eu"));

        directory.update(
                state(9, "a").toBuilder().addRegions("us").addRegions("eu").build());

        assertTrue(directory.admitsRegion("eu"));
    }

    @Test
    void anUnknownNodeIsReportedOnce() {
        directory.regionOf("a");
        assertFalse(directory.takeMetStranger());

        directory.regionOf("b");

        assertTrue(directory.takeMetStranger());
        assertFalse(directory.takeMetStranger());
    }

    private static KnownPeers known(ControlState state) {
        PeerDirectory other = directory();
        other.update(state);
        return other.known();
    }

    private static ControlState state(long version, String node) {
        return ControlState.newBuilder()
                .setVersion(version)
                .addNodes(NodeRecord.newBuilder().setNode(node).setRegion("us").setPeerAddress(node + ":1"))
                .build();
    }

    private static PeerDirectory directory() {
        String text = """
                cluster:
                  name: demo
                  regions: [us]
                  nodes: [{id: a, region: us, zone: a, peer: "127.0.0.1:1", client: "127.0.0.1:2"}]
                node: {id: a, transport: plaintext, dataDirectory: data}
                """;
        return new PeerDirectory(SkeinConfig.parse(text, "test.yaml").cluster());
    }
}
