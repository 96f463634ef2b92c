package dev.skein.replication.shard;

import static dev.skein.replication.shard.DeletingShard.keyed;
import static dev.skein.replication.shard.DeletingShard.range;
import static dev.skein.replication.shard.TestShard.ROOM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ShardReplica.TailListener;
import dev.skein.replication.TailBatch;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.removal.Redactor;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Deleting, purging and superseding messages, and erasing their bytes. */
final class RemovalTest {

    private final DeletingShard room = new DeletingShard(1);
    private final TestShard shard = room.shard;

    @Test
    void followersLearnOfADeletionBetweenTheMessageAndTheNotice() {
        List<String> events = new ArrayList<>();
        shard.machine.follow(ROOM, new TailListener() {
            @Override
            public void appended(TailBatch batch) {
                batch.messages().forEach(message -> events.add(TestShard.text(message)));
            }

            @Override
            public void removed(HistoryGap gap) {
                events.add(gap.getCause() + " " + gap.getFirstSerial());
            }

            @Override
            public void lost() {
                events.add("lost");
            }
        });

        ApplyBatch batch = shard.machine.begin();
        List<ShardEntry.Builder> entries = List.of(
                ShardEntry.newBuilder().addSections(TestShard.bodies(TestShard.body("spam"), keyed("k", "old"))),
                ShardEntry.newBuilder().setRemoval(range(1, 1)).addSections(TestShard.to(ROOM, "notice")),
                ShardEntry.newBuilder().addSections(TestShard.bodies(keyed("k", "new"))));
        for (int i = 0; i < entries.size(); i++) {
            batch.apply(2 + i, 1, entries.get(i).build().toByteString());
        }
        batch.finish();
        shard.apply(ShardEntry.newBuilder().setNewEpoch(2));

        assertEquals(
                List.of("spam", "old", "GAP_CAUSE_DELETED 1", "notice", "new", "GAP_CAUSE_SUPERSEDED 2", "lost"),
                events);
    }

    @Test
    void aRetriedPurgeTakesNoLaterMessageAndPublishesNoSecondNotice() {
        Removal.Builder purge = range(1, -1).setRequestId(ByteString.copyFromUtf8("request"));
        RemovalResult first = room.publish("a", "b").remove(purge, "notice");
        room.publish("c");
        shard.restart();

        assertEquals(first.toBuilder().setDuplicate(true).build(), room.remove(purge, "notice"));
        assertEquals(2, first.getMessages());
        assertEquals(3, first.getNoticeSerial());
        assertEquals(List.of("notice", "c"), room.texts());
        assertEquals(List.of(Gaps.of(1, 2, GapCause.GAP_CAUSE_DELETED)), room.gaps());
        assertEquals(new ChannelExtent(1, 3, 4), room.extent(ROOM));
    }

    @Test
    void onlyTheLatestRequestIdsAreRemembered() {
        for (int i = 0; i <= RecentRemovals.REMEMBERED; i++) {
            room.remove(range(1, 1).setRequestId(ByteString.copyFromUtf8("r" + i)));
        }

        assertTrue(room.remove(range(1, 1).setRequestId(ByteString.copyFromUtf8("r1")))
                .getDuplicate());
        assertFalse(room.remove(range(1, 1).setRequestId(ByteString.copyFromUtf8("r0")))
                .getDuplicate());
    }

    @Test
    void aUsersRemovalsDoNotDisplaceTheBackendsRequestId() {
        Removal.Builder backend = range(1, 1).setRequestId(ByteString.copyFromUtf8("job"));
        room.remove(backend);
        for (int i = 1; i < 2 * RecentRemovals.REMEMBERED; i++) {
            room.remove(
                    range(1, 1).setRequestId(ByteString.copyFromUtf8("r" + i)).setOwner(7));
        }
        room.remove(range(1, 1).setRequestId(ByteString.copyFromUtf8("another job")));

        assertTrue(room.remove(backend).getDuplicate());
    }

    @Test
    void aPurgeBeforeATimeKeepsTheMessagesOfThatTime() {
        long time = room.publish("a", "b", "c").shard.now;
        room.publish("d").remove(range(2, 2));
        Removal.Builder purge = range(1, Long.MAX_VALUE).setBeforeTimeMs(time);

        assertEquals(1, shard.machine.previewRemoval(purge.build()).getMessages());
        assertEquals(List.of("a", "c", "d"), room.texts());
        assertEquals(2, room.remove(purge).getLastSerial());
        assertEquals(List.of("c", "d"), room.texts());
    }

    @Test
    void aRangeFromAnEarlierEpochIsDeletedOnlyWithinTheSharedHistory() {
        room.publish("a");
        shard.apply(ShardEntry.newBuilder().setNewEpoch(2));
        room.publish("other");

        assertEquals(
                Reason.REASON_POSITION_LOST,
                room.refusal(ShardEntry.newBuilder().setRemoval(range(2, 2).setEpoch(1))));
        assertEquals(1, room.remove(range(1, 1).setEpoch(1)).getMessages());
        assertEquals(List.of("other"), room.texts());
    }

    @Test
    void aRefusedRemovalPublishesNoNotice() {
        ShardEntry.Builder entry =
                ShardEntry.newBuilder().setRemoval(range(0, 1)).addSections(TestShard.to(ROOM, "notice"));

        assertEquals(Reason.REASON_INVALID_ARGUMENT, room.publish("a").refusal(entry));
        room.erase(shard.now);
        assertEquals(List.of("a"), room.texts());
        assertFalse(room.logHolds("notice"));
    }

    @Test
    void erasureLeavesTheOtherMessagesOfAnEntryAndNoKeyInTheStore() {
        shard.publish(TestShard.bodies(
                TestShard.body("before"), keyed("secret-key", "secret-text"), TestShard.body("after")));
        int size = Objects.requireNonNull(shard.log.get(2L)).size();
        long index = room.remove(range(2, 2)).getIndex();
        assertTrue(shard.machine.erasure().erasedThrough() < index);

        assertEquals(List.of(2L), room.erase(shard.now));

        assertEquals(index, shard.machine.erasure().erasedThrough());
        assertFalse(room.logHolds("secret"));
        assertEquals(size, Objects.requireNonNull(shard.log.get(2L)).size());
        assertTrue(Redactor.isRedacted(Objects.requireNonNull(shard.log.get(2L))));
        assertEquals(List.of("before", "after"), room.texts());
        try (Cursor keys = shard.store.ascending(Keys.start(Keys.KEYED), Keys.end(Keys.LATEST))) {
            assertFalse(keys.next());
        }
    }

    @Test
    void eachMessageOfAnEntryIsErasedWhenItExpiresAndThenReadsAsExpiredByAnyClock() {
        shard.publish(TestShard.bodies(TestShard.mortal("first", 1_000), TestShard.mortal("second", 9_000)));

        assertEquals(OptionalLong.empty(), shard.machine.erasure().dueThrough(shard.now + 999));
        room.erase(shard.now + 1_000);
        assertEquals(List.of("second"), room.texts());
        room.erase(shard.now + 9_000);

        assertFalse(room.logHolds("first") || room.logHolds("second"));
        assertEquals(List.of(Gaps.of(1, 2, GapCause.GAP_CAUSE_EXPIRED)), room.gaps());
    }

    @Test
    void belowLevelFourNothingIsRemovedAndTheUpgradeFindsWhatIsToBeErased() {
        DeletingShard old = new DeletingShard(1, FeatureLevel.PAYLOAD_FORMAT);
        old.shard.publish(TestShard.bodies(keyed("k", "one"), keyed("k", "two"), TestShard.mortal("mortal", 5_000)));
        old.shard.publish(TestShard.to(ROOM, "ephemeral").setEphemeral(true));

        assertEquals(Reason.REASON_STARTING, old.refusal(ShardEntry.newBuilder().setRemoval(range(1, 1))));
        assertEquals(List.of("one", "two", "mortal"), old.texts());
        assertEquals(List.of(), old.erase(Long.MAX_VALUE / 2));

        old.shard.policy(policy -> policy.setFeatureLevel(FeatureLevel.DELETION));
        old.erase(old.shard.now);
        assertFalse(old.logHolds("ephemeral"));
        assertTrue(old.logHolds("mortal"));
        old.erase(old.shard.now + 5_000);
        assertFalse(old.logHolds("mortal"));
    }

    @Test
    void anEphemeralMessageIsInNoHistoryOrBackupAndTheNextPassErasesIt() {
        shard.publish(TestShard.to(ROOM, "typing").setEphemeral(true));
        assertEquals(List.of(), room.texts());
        assertTrue(room.export(0).stream().allMatch(chunk -> chunk.getRunsCount() == 0));
        assertTrue(shard.machine.erasure().erasedThrough() < shard.machine.appliedIndex());

        room.erase(shard.now);
        assertFalse(room.logHolds("typing"));
    }

    @Test
    void theLogNeedsNoEntryWhoseMessagesAreAllSuperseded() {
        room.publish("pinned");
        for (int i = 0; i < 100; i++) {
            shard.publish(TestShard.bodies(keyed("k", "v" + i)));
        }
        long last = shard.machine.appliedIndex();

        assertEquals(
                List.of(new IndexRange(3, last - 1)),
                RetainedEntries.of(shard.store, last + 1).gaps());
        assertFalse(shard.machine.holdsMessages(new IndexRange(3, last - 1)));
        shard.log.subMap(3L, last).clear();
        assertEquals(List.of("pinned", "v99"), room.texts());
        assertEquals(List.of(Gaps.of(2, 100, GapCause.GAP_CAUSE_SUPERSEDED)), room.gaps());
    }
}
