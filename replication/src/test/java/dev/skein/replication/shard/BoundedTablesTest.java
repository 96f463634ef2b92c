package dev.skein.replication.shard;

import static dev.skein.replication.shard.TestShard.ALICE;
import static dev.skein.replication.shard.TestShard.ROOM;
import static dev.skein.replication.shard.TestShard.duplicates;
import static dev.skein.replication.shard.TestShard.refusal;
import static dev.skein.replication.shard.TestShard.serials;
import static dev.skein.replication.shard.TestShard.to;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreView;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a shard forgets, and what must hold nevertheless. */
final class BoundedTablesTest {

    private static final UnknownFieldSet LATER_FIELD = UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();

    private TombstoneStore store = new TombstoneStore();
    private TestShard shard = TestShard.withPolicy(store);

    @Test
    void theProducerSweepNeverWalksOverItsOwnTombstones() {
        long step = Limits.PRODUCER_IDLE_MS_MAX / 100;
        for (int i = 0; i < 500; i++) {
            shard.now += step;
            shard.publish(sent(producer(i), 1, "hello"));
        }

        assertEquals(101, rows(Keys.PRODUCERS));
        assertEquals(0, store.tombstonesPassed());
    }

    @Test
    void theProducerSweepKeepsUpWithManyNewProducersPerEntry() {
        for (int entry = 0; entry < 50; entry++) {
            shard.now += Limits.PRODUCER_IDLE_MS_MAX + 1;
            ShardEntry.Builder sections = ShardEntry.newBuilder();
            for (int i = 0; i < 20; i++) {
                sections.addSections(sent(producer(20 * entry + i), 1, "hello"));
            }
            shard.apply(sections);
        }

        assertEquals(20, rows(Keys.PRODUCERS));
    }

    @Test
    void confirmedSequencesAreForgottenAndUnconfirmedOnesFindTheirOriginal() {
        shard.publish(sent(ALICE, 1, "a", "b"));
        shard.publish(sent(ALICE, 3, "c", "d"));
        shard.publish(sent(ALICE, 5, "e").setConfirmedSequence(3));
        shard.restart();

        assertEquals(2, rows(Keys.SEQUENCES));
        assertEquals(List.of(true, true), duplicates(shard.publish(sent(ALICE, 4, "d", "e"))));
        assertEquals(
                Reason.REASON_SEQUENCE_TOO_OLD,
                refusal(shard.publish(sent(ALICE, 1, "a", "b"))).getReason());
        assertEquals(List.of("a", "b", "c", "d", "e"), shard.texts(ROOM));
    }

    @Test
    void aSectionCannotConfirmItself() {
        shard.publish(sent(ALICE, 1, "a").setConfirmedSequence(-1));

        assertEquals(List.of(true), duplicates(shard.publish(sent(ALICE, 1, "a"))));
    }

    @Test
    void confirmationsHaveNoEffectAtLevelOneAndItsBacklogGoesAfterTheSwitch() {
        startAtLevelOne();
        publishConfirming(1, 1_000);
        assertEquals(1_000, rows(Keys.SEQUENCES));

        raiseLevel();
        publishConfirming(1_001, 1_020);
        assertEquals(1, rows(Keys.SEQUENCES));
    }

    @Test
    void theSwitchDoesNotSweepAPendingBacklog() {
        startAtLevelOne();
        for (int i = 0; i < 1_000; i++) {
            shard.publish(to(ROOM, "old"));
        }
        shard.apply(ShardEntry.newBuilder().setTrimBeforeMs(++shard.now));
        long trimmed = shard.machine.trimmedRuns();

        raiseLevel();
        assertEquals(trimmed, shard.machine.trimmedRuns());
        shard.apply(ShardEntry.newBuilder().setTrimBeforeMs(shard.now));
        assertEquals(1_000, shard.machine.trimmedRuns());
    }

    @Test
    void aForgottenChannelContinuesAboveEverySerialItHad() {
        forgetRoomAfter("a", "b", "c");

        assertEquals(0, rows(Keys.HEADS));
        assertEquals(new ChannelExtent(TestShard.EPOCH, 4, 3), shard.machine.extent(ROOM));
        assertEquals(3, shard.since(ROOM, 1).gaps().get(0).getLastSerial());
        assertEquals(List.of(), shard.since(ROOM, shard.now).gaps());
        assertEquals(List.of(4L), serials(shard.publish(to(ROOM, "d"))));
        assertEquals(List.of("d"), shard.texts(ROOM));
    }

    @Test
    void aChannelWithoutAHeadAcceptsZeroOrTheFloorAsItsLastSerial() {
        forgetRoomAfter("a", "b", "c");

        assertEquals(
                "3",
                refusal(shard.publish(to(ROOM, "stale").setExpectedLastSerial(2)))
                        .getMetadataOrThrow("last_serial"));
        assertEquals(List.of(4L), serials(shard.publish(to(ROOM, "d").setExpectedLastSerial(3))));
        assertEquals(List.of(4L), serials(shard.publish(to("default:new", "a").setExpectedLastSerial(0))));
        assertEquals(
                Reason.REASON_CONDITION_FAILED,
                refusal(shard.publish(to("default:new", "b").setExpectedLastSerial(0)))
                        .getReason());
    }

    @Test
    void anEntryOfALaterReleaseIsRefusedBeforeAnyOfItIsApplied() {
        List<ShardEntry.Builder> later = List.of(
                ShardEntry.newBuilder().setUnknownFields(LATER_FIELD),
                ShardEntry.newBuilder().setCleanup(Cleanup.newBuilder().setUnknownFields(LATER_FIELD)),
                ShardEntry.newBuilder().setPolicy(TestShard.POLICY.toBuilder().setUnknownFields(LATER_FIELD)),
                ShardEntry.newBuilder()
                        .setPolicy(TestShard.POLICY.toBuilder().setFeatureLevel(FeatureLevel.SUPPORTED + 1)));
        for (ShardEntry.Builder entry : later) {
            assertThrows(UnsupportedFormatException.class, () -> shard.apply(entry.addSections(to(ROOM, "a"))));
            shard.restart();
            assertEquals(1, shard.machine.appliedIndex());
            assertEquals(List.of(), shard.texts(ROOM));
        }
    }

    @Test
    void unknownFieldsFromClientsDoNotStopTheShard() {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setUnknownFields(LATER_FIELD)));

        assertEquals(List.of(1L), serials(shard.publish(to(ROOM, "a").setUnknownFields(LATER_FIELD))));
    }

    private void forgetRoomAfter(String... texts) {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setForgetChannelsAfterMs(1_000)));
        shard.publish(to(ROOM, texts));
        Cleanup forget =
                Cleanup.newBuilder().setBudget(1).addForgetChannels(ROOM).build();
        shard.now += 999;
        shard.apply(ShardEntry.newBuilder().setTrimBeforeMs(shard.now).setCleanup(forget));
        assertEquals(1, rows(Keys.HEADS), "not idle yet");
        shard.now++;
        shard.apply(ShardEntry.newBuilder().setCleanup(forget));
        shard.restart();
    }

    private void publishConfirming(int first, int last) {
        for (int sequence = first; sequence <= last; sequence++) {
            shard.publish(sent(ALICE, sequence, "hello").setConfirmedSequence(sequence - 1));
        }
    }

    private void startAtLevelOne() {
        store = new TombstoneStore();
        shard = TestShard.atLevel(store, FeatureLevel.INITIAL);
    }

    private void raiseLevel() {
        shard.policy(policy -> policy.setFeatureLevel(FeatureLevel.SUPPORTED));
    }

    private static PublishSection.Builder sent(ByteString producer, long sequence, String... texts) {
        return TestShard.from(producer, sequence, texts);
    }

    private static ByteString producer(int number) {
        return ByteString.copyFrom(ByteBuffer.allocate(Keys.PRODUCER_BYTES).putInt(0, number));
    }

    private int rows(byte table) {
        int rows = 0;
        try (StoreView view = store.view();
                Cursor cursor = view.ascending(Keys.start(table), Keys.end(table))) {
            while (cursor.next()) {
                rows++;
            }
        }
        return rows;
    }
}
