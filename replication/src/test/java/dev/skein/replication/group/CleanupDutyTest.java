package dev.skein.replication.group;

import static dev.skein.core.FeatureLevel.BOUNDED_STATE;
import static dev.skein.core.FeatureLevel.INITIAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.store.InMemoryShardStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard without traffic is cleaned up by its leader's timer. */
final class CleanupDutyTest {

    private static final String ROOM = "default:room";

    private final LedShard shard = new LedShard(new InMemoryShardStore());

    @AfterEach
    void close() {
        shard.close();
    }

    @Test
    void aLowerCountTakesEffectWithoutTrafficAndFreesTheEntries() {
        shard.policy(Retention.newBuilder());
        publish(3 * CleanupDuty.BUDGET);

        shard.policy(Retention.newBuilder().setMessagesPerChannel(1));
        shard.run(1_000);

        assertEquals(1, retained(ROOM));
        assertEquals(1, shard.rows().get('E'));
        assertProposesNothing();
    }

    @Test
    void aNewLeaderFinishesAPurgeAndForgetsTheChannelWithItsGap() {
        shard.policy(Retention.newBuilder().setForgetChannelsAfterMs(60_000));
        publish(1_000);
        shard.remove(Removal.newBuilder().setChannel(ROOM).setFirstSerial(1).setLastSerial(1_000));
        assertEquals(0, retained(ROOM));

        shard.restart();
        shard.run(2_000);
        assertEquals(Set.of('D', 'H', 'M', 'Y', 'd'), shard.rows().keySet());
        assertProposesNothing();

        shard.run(80_000);
        assertEquals(Set.of('M', 'Y', 'd'), shard.rows().keySet());
    }

    @Test
    void aNewLeaderFindsMoreChannelsOverTheLimitThanItsBacklogHolds() {
        shard.policy(Retention.newBuilder());
        for (int round = 0; round < 3; round++) {
            for (int part = 0; part < 5; part++) {
                PublishSection.Builder section = PublishSection.newBuilder();
                for (int i = 0; i < 1_000; i++) {
                    section.addChannels(messages("default:c" + (part * 1_000 + i), 1));
                }
                shard.publish(section);
            }
        }
        shard.policy(Retention.newBuilder().setBytesPerChannel(1));

        shard.restart();
        shard.run(2_000);

        assertEquals(10_000, shard.machine.trimmedRuns());
        assertEquals(5, shard.rows().get('E'));
        assertProposesNothing();
    }

    @Test
    void whatOnePublishLeavesOverIsTrimmedByTheTimer() {
        shard.policy(Retention.newBuilder().setMessagesPerChannel(500));
        publish(500);
        shard.run(1_000);

        shard.publish(PublishSection.newBuilder().addChannels(messages(ROOM, 500)));
        shard.run(1_000);

        assertEquals(500, retained(ROOM));
    }

    @Test
    void aRunThatCannotBeSplitIsNoWork() {
        shard.policy(Retention.newBuilder().setMessagesPerChannel(1));
        shard.publish(PublishSection.newBuilder().addChannels(messages(ROOM, 5)));

        assertProposesNothing();
    }

    @Test
    void aNewLeaderFinishesASweepAfterRetentionWasSwitchedOff() {
        shard.policy(Retention.newBuilder().setAgeMs(60_000));
        publish(2_000);
        shard.run(LedShard.TICK_MILLIS);
        shard.skip(120_000);
        publish(1);
        shard.run(LedShard.TICK_MILLIS);
        assertTrue(shard.machine.housekeeping().isSweeping());

        shard.policy(Retention.newBuilder());
        shard.restart();
        shard.run(1_000);

        assertEquals(1, retained(ROOM));
        assertEquals(1, shard.rows().get('E'));
        assertProposesNothing();
    }

    @Test
    void underSteadyTrafficEachSweepCoversAWholePause() {
        shard.policy(Retention.newBuilder().setAgeMs(2_000));
        int sweeps = 0;
        for (long millis = 0; millis < 30_000; millis += LedShard.TICK_MILLIS) {
            publish(50);
            int before = shard.rows().get('E');
            shard.run(LedShard.TICK_MILLIS);
            sweeps += shard.rows().get('E') < before ? 1 : 0;
            assertTrue(retained(ROOM) <= 50 * 8_000 / LedShard.TICK_MILLIS, "at " + millis);
        }
        assertEquals(5, sweeps);
    }

    @ParameterizedTest
    @ValueSource(ints = {INITIAL, BOUNDED_STATE, FeatureLevel.SUPPORTED})
    void aBacklogOfOldMessagesGoesWhicheverLevelStoredIt(int level) {
        shard.policy(level, Retention.newBuilder());
        publish(3 * CleanupDuty.BUDGET);
        shard.skip(Duration.ofHours(1).toMillis());

        shard.policy(Retention.newBuilder().setAgeMs(60_000));
        shard.run(2_000);

        assertEquals(0, retained(ROOM));
        assertProposesNothing();
    }

    @Test
    void aLeaderProposesNothingBelowTheServedLevel() {
        shard.policy(FeatureLevel.SERVED - 1, Retention.newBuilder().setAgeMs(60_000));
        publish(10);
        shard.skip(Duration.ofHours(1).toMillis());

        assertProposesNothing();
        assertEquals(10, retained(ROOM));
    }

    @Test
    void besidePublishesABacklogGoesInSmallRounds() {
        shard.policy(BOUNDED_STATE, Retention.newBuilder());
        publish(3 * CleanupDuty.BUDGET);
        shard.policy(Retention.newBuilder());
        shard.run(LedShard.TICK_MILLIS);
        shard.skip(Duration.ofHours(1).toMillis());
        shard.policy(Retention.newBuilder().setAgeMs(60_000));

        for (int tick = 0; tick < 30; tick++) {
            publish(10);
            long before = retained(ROOM);
            shard.run(LedShard.TICK_MILLIS);
            assertTrue(before - retained(ROOM) <= CleanupDuty.BUSY_BUDGET + 20, "tick " + tick);
        }

        assertEquals(300, retained(ROOM));
    }

    @Test
    void aSlowLeaderProposesSmallerRounds() {
        shard.policy(BOUNDED_STATE, Retention.newBuilder());
        publish(8 * CleanupDuty.BUDGET);
        shard.skip(Duration.ofHours(1).toMillis());
        shard.stepNanos = CleanupDuty.ROUND_NANOS_MAX / 2;
        shard.policy(Retention.newBuilder().setAgeMs(60_000));

        long largestRound = 0;
        for (int tick = 0; tick < 10; tick++) {
            long before = shard.machine.appliedIndex();
            shard.run(LedShard.TICK_MILLIS);
            largestRound = Math.max(largestRound, shard.machine.appliedIndex() - before);
        }

        assertEquals(2, largestRound);
        assertEquals(0, retained(ROOM));
    }

    @ParameterizedTest
    @ValueSource(ints = {INITIAL, BOUNDED_STATE, FeatureLevel.SUPPORTED})
    void expiredIdsAndSilentProducersLeaveAQuietShardWhicheverLevelStoredThem(int level) {
        shard.policy(level, Retention.newBuilder().setAgeMs(60_000));
        for (int i = 0; i < 200; i++) {
            MessageBody body = MessageBody.newBuilder().setMessageId("id" + i).build();
            shard.publish(PublishSection.newBuilder()
                    .setProducer(ByteString.copyFrom(ByteBuffer.allocate(16).putInt(0, i)))
                    .setFirstSequence(1)
                    .addChannels(messages(ROOM, 0).addMessages(body.toByteString())));
        }
        shard.policy(Retention.newBuilder().setAgeMs(60_000));
        shard.restart();
        shard.skip(Limits.PRODUCER_IDLE_MS_MAX);
        shard.run(15_000);

        // The rest is erasure's work and the indexes' own state.
        assertEquals(
                level < FeatureLevel.COMBINED
                        ? Map.of('H', 1, 'M', 1, 'W', 1, 'Y', 1, 'd', 1, 's', 1)
                        : Map.of('H', 1, 'M', 1, 'd', 1, 'x', 1),
                shard.rows());
        assertProposesNothing();
    }

    private void assertProposesNothing() {
        long index = shard.machine.appliedIndex();
        shard.run(20_000);
        shard.restart();
        shard.run(20_000);
        assertEquals(index, shard.machine.appliedIndex());
    }

    private void publish(int entries) {
        for (int i = 0; i < entries; i++) {
            shard.publish(PublishSection.newBuilder().addChannels(messages(ROOM, 1)));
        }
    }

    private long retained(String channel) {
        ChannelExtent extent = shard.machine.extent(channel);
        return extent.lastSerial() - extent.firstSerial() + 1;
    }

    private static SectionChannel.Builder messages(String channel, int count) {
        SectionChannel.Builder part = SectionChannel.newBuilder().setChannel(channel);
        for (int i = 0; i < count; i++) {
            part.addMessages(MessageBody.newBuilder()
                    .setPayload(ByteString.copyFromUtf8("hello"))
                    .build()
                    .toByteString());
        }
        return part;
    }
}
