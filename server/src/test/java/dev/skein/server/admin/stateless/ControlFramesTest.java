package dev.skein.server.admin.stateless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.node.v1.ControlFrame;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.FencedNode;
import dev.skein.replication.control.revocation.RevocationEdit;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControlFramesTest {

    private final ControlFrames sender = new ControlFrames(RevocationFrames.sending(List.of()));
    private final ControlFrames receiver = new ControlFrames(RevocationFrames.receiving(state(0)));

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

    @Test
    void onlyChangedRevocationsTravelAlsoOnANewStream() {
        ControlState many = revoke(state(1), 1, 5_000);
        ControlState more = revoke(many, 2, 1);
        transfer(many);
        assertEquals(1, transfer(many.toBuilder().setVersion(2).build()));
        List<ControlFrame> delta = sender.encode(more, "us-a");
        assertTrue(delta.stream().mapToInt(ControlFrame::getSerializedSize).sum() < 200);

        RevocationFrames known = RevocationFrames.receiving(many);
        ControlFrames otherNode = new ControlFrames(RevocationFrames.sending(known.stamps()));
        assertEquals(5, transfer(otherNode, new ControlFrames(known), more));
    }

    @Test
    void revocationsFollowAStateThatAForcedRecoveryHasRewritten() {
        transfer(revoke(state(1), 1, 100));
        transfer(state(1));
        transfer(revoke(state(1), 2, 100));
    }

    private static ControlState revoke(ControlState state, long stamp, int tokens) {
        RevocationEdit edit = new RevocationEdit(state, stamp, 0);
        for (int i = 0; i < tokens; i++) {
            edit.add(TokenRevocation.newBuilder().setTokenId(stamp + "-" + i).build());
        }
        return state.toBuilder().setRevocations(edit.build()).build();
    }

    /** Returns the number of frames. */
    private int transfer(ControlState state) {
        return transfer(sender, receiver, state);
    }

    private static int transfer(ControlFrames sender, ControlFrames receiver, ControlState state) {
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
