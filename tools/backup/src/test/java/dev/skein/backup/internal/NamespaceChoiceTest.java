package dev.skein.backup.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.SkeinException;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.backup.v1.ShardRecord;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A namespace has two shards. Increment N begins at the time 100 N. The choice reads only manifests. */
class NamespaceChoiceTest {

    private static final long EPOCH = 7;

    private final List<Manifest> manifests = new ArrayList<>();
    private final List<NamespaceVersion> versions = new ArrayList<>();
    private final Manifest.Builder cluster = Manifest.newBuilder();
    private final NamespaceRecord.Builder namespace = NamespaceRecord.newBuilder();

    NamespaceChoiceTest() {
        cluster.getControlBuilder().addStorages(1);
        create(EPOCH, 50);
        backUp();
        backUp();
    }

    @Test
    void theOnlyHistoryTakesAnyTime() {
        assertEquals(List.of(1, 2), increments(until(1)));
        assertEquals(List.of(1, 2), increments(undo(1)));
    }

    @Test
    void aRecoveryOfOneShardBeginsAHistoryAtItsRecordedTime() {
        recoverShard(250);
        backUp();
        backUp();

        assertNewestBeginsAt(250, List.of(3, 4));
        assertEquals(List.of(1, 2), increments(undo(299)));
        assertEquals(List.of(3, 4), increments(undo(300)));
    }

    @Test
    void aShardThatWasNotRecoveredKeepsItsEarlierFiles() {
        recoverShard(250);
        backUp();

        NamespaceHistory history = choice(RestoreOptions.defaults()).history();

        assertEquals(
                List.of(1, 3), List.of(history.files(0).size(), history.files(1).size()));
    }

    @Test
    void aRecoveryWithoutARecordBeginsAHistoryWithTheNextIncrement() {
        recoverShard(0);
        backUp();

        assertNewestBeginsAt(300, List.of(3));
        assertTrue(versions.getLast().files().getFirst().followsEpoch(EPOCH));
        assertFalse(versions.getLast().files().getLast().followsEpoch(EPOCH));
    }

    @Test
    void aRecoveryOfTheControlGroupAloneBeginsAHistory() {
        recoverControlGroup(250);
        backUp();

        assertNewestBeginsAt(250, List.of(3));
    }

    @Test
    void theLastOfTwoRecoveriesBeginsTheNewestHistory() {
        recoverShard(230);
        recoverShard(260);
        backUp();

        assertNewestBeginsAt(260, List.of(3));
    }

    @Test
    void anIncrementDuringARecoveryCountsOnlyAfterIt() {
        recoverShard(320);
        backUp();

        assertEquals(List.of(1, 2), increments(undo(319)));
        assertEquals(List.of(3), increments(undo(320)));
    }

    @Test
    void aNamespaceThatIsCreatedAgainBeginsAHistory() {
        create(8, 250);
        backUp();

        assertNewestBeginsAt(250, List.of(3));
        assertEquals(List.of(1, 2), increments(undo(299)));
    }

    @Test
    void aNameThatWasFreeInTheLastIncrementGoesToTheNamespaceOfTheRestoredTime() {
        cluster.clearExisting();
        addManifest();
        create(8, 350);
        backUp();

        assertFalse(choice(undo(349)).exists());
        assertTrue(choice(undo(350)).exists());
        assertEquals(List.of(4), increments(undo(350)));
    }

    @Test
    void aNamespaceThatIsNewerThanTheLastIncrementHasItsFirstHistory() {
        cluster.clearExisting();
        addManifest();
        create(8, 350);
        backUp();
        recoverShard(450);
        backUp();

        assertEquals(List.of(4), increments(undo(370)));
    }

    @Test
    void aNamespaceThatARecoveryBringsBackIsAThirdHistory() {
        create(8, 250);
        backUp();
        recoverControlGroup(350);
        create(EPOCH, 50);
        backUp();

        assertNewestBeginsAt(400, List.of(4));
        assertEquals(List.of(3), increments(undo(399)));
        assertEquals(List.of(1, 2), increments(undo(299)));
    }

    private void assertNewestBeginsAt(long millis, List<Integer> increments) {
        assertEquals(increments, increments(RestoreOptions.defaults()));
        assertEquals(increments, increments(until(millis)));
        String refusal = assertThrows(SkeinException.class, () -> increments(until(millis - 1)))
                .getMessage();
        assertTrue(refusal.contains("expected: " + Instant.ofEpochMilli(millis)), refusal);
    }

    private List<Integer> increments(RestoreOptions options) {
        NamespaceChoice choice = choice(options);
        choice.checkTime();
        return choice.history().versions().stream()
                .map(NamespaceVersion::increment)
                .toList();
    }

    private NamespaceChoice choice(RestoreOptions options) {
        return new NamespaceChoice(manifests, versions, options);
    }

    private static RestoreOptions until(long millis) {
        return RestoreOptions.defaults().withUntil(Instant.ofEpochMilli(millis));
    }

    private static RestoreOptions undo(long millis) {
        return until(millis).withUndoRemovals(true);
    }

    private void create(long epoch, long millis) {
        namespace.clear().setEpoch(epoch).setCreatedMs(millis).getSpecBuilder().setName("chat");
        IntStream.range(0, 2)
                .forEach(shard -> namespace
                        .addShardsBuilder()
                        .getHeaderBuilder()
                        .setShard(shard)
                        .setNamespaceEpoch(epoch)
                        .setEpoch(epoch));
        cluster.putExisting("chat", epoch);
    }

    /** @param millis 0: it is not recorded */
    private void recoverShard(long millis) {
        ShardRecord.Builder shard = namespace.getShardsBuilder(0).clearThroughIndex();
        long epoch = shard.getHeader().getEpoch() + 100;
        shard.getHeaderBuilder().setEpoch(epoch);
        if (millis != 0) {
            shard.addRecoveriesBuilder().setEpoch(epoch).setTimeMs(millis);
        }
    }

    private void recoverControlGroup(long millis) {
        cluster.getControlBuilder().addRecoveriesBuilder().setTimeMs(millis);
    }

    private void backUp() {
        Manifest manifest = addManifest();
        List<ShardFile> files = new ArrayList<>();
        for (ShardRecord.Builder shard : namespace.getShardsBuilderList()) {
            shard.getHeaderBuilder().setAfterIndex(shard.getThroughIndex());
            shard.setThroughIndex(manifest.getIncrement());
            files.add(new ShardFile(new LocalStorage(Path.of("unread")).file("", "chat"), shard.build()));
        }
        versions.add(new NamespaceVersion(manifest, namespace.build(), files));
    }

    private Manifest addManifest() {
        int number = manifests.size() + 1;
        manifests.add(cluster.setIncrement(number).setTimeMs(100L * number).build());
        return manifests.getLast();
    }
}
