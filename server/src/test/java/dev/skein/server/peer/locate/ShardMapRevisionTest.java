package dev.skein.server.peer.locate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.skein.proto.replication.v1.ControlState;
import org.junit.jupiter.api.Test;

class ShardMapRevisionTest {
    @Test
    void onlyAnEntryThatChangesALookUpRaisesTheRevision() {
        ShardMap map = new ShardMap();
        ControlState.Builder state = ControlState.newBuilder().setVersion(1);
        state.addNamespacesBuilder().getSpecBuilder().setName("chat");
        map.update(state.build());
        long revision = map.layoutRevision();

        map.update(state.setVersion(2).build());
        assertEquals(revision, map.layoutRevision());

        state.getNamespacesBuilder(0).addPlacementsBuilder().addVoters("a");
        map.update(state.setVersion(3).build());
        assertNotEquals(revision, map.layoutRevision());
    }
}
