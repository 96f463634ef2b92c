package dev.skein.replication.shard.consumer;

import static dev.skein.proto.error.v1.Reason.REASON_CONDITION_FAILED;
import static dev.skein.proto.error.v1.Reason.REASON_INVALID_ARGUMENT;
import static dev.skein.proto.error.v1.Reason.REASON_STARTING;
import static dev.skein.replication.shard.TestShard.ROOM;
import static dev.skein.replication.shard.consumer.ConsumingShard.APPLIED;
import static dev.skein.replication.shard.consumer.ConsumingShard.floor;
import static dev.skein.replication.shard.consumer.ConsumingShard.row;
import static dev.skein.replication.shard.consumer.ConsumingShard.storedRows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.proto.replication.v1.DoneSerials;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.row.Ancestor;
import dev.skein.replication.shard.row.Digest;
import dev.skein.replication.shard.row.Progress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Fencing, limits and losses, by example. {@link ConsumerModelTest} covers their combinations. */
final class ConsumerTableTest {

    private static final String GROUP = "push";

    private final ConsumingShard it = new ConsumingShard();

    @Test
    void belowLevel6NothingIsStored() {
        ConsumingShard old = new ConsumingShard(FeatureLevel.ELASTIC, Retention.newBuilder());
        assertEquals(REASON_STARTING, old.start(GROUP, 10));
        assertEquals(Map.of(), storedRows(old.shard.store));
    }

    @Test
    void anAdvanceThatFollowsALostOneIsRefused() {
        it.publish(ROOM, "a", "b");
        it.start(GROUP, 10);
        ConsumerAdvance.Builder second =
                it.next(GROUP).setExpectedVersion(1).setVersion(2).setFloor(floor(2));
        assertEquals(REASON_CONDITION_FAILED, it.advance(GROUP, second));
        assertEquals(0, it.header(GROUP).getFloor().getShardSerial());
    }

    @Test
    void aRepeatedStartKeepsTheProgress() {
        it.start(GROUP, 10);
        it.advance(GROUP, it.next(GROUP).addPuts(row(ROOM, 1)));
        assertEquals(APPLIED, it.start(GROUP, 10));
        assertEquals(List.of(row(ROOM, 1).build()), it.rows(GROUP));
    }

    @Test
    void aResetDiscardsTheRowsAndFencesEarlierCommands() {
        it.start(GROUP, 10);
        ConsumerAdvance.Builder late = it.next(GROUP).addPuts(row(ROOM, 1));
        it.advance(GROUP, late);
        assertEquals(APPLIED, it.start(GROUP, 20));
        assertEquals(REASON_CONDITION_FAILED, it.advance(GROUP, late));
        assertEquals(REASON_CONDITION_FAILED, it.start(GROUP, 10));
        assertEquals(List.of(), it.rows(GROUP));
    }

    @Test
    void aLeaderWithOldDefinitionsNeitherDropsANewGroupNorStartsADeletedOne() {
        it.start(GROUP, 10);
        assertEquals(REASON_CONDITION_FAILED, it.drop(GROUP, 9));
        assertEquals(APPLIED, it.drop(GROUP, 11));
        it.shard.restart();
        assertEquals(REASON_CONDITION_FAILED, it.start(GROUP, 10));
        assertEquals(Set.of(), it.reader().headers().keySet());
    }

    @Test
    void aMalformedAdvanceChangesNothing() {
        it.publish(ROOM, "a", "b");
        it.start(GROUP, 10);
        it.advance(GROUP, it.next(GROUP).setFloor(floor(1)));
        Map<String, String> before = storedRows(it.shard.store);
        DoneSerials.Builder done = DoneSerials.newBuilder().setFirst(1).setLast(2);
        for (ConsumerAdvance.Builder advance : List.of(
                it.next(GROUP).setFloor(floor(0)),
                it.next(GROUP).setFloor(floor(3)),
                it.next(GROUP).setVersion(it.header(GROUP).getVersion()),
                it.next(GROUP).addPuts(row("default:other", 1)),
                it.next(GROUP).addPuts(row(ROOM, -1)),
                it.next(GROUP).addPuts(row(ROOM, 1).addDoneAhead(done)))) {
            advance.addPuts(0, row(ROOM + 2, 1));
            assertEquals(REASON_INVALID_ARGUMENT, it.advance(GROUP, advance), advance::toString);
        }
        assertEquals(REASON_INVALID_ARGUMENT, it.start("", 20));
        assertEquals(
                REASON_INVALID_ARGUMENT, it.command(ConsumerCommand.newBuilder().setGroup(GROUP)));
        assertEquals(before, storedRows(it.shard.store));
    }

    @Test
    void rowsAreLimitedAndADropRemovesThemAll() {
        it.start(GROUP, 10);
        ConsumerAdvance.Builder full = it.next(GROUP);
        for (int i = 0; i < ConsumerLimits.CHANNELS_MAX; i++) {
            full.addPuts(row(ROOM + i, 1));
        }
        assertEquals(APPLIED, it.advance(GROUP, full));
        Map<String, String> stored = storedRows(it.shard.store);
        assertEquals(ChannelBuckets.BUCKETS + 2, stored.size());
        assertTrue(stored.values().stream().allMatch(hex -> hex.length() / 2 < 3_000), "buckets are of similar size");

        assertEquals(REASON_INVALID_ARGUMENT, it.advance(GROUP, it.next(GROUP).addPuts(row(ROOM, 1))));
        assertEquals(APPLIED, it.advance(GROUP, it.next(GROUP).addPuts(row(ROOM + 7, 2))));
        assertEquals(
                APPLIED, it.advance(GROUP, it.next(GROUP).addRemoves(ROOM + 7).addPuts(row(ROOM, 1))));

        it.drop(GROUP, 11);
        assertEquals(1, storedRows(it.shard.store).size(), "only the version of the definitions");
    }

    @Test
    void theHashOfBucketsNeverChanges() {
        assertEquals(7_466_528_830_185_017_144L, Digest.of(1_790_000_000_000L, "chat:room.42"));
    }

    @Test
    void aLossThatGrewSinceItWasReadIsKeptInPart() {
        it.start(GROUP, 10);
        it.advance(GROUP, it.next(GROUP).setFloor(floor(0)));
        it.trimBefore(it.publish(ROOM, "a", "b") + 1);
        List<ChannelLoss> read = it.reader().losses(GROUP, 10);
        assertEquals(List.of(loss(1, 2)), read);
        it.trimBefore(it.publish(ROOM, "c") + 1);
        it.advance(GROUP, it.next(GROUP).addAllReported(read));
        assertEquals(List.of(loss(3, 3)), it.reader().losses(GROUP, 10));
    }

    @Test
    void lossesBeyondTheLimitAreOnlyCounted() {
        it.start(GROUP, 10);
        int channels = ConsumerLimits.LOST_CHANNELS_MAX + 64;
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        for (int first = 0; first < channels; first += 64) {
            PublishSection.Builder section = entry.addSectionsBuilder();
            for (int i = first; i < first + 64; i++) {
                section.addChannels(TestShard.part(ROOM + i, "a"));
            }
        }
        it.apply(entry);
        it.trimBefore(it.shard.now + 1);
        ConsumerProgress header = it.header(GROUP);
        assertEquals(ConsumerLimits.LOST_CHANNELS_MAX, header.getLostChannels());
        assertEquals(64, header.getLostUnlisted());
        assertEquals(channels, header.getLost());
        assertEquals(100, it.reader().losses(GROUP, 100).size());

        it.advance(GROUP, it.next(GROUP).setReportedUnlisted(60));
        assertEquals(4, it.header(GROUP).getLostUnlisted());
    }

    @Test
    void aForcedRecoveryKeepsTheProgressAndRecordsWhereTheEpochEnded() {
        it.publish(ROOM, "a", "b", "c");
        it.start(GROUP, 10);
        it.advance(GROUP, it.next(GROUP).setFloor(floor(1)).addPuts(row(ROOM, 2)));
        ConsumerReader.StoredGroup before = it.reader().load(GROUP).orElseThrow();
        long index = it.shard.machine.appliedIndex();

        it.apply(ShardEntry.newBuilder().setNewEpoch(99));
        it.shard.restart();

        assertEquals(before, it.reader().load(GROUP).orElseThrow());
        Ancestor ended = Progress.of(it.shard.store).ancestors.get(0);
        assertEquals(List.of(index, 3L), List.of(ended.endIndex(), ended.endShardSerial()));
    }

    @Test
    void belowLevel6TheEndOfAnEpochIsNotStored() {
        ConsumingShard old = new ConsumingShard(FeatureLevel.ELASTIC, Retention.newBuilder());
        old.apply(ShardEntry.newBuilder().setNewEpoch(99));
        assertFalse(Progress.of(old.shard.store).ancestors.get(0).hasEnd());
    }

    private static ChannelLoss loss(long first, long last) {
        return ChannelLoss.newBuilder()
                .setChannel(ROOM)
                .setFirstSerial(first)
                .setLastSerial(last)
                .setMessages(last - first + 1)
                .build();
    }
}
