package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.UnsupportedFormatException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FeatureGateTest {

    private static final List<String> REGIONS = List.of("us", "eu", "ap");
    private static final List<String> FOUNDERS = List.of("us-a:1", "eu-a:1", "ap-a:1");

    private final ControlMachine machine = new ControlMachine(
            ControlBirth.of("test", PlacementTest.nodes("us/a", "eu/a", "ap/a"), REGIONS)
                    .state(),
            REGIONS);

    @Test
    void aNodeThatReportsLevelOneAgainHoldsTheLevelBack() {
        registerAll(2);
        register("eu/a", 0, "disk");

        assertNotNull(raise(2, FOUNDERS));
        Error refusal = assertThrows(ReplicationException.class, () -> FeatureGate.require(machine.state(), 2, "idle"))
                .error();
        assertEquals(Reason.REASON_FEATURE_LEVEL_TOO_LOW, refusal.getReason());
        assertEquals(
                "feature level of the cluster: 1 (expected: 2 for idle); "
                        + "held back by eu-a, which must run this release without a lower node.featureLevelMax",
                refusal.getText());
    }

    @Test
    void aKeyThatMayImportNeedsTheLevelAtWhichAllNodesKnowThePermission() {
        ControlCommand.Builder create = ControlCommand.newBuilder();
        create.getCreateKeyBuilder()
                .getKeyBuilder()
                .addCapabilitiesBuilder()
                .setChannels("*")
                .addPermissions(Permission.PERMISSION_IMPORT);
        ControlState.Builder state = machine.state().toBuilder();

        FeatureGate.require(state.setFeatureLevel(9).build(), create.build());

        Error refusal = assertThrows(
                        ReplicationException.class,
                        () -> FeatureGate.require(state.setFeatureLevel(8).build(), create.build()))
                .error();
        assertEquals(Reason.REASON_FEATURE_LEVEL_TOO_LOW, refusal.getReason());
    }

    @Test
    void aStorageThatWasNotPreparedHoldsTheLevelBack() {
        registerAll(2);
        register("eu/a", 2, "another disk");

        assertNotNull(raise(2, FOUNDERS));
        assertEquals(0, machine.state().getFeatureLevel());
    }

    @Test
    void aCommittedLevelNeverFallsAndKeepsOlderNodesOut() {
        registerAll(2);

        assertNull(raise(2, FOUNDERS));
        assertNull(raise(1, FOUNDERS));

        FeatureGate.require(machine.state(), 2, "idle");
        assertEquals(
                Reason.REASON_CLUSTER_MISMATCH,
                register("eu/a", 0, "another disk").getReason());
    }

    @Test
    void aLaterLevelStopsTheNodeOnlyIfItTakesEffect() {
        int later = FeatureLevel.SUPPORTED + 1;
        assertNotNull(raise(later, FOUNDERS));
        registerAll(later);
        ControlState before = machine.state();

        assertThrows(UnsupportedFormatException.class, () -> raise(later, FOUNDERS));
        assertThrows(
                UnsupportedFormatException.class,
                () -> machine.load(before.toBuilder().setFeatureLevel(later).build()));
        assertEquals(before, machine.state());
    }

    @Test
    void anUnknownCommandIsNotSkipped() {
        assertThrows(UnsupportedFormatException.class, () -> machine.apply(1, unknownCommand()));
        assertEquals(0, machine.state().getVersion());
    }

    static ControlCommand unknownCommand() {
        return ControlCommand.newBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                99,
                                UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                        .build())
                .build();
    }

    private void registerAll(int level) {
        List.of("us/a", "eu/a", "ap/a").forEach(place -> assertNull(register(place, level, "disk")));
    }

    private Error register(String place, int level, String disk) {
        ControlCommand.Builder command = ControlCommand.newBuilder();
        command.getRegisterNodeBuilder()
                .setNode(PlacementTest.nodes(place).get(0).toBuilder()
                        .setStorageIncarnation(1)
                        .setStorageId(ByteString.copyFromUtf8(disk))
                        .setFeatureLevel(level));
        return machine.apply(machine.state().getVersion() + 1, command.build());
    }

    private Error raise(int level, List<String> prepared) {
        ControlCommand.Builder command = ControlCommand.newBuilder();
        command.getRaiseFeatureLevelBuilder().setLevel(level).addAllPrepared(prepared);
        return machine.apply(machine.state().getVersion() + 1, command.build());
    }
}
