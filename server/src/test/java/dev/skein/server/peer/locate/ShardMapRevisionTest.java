package dev.skein.server.peer.locate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import org.junit.jupiter.api.Test;

class ShardMapRevisionTest {
    @Test
    void onlyAnEntryThatChangesALookUpRaisesTheRevision() {
        ShardMap map = new ShardMap();
        ControlState.Builder state =
                ControlState.newBuilder().setFeatureLevel(FeatureLevel.SERVED).setVersion(1);
        state.addNamespacesBuilder().getSpecBuilder().setName("chat");
        map.update(state.build());
        long revision = map.layoutRevision();

        map.update(state.setVersion(2).build());
        assertEquals(revision, map.layoutRevision());

        state.getNamespacesBuilder(0).addPlacementsBuilder().addVoters("a");
        map.update(state.setVersion(3).build());
        assertNotEquals(revision, map.layoutRevision());
    }

    @Test
    void namespacesAppearOnlyAtTheServedLevel() {
        ShardMap map = new ShardMap();
        ControlState.Builder state = ControlState.newBuilder().setVersion(1).setFeatureLevel(FeatureLevel.SERVED - 1);
        state.addNamespacesBuilder().getSpecBuilder().setName("chat");
        state.addNodesBuilder().setNode("us-a").setFeatureLevel(FeatureLevel.SERVED - 1);
        map.update(state.build());

        Error refusal = assertThrows(ReplicationException.class, () -> map.locate("chat:room"))
                .error();
        assertEquals(Reason.REASON_STARTING, refusal.getReason());
        assertTrue(refusal.getText().contains("held back by us-a"), refusal::getText);

        map.update(state.setFeatureLevel(FeatureLevel.SERVED).build());
        assertEquals("chat", map.locate("chat:room").shard().namespace());
    }
}
