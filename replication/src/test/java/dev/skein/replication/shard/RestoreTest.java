package dev.skein.replication.shard;

import static dev.skein.replication.shard.DeletingShard.keyed;
import static dev.skein.replication.shard.DeletingShard.range;
import static dev.skein.replication.shard.TestShard.ROOM;
import static dev.skein.replication.shard.channel.Lineage.position;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.RestoreLimits;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.RememberedId;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardRecovery;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardExport;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Exporting a shard, importing it into another, and what positions of the source mean there. */
final class RestoreTest {

    private static final String HALL = "default:hall";

    private final DeletingShard source = new DeletingShard(1);
    private final DeletingShard target = new DeletingShard(2);

    @Test
    void malformedProgressNeverReachesApply() {
        ImportBatch.Builder batch = ImportBatch.newBuilder();
        batch.getPendingBuilder().setGroup("mail").setGeneration(1).setPattern("no namespace\\*");
        assertTrue(ImportEntries.refusal(batch.build(), 0).isPresent());

        var row = batch.getPendingBuilder()
                .setPattern("default:*")
                .addChannelsBuilder()
                .setChannel("default:a")
                .setDoneThrough(5);
        assertTrue(ImportEntries.refusal(batch.build(), 0).isEmpty());

        row.addDoneAheadBuilder().setFirst(3).setLast(9);
        assertTrue(ImportEntries.refusal(batch.build(), 0).isPresent());
    }

    @Test
    void aRestoredMessageDiffersOnlyInItsShardSerial() {
        source.shard.publish(TestShard.to(HALL, "other"));
        source.shard.publish(TestShard.from(TestShard.ALICE, 1, "a", "b", "c"));
        source.publish("d").remove(range(2, 2));

        target.restore(source.export(0));

        assertEquals(stored(source), stored(target));
        assertEquals(source.gaps(), target.gaps());
        assertEquals(List.of(5L), TestShard.serials(target.shard.publish(TestShard.to(ROOM, "e"))));
    }

    @Test
    void anExportHasTheIdsSinceATimeThatAreWithinTheWindow() {
        List<Long> times = new ArrayList<>();
        for (String id : List.of("expired", "old", "new")) {
            source.shard.now += TestShard.POLICY.getDedupWindowMs() * 2 / 3;
            times.add(source.shard.now);
            source.shard.publish(TestShard.bodies(
                    MessageBody.newBuilder().setMessageId(id).build().toByteString()));
        }

        assertEquals(List.of("new", "old"), exportedIds(0));
        assertEquals(List.of("new"), exportedIds(times.get(2)));
        assertEquals(List.of(), exportedIds(Long.MAX_VALUE));
    }

    private List<String> exportedIds(long sinceMillis) {
        List<String> ids = new ArrayList<>();
        try (ShardExport export = source.shard.machine.export(0, sinceMillis)) {
            for (ExportChunk chunk = export.next(1); !chunk.hasEnd(); chunk = export.next(1)) {
                chunk.getIdsList().forEach(id -> ids.add(id.getId().toStringUtf8()));
            }
        }
        return ids;
    }

    @Test
    void aMalformedIdNeverReachesApply() {
        ImportBatch.Builder batch = ImportBatch.newBuilder();
        RememberedId.Builder id = batch.addIdsBuilder().setChannel(ROOM).setSerial(1);
        assertTrue(ImportEntries.refusal(batch.build(), 0).isPresent());
        id.setId(ByteString.copyFromUtf8("a"));
        assertTrue(ImportEntries.refusal(batch.build(), 0).isEmpty());
        id.setSerial(-1);
        assertTrue(ImportEntries.refusal(batch.build(), 0).isPresent());
    }

    @Test
    void anIncrementHoldsOnlyNewMessagesAndItsGapsRemoveOldOnes() {
        List<ExportChunk> full = source.publish("kept", "secret").export(0);
        source.remove(range(2, 2));
        List<ExportChunk> increment =
                source.publish("new").export(full.get(full.size() - 1).getThroughIndex());

        target.restore(Stream.concat(full.stream().filter(chunk -> !chunk.hasEnd()), increment.stream())
                .toList());
        target.erase(target.shard.now);

        assertEquals(1, increment.stream().mapToInt(ExportChunk::getRunsCount).sum());
        assertEquals(List.of("kept", "new"), target.texts());
        assertFalse(target.logHolds("secret"));
    }

    @Test
    void anExportThatFindsAValueErasedIncludesItsSuccessor() {
        source.shard.publish(TestShard.bodies(keyed("k", "old")));
        List<ExportChunk> chunks = new ArrayList<>();
        try (ShardExport export = source.shard.machine.export(0, 0)) {
            source.shard.publish(TestShard.bodies(keyed("k", "new")));
            source.erase(source.shard.now);
            do {
                chunks.add(export.next(1));
            } while (!chunks.get(chunks.size() - 1).hasEnd());
        }

        assertEquals(List.of("new"), target.restore(chunks).texts());
        target.shard.publish(TestShard.bodies(keyed("k", "newer")));
        assertEquals(List.of("newer"), target.texts());
    }

    @Test
    void importedMessagesSupersedeEachOtherOnlyOnRequest() {
        ImportBatch.Builder batch = ImportBatch.newBuilder()
                .setThrough(1)
                .addRuns(run(1).clearBodies().addBodies(keyed("k", "old")).addBodies(keyed("k", "new")));

        source.command(ImportEntries.entry(batch.build()));
        target.command(ImportEntries.entry(batch.setSupersede(true).build()));

        assertEquals(List.of("old", "new"), source.texts());
        assertEquals(List.of("new"), target.texts());
    }

    @Test
    void aChannelWithThousandsOfGapsTakesSeveralRecordsAndPages() {
        ImportBatch.Builder batch = ImportBatch.newBuilder().setThrough(1);
        for (int i = 1; i <= 4_200; i++) {
            batch.addRuns(run(2L * i).build());
        }
        source.command(ImportEntries.entry(batch.build()));

        List<ExportChunk> chunks = source.export(0);

        assertEquals(2, chunks.stream().mapToInt(ExportChunk::getChannelsCount).sum());
        assertEquals(
                4_200,
                chunks.stream()
                        .flatMap(chunk -> chunk.getChannelsList().stream())
                        .mapToInt(ChannelState::getGapsCount)
                        .sum());
        assertEquals(
                2_001,
                source.shard
                        .machine
                        .read(ChannelQuery.forward(ROOM, 1, 5_000, 1 << 20))
                        .nextSerial());
    }

    @Test
    void positionsHoldThroughARestoreAndARecovery() {
        List<ExportChunk> backup = source.publish("a", "b").export(0);
        target.restore(backup).publish("c");
        target.shard.apply(ShardEntry.newBuilder().setNewEpoch(3));
        target.publish("d");
        target.shard.publish(TestShard.to(HALL, "new channel"));
        DeletingShard third = new DeletingShard(4).restore(target.export(0));

        assertEquals(
                List.of(position(3, 4), position(2, 3), position(1, 2)),
                third.extent(ROOM).ancestors());
        assertEquals(
                List.of(position(3, 1), position(2, 0), position(1, 0)),
                third.extent(HALL).ancestors());
        assertEquals(OptionalLong.of(0), third.extent("default:unused").sharedWith(1));
        assertEquals(OptionalLong.empty(), third.extent(ROOM).sharedWith(9));
    }

    @Test
    void anExportHasTheLastRecoveriesInTheOrderOfTheirTimes() {
        List<ShardRecovery> recoveries = LongStream.rangeClosed(0, RestoreLimits.RECOVERIES_MAX)
                .mapToObj(i -> ShardRecovery.newBuilder()
                        .setEpoch(50 - i)
                        .setTimeMs(100 + i)
                        .build())
                .toList();
        source.publish("a");

        // A later recovery moves the entries of earlier ones behind its own.
        recoveries
                .reversed()
                .forEach(each -> source.shard.apply(ShardEntry.newBuilder().setRecovery(each)));

        assertEquals(
                recoveries.subList(1, recoveries.size()),
                source.export(0).getLast().getRecoveriesList());
    }

    @Test
    void aForgottenChannelContinuesAboveTheRestoredFloorAndSharesNothing() {
        ImportBatch.Builder batch = ImportBatch.newBuilder().setThrough(1);
        batch.getSummaryBuilder().addEpochs(1).setSerialFloor(40);
        target.command(ImportEntries.entry(batch.build()));
        target.command(ImportEntries.entry(ImportBatch.newBuilder()
                .setAfter(1)
                .setThrough(2)
                .addRuns(run(1))
                .build()));

        assertEquals(List.of(41L), TestShard.serials(target.shard.publish(TestShard.to(HALL, "x"))));
        assertEquals(OptionalLong.of(0), target.extent(HALL).sharedWith(1));
        assertEquals(new ChannelExtent(2, 1, 1, List.of(position(1, 0))), target.extent(ROOM));
    }

    @Test
    void batchesTakeEffectOnceInOrderAndOnlyBeforeTheFirstPublish() {
        assertEquals(Reason.REASON_SEQUENCE_GAP, target.refusal(batch(1, 2)));
        assertEquals(new CommandOutcome.Imported(1), target.command(batch(0, 1)));
        assertEquals(new CommandOutcome.Imported(2), target.command(batch(1, 2)));
        assertEquals(new CommandOutcome.Imported(2), target.command(batch(0, 1)));
        target.publish("live");

        assertEquals(Reason.REASON_INVALID_ARGUMENT, target.refusal(batch(2, 9)));
        assertEquals(List.of("m1", "m2", "live"), target.texts());
    }

    @Test
    void theLeaderRefusesWhatApplyCouldNotTake() {
        Stream.of(
                        run(0),
                        run(Long.MAX_VALUE),
                        run(1).clearBodies(),
                        run(1).setTimeMs(Long.MAX_VALUE),
                        run(1).setChannel(""),
                        run(1).setProducer(ByteString.copyFromUtf8("short")),
                        run(1).addBodies(ByteString.copyFrom(new byte[] {0, 5})))
                .map(run -> ImportBatch.newBuilder().setThrough(1).addRuns(run).build())
                .forEach(batch -> assertTrue(ImportEntries.refusal(batch, 1_000).isPresent(), batch::toString));
    }

    @Test
    void exportsAreLimitedAndEndWithTheirReplica() {
        ShardMachine machine = source.shard.machine;
        machine.export(0, 0).close();
        List<ShardExport> open = Stream.generate(() -> machine.export(0, 0))
                .limit(OpenExports.OPEN_MAX)
                .toList();

        assertEquals(
                Reason.REASON_OVERLOADED,
                assertThrows(ReplicationException.class, () -> machine.export(0, 0))
                        .error()
                        .getReason());
        machine.close();
        assertThrows(ReplicationException.class, () -> open.get(0).next(1));
    }

    private static ShardEntry.Builder batch(long after, long through) {
        return ImportEntries.entry(ImportBatch.newBuilder()
                .setAfter(after)
                .setThrough(through)
                .addRuns(run(through))
                .build());
    }

    private static MessageRun.Builder run(long serial) {
        return MessageRun.newBuilder()
                .setChannel(ROOM)
                .setFirstSerial(serial)
                .setTimeMs(1)
                .addBodies(TestShard.body("m" + serial));
    }

    private static List<StoredMessage> stored(DeletingShard of) {
        return of.shard.machine.read(ChannelQuery.forward(ROOM, 1, 100, 1 << 20)).messages().stream()
                .map(message -> message.stored().toBuilder().clearShardSerial().build())
                .toList();
    }
}
