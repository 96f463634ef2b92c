package dev.skein.client.internal.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.client.SkeinException;
import dev.skein.client.backup.BackupException;
import dev.skein.proto.backup.v1.BeginBackupResponse;
import dev.skein.proto.backup.v1.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The last increment is of version 50, at the time 2,000, after a recovery at 1,000. */
class ControlHistoryTest {

    private static final long EPOCH = 7;

    private final Manifest last = last();

    @ParameterizedTest
    @CsvSource({"7, 0", "8, 999"})
    void aNodeWithANamespaceFromBeforeTheRecoveryMustKnowIt(long epoch, long createdMillis) {
        BeginBackupResponse node = node(epoch, createdMillis).build();

        assertThrows(BackupException.class, () -> ControlHistory.checkFollows(last, node));
    }

    /** A learner that is cut off still names the last leader that it knew. */
    @Test
    void anOlderVersionIsRefusedAlthoughTheNodeKnowsALeader() {
        BeginBackupResponse.Builder node =
                node(EPOCH, 0).setControl(last.getControl().toBuilder().setVersion(49));

        assertThrows(SkeinException.class, () -> ControlHistory.checkFollows(last, node.build()));
    }

    @Test
    void aClusterThatWasBuiltAgainMayContinueTheBackup() {
        assertDoesNotThrow(
                () -> ControlHistory.checkFollows(last, node(8, 3_000).build()));
    }

    @Test
    void aLaterRecoveryMayHaveLostTheRecordOfAnEarlierOne() {
        BeginBackupResponse.Builder node = node(EPOCH, 0).setWithoutControlLeader(true);
        node.getControlBuilder().addRecoveriesBuilder().setTimeMs(3_000);

        assertDoesNotThrow(() -> ControlHistory.checkFollows(last, node.build()));
    }

    @ParameterizedTest
    @CsvSource({"50, 2000, 0", "50, 0, 0", "49, 2500, 1", "51, 1999, 1"})
    void aRecoveryIsALossIfItsIndexOrItsTimePrecedesTheIncrement(long version, long keptMillis, long losses) {
        Manifest.Builder next = last.toBuilder().setTimeMs(4_000);
        next.getControlBuilder()
                .addRecoveriesBuilder()
                .setTimeMs(3_000)
                .setKeptVersion(version)
                .setKeptUntilMs(keptMillis);

        assertEquals(losses, ControlHistory.losses(last, next.build()).count());
    }

    private static Manifest last() {
        Manifest.Builder manifest = Manifest.newBuilder().setTimeMs(2_000).putExisting("chat", EPOCH);
        manifest.getControlBuilder()
                .setVersion(50)
                .setRecordsRecoveries(true)
                .addRecoveriesBuilder()
                .setTimeMs(1_000);
        return manifest.build();
    }

    private static BeginBackupResponse.Builder node(long epoch, long createdMillis) {
        BeginBackupResponse.Builder node = BeginBackupResponse.newBuilder();
        node.getControlBuilder().setVersion(10);
        node.addNamespacesBuilder().setEpoch(epoch).setCreatedMs(createdMillis);
        return node;
    }
}
