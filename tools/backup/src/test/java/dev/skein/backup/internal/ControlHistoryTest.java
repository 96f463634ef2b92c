package dev.skein.backup.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.backup.model.BackupException;
import dev.skein.client.SkeinException;
import dev.skein.proto.backup.v1.BeginBackupResponse;
import dev.skein.proto.backup.v1.Manifest;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The last increment is of version 50, at the time 2,000, after a recovery at 1,000. */
class ControlHistoryTest {

    private static final long EPOCH = 7;
    private static final long EARLIER_EPOCH = 6;
    private static final long STORAGE = 1;

    private final Manifest last = last();

    @ParameterizedTest
    @ValueSource(longs = {EPOCH, EARLIER_EPOCH})
    void aNodeWithANamespaceOfAnyIncrementMustKnowTheRecovery(long epoch) {
        BeginBackupResponse node = node(epoch).build();

        assertThrows(BackupException.class, () -> check(node));
    }

    /** A learner that is cut off still names the last leader that it knew. */
    @Test
    void anOlderVersionIsRefusedAlthoughTheNodeKnowsALeader() {
        BeginBackupResponse.Builder node =
                node(EPOCH).setControl(last.getControl().toBuilder().setVersion(49));

        assertThrows(SkeinException.class, () -> check(node.build()));
    }

    @Test
    void aClusterThatWasBuiltAgainIsRefusedWhateverItsVersion() {
        BeginBackupResponse.Builder node = node(8).setControl(last.getControl());
        node.getControlBuilder().clearStorages().addStorages(STORAGE + 1);

        assertEquals(
                BackupException.Problem.OTHER_CLUSTER,
                assertThrows(BackupException.class, () -> check(node.build())).problem());
    }

    @Test
    void aClusterContinuesWithOneOfItsNamespacesOrOneOfItsDisks() {
        BeginBackupResponse.Builder otherDisks =
                node(EPOCH).setControl(last.getControl().toBuilder().clearStorages());
        BeginBackupResponse.Builder otherNamespaces = node(8).setControl(last.getControl());

        assertDoesNotThrow(() -> check(otherDisks.build()));
        assertDoesNotThrow(() -> check(otherNamespaces.build()));
    }

    @Test
    void aLaterRecoveryMayHaveLostTheRecordOfAnEarlierOne() {
        BeginBackupResponse.Builder node = node(EPOCH).setWithoutControlLeader(true);
        node.getControlBuilder().addRecoveriesBuilder().setTimeMs(3_000);

        assertDoesNotThrow(() -> check(node.build()));
    }

    private void check(BeginBackupResponse node) {
        ControlHistory.checkFollows(last, node, () -> Set.of(EPOCH, EARLIER_EPOCH));
    }

    private static Manifest last() {
        Manifest.Builder manifest = Manifest.newBuilder().setTimeMs(2_000).putExisting("chat", EPOCH);
        manifest.getControlBuilder()
                .setVersion(50)
                .addStorages(STORAGE)
                .setRecordsRecoveries(true)
                .addRecoveriesBuilder()
                .setTimeMs(1_000);
        return manifest.build();
    }

    private static BeginBackupResponse.Builder node(long epoch) {
        BeginBackupResponse.Builder node = BeginBackupResponse.newBuilder();
        node.getControlBuilder().setVersion(10);
        node.addNamespacesBuilder().setEpoch(epoch);
        return node;
    }
}
