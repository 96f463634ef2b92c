package dev.skein.server.stateless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.node.v1.ControlFrame;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.FencedNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControlFramesTest {

    private final ControlFrames sender = new ControlFrames();
    private final ControlFrames receiver = new ControlFrames();

    @Test
    void onlyChangedNamespacesTravelAndDeletedOnesDisappear() {
        assertEquals(3, transfer(state(1, namespace("a", 1), namespace("b", 1))));
        assertEquals(2, transfer(state(2, namespace("a", 1), namespace("b", 2))));
        assertEquals(1, transfer(state(3, namespace("b", 2))));
        assertEquals(2, transfer(state(4, namespace("b", 2), namespace("a", 1))));
    }

    @Test
    void anOlderStateReplacesANewerOneOnlyAfterAForcedRecovery() {
        ControlState recovered = state(5).toBuilder()
                .addFenced(FencedNode.newBuilder().setNode("us-a").setStorageIncarnation(1))
                .build();

        assertTrue(ControlFollower.supersedes(state(9), state(8)));
        assertFalse(ControlFollower.supersedes(state(8), state(9)));
        assertTrue(ControlFollower.supersedes(recovered, state(9)));
        assertFalse(ControlFollower.supersedes(state(9), recovered));
    }

    @Test
    void aGatewayLearnsOfAWebhookButNotItsSecret() {
        ControlState.Builder state = state(1).toBuilder();
        state.addGroupsBuilder().getSpecBuilder().getWebhookBuilder().setSecret("whsec_x");

        ControlState received =
                receiver.decode(sender.encode(state.build(), "us-a").get(0)).orElseThrow();

        assertTrue(received.getGroups(0).getSpec().hasWebhook());
        assertEquals("", received.getGroups(0).getSpec().getWebhook().getSecret());
    }

    /** Returns the number of frames. */
    private int transfer(ControlState state) {
        List<ControlFrame> frames = sender.encode(state, "us-a");
        assertEquals(
                List.of(state),
                frames.stream()
                        .flatMap(frame -> receiver.decode(frame).stream())
                        .toList());
        return frames.size();
    }

    private static ControlState state(long version, Namespace... namespaces) {
        return ControlState.newBuilder()
                .setVersion(version)
                .addAllNamespaces(List.of(namespaces))
                .build();
    }

    private static Namespace namespace(String name, int shards) {
        return Namespace.newBuilder()
                .setSpec(NamespaceSpec.newBuilder().setName(name).setShards(shards))
                .build();
    }
}
