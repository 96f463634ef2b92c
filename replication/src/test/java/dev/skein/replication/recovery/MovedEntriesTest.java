package dev.skein.replication.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MovedEntriesTest {

    @Test
    void onlyADeletionOrChangeOfItsOwnEpochBecomesUnconditional() {
        MovedEntries entries = new MovedEntries(7);

        assertEquals(Optional.of(deletion(0)), entries.move(deletion(7)));
        assertEquals(Optional.of(deletion(8)), entries.move(deletion(8)));
        assertEquals(Optional.of(bytes(change(0))), entries.move(bytes(change(7))));
        assertEquals(Optional.of(bytes(change(8))), entries.move(bytes(change(8))));
    }

    @Test
    void onlyARewrittenEntryLosesItsChecksums() {
        ByteString checksums = ByteString.copyFromUtf8("abcd");
        ByteBuffer unchanged = bytes(change(0).setBlockChecksums(checksums));
        MovedEntries entries = new MovedEntries(7);

        assertEquals(Optional.of(unchanged), entries.move(unchanged));
        assertEquals(Optional.of(bytes(change(0))), entries.move(bytes(change(7).setBlockChecksums(checksums))));
    }

    @Test
    void anEmptyStoreLearnsTheEpochFromTheLog() {
        MovedEntries entries = new MovedEntries(0);

        entries.skip(policy(7));

        assertEquals(Optional.of(deletion(0)), entries.move(deletion(7)));
    }

    @Test
    void anEarlierRecoverysEpochHoldsForItsEntriesButDoesNotBeginAgain() {
        MovedEntries entries = new MovedEntries(7);

        assertEquals(
                Optional.empty(), entries.move(bytes(ShardEntry.newBuilder().setNewEpoch(9))));
        assertEquals(Optional.of(policy(7)), entries.move(policy(7)));
        assertEquals(Optional.of(deletion(0)), entries.move(deletion(9)));
    }

    @Test
    void anEarlierRecoveryKeepsItsDate() {
        ShardEntry.Builder dated = ShardEntry.newBuilder();
        dated.getRecoveryBuilder().setEpoch(9).setTimeMs(1_000);

        assertEquals(
                Optional.of(bytes(dated)),
                new MovedEntries(7).move(bytes(dated.clone().setNewEpoch(9))));
    }

    private static ByteBuffer policy(long epoch) {
        return bytes(ShardEntry.newBuilder().setPolicy(ShardPolicy.newBuilder().setEpoch(epoch)));
    }

    private static ByteBuffer deletion(long epoch) {
        return bytes(ShardEntry.newBuilder()
                .setRemoval(Removal.newBuilder().setChannel("chat:a").setEpoch(epoch)));
    }

    private static ShardEntry.Builder change(long epoch) {
        Change.Builder change = Change.newBuilder()
                .setKind(ChangeKind.CHANGE_KIND_DELETE)
                .setTarget(1)
                .setEpoch(epoch);
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        entry.addSectionsBuilder()
                .addChannelsBuilder()
                .setChannel("chat:a")
                .addMessages(MessageBody.newBuilder().setChange(change).build().toByteString());
        return entry;
    }

    private static ByteBuffer bytes(ShardEntry.Builder entry) {
        return ByteBuffer.wrap(entry.build().toByteArray());
    }
}
