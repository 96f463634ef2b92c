package dev.skein.replication.shard;

import static dev.skein.replication.shard.DeletingShard.keyed;
import static dev.skein.replication.shard.DeletingShard.range;
import static dev.skein.replication.shard.TestShard.ROOM;
import static dev.skein.replication.shard.TestShard.bodies;
import static dev.skein.replication.shard.TestShard.body;
import static dev.skein.replication.shard.TestShard.mortal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelPattern;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.TailMessage;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.store.InMemoryShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Limits by count and bytes, and other counts, leave out what cannot be read. */
final class ReadableLimitsTest {

    private final DeletingShard room = new DeletingShard(1);
    private final TestShard shard = room.shard;

    @ParameterizedTest
    @CsvSource({"100, 0", "0, 1000"})
    void aHotKeyDoesNotEvictAQuietOne(long messages, long bytes) {
        limit(shard, messages, bytes);
        shard.publish(bodies(keyed("title", "Title"), keyed("cursor", "x".repeat(5_000))));
        edit(shard, 300);
        assertEquals(List.of("Title", "v300"), room.texts());
    }

    @Test
    void expiredMessagesEvictNothingAndLeaveTheLog() {
        limit(shard, 2, 0);
        room.publish("pinned");
        long pinned = shard.machine.appliedIndex();
        for (int i = 1; i <= 50; i++) {
            shard.now += 10;
            shard.publish(bodies(mortal("m" + i, 10)));
        }
        assertEquals(List.of("pinned", "m50"), room.texts());
        assertFalse(shard.machine.holdsMessages(new IndexRange(pinned + 1, pinned + 49)));
    }

    @Test
    void aChannelOfLevelSixIsCountedAfterTheUpgrade() {
        DeletingShard old = new DeletingShard(1, FeatureLevel.CONSUMER_GROUPS);
        limit(old.shard, 4, 0);
        old.publish("evicted", "kept");
        edit(old.shard, 3);
        assertEquals(List.of("kept", "v3"), old.texts());

        old.shard.policy(policy -> policy.setFeatureLevel(FeatureLevel.SUPPORTED));
        assertEquals(List.of("kept", "v3", "a", "b"), old.publish("a", "b").texts());
        assertEquals(List.of("v3", "a", "b", "c"), old.publish("c").texts());
    }

    @Test
    void aRestoredChannelCountsNeitherGapsNorExpiredMessages() {
        room.publish("kept");
        edit(shard, 20);
        shard.publish(bodies(mortal("brief", 1_500)));
        DeletingShard copy = new DeletingShard(2);
        limit(copy.shard, 3, 0);
        copy.restore(room.export(0));
        cleanUp(copy.shard);
        copy.shard.now = shard.now + 1_500;
        assertEquals(List.of("kept", "v20", "a"), copy.publish("a").texts());
        assertEquals(List.of("v20", "a", "b"), copy.publish("b").texts());
    }

    @Test
    void theLeaderFinishesCountingALongChannel() {
        for (int i = 0; i < 1_000; i++) {
            room.publish("12345678");
        }
        room.remove(range(900, 909));
        limit(shard, 0, 8_000);
        cleanUp(shard);
        assertEquals(800, room.texts().size());

        room.remove(range(400, 799));
        for (int i = 0; i < 401; i++) {
            room.publish("12345678");
        }
        assertEquals(800, room.texts().size());
        assertEquals(192, room.extent(ROOM).firstSerial());
    }

    @Test
    void aLongChannelWithConstantExpiryStaysNearItsLimit() {
        limit(shard, 600, 0);
        for (int i = 0; i < 900; i++) {
            shard.now += 10;
            shard.publish(bodies(body("lasting"), mortal("brief", 5)));
        }
        cleanUp(shard);
        assertEquals(603, room.texts().size(), 3);
    }

    @ParameterizedTest
    @CsvSource({"1, 7, 0", "2, 0, 400", "3, 12, 500", "4, 1, 0", "5, 40, 0", "6, 0, 3000"})
    void trimsAndCountsLikeAListOfReadableMessages(long seed, long messages, long bytes) {
        Random random = new Random(seed);
        limit(shard, messages, bytes);
        List<Stored> readable = new ArrayList<>();
        long last = 0;
        for (int batch = 0; batch < 500; batch++) {
            shard.now += random.nextInt(10);
            List<ByteString> bodies = new ArrayList<>();
            for (int left = 1 + random.nextInt(4); left > 0; left--) {
                MessageBody body = randomBody(random, ++last);
                readable.removeIf(
                        old -> !body.getKey().isEmpty() && old.body.getKey().equals(body.getKey()));
                readable.add(new Stored(batch, last, TailMessage.expiry(shard.now, body.getTtlMs()), body));
                bodies.add(body.toByteString());
            }
            shard.publish(bodies(bodies.toArray(ByteString[]::new)));
            readable.removeIf(old -> old.expires <= shard.now);
            trim(readable, messages, bytes);
            if (random.nextInt(8) == 0) {
                long first = Math.max(1, last - random.nextInt(20));
                int before = readable.size();
                readable.removeIf(old -> first <= old.serial && old.serial <= first + 3);
                assertEquals(
                        before - readable.size(),
                        room.remove(range(first, first + 3)).getMessages());
                shard.restart();
            }
            assertReads(
                    readable.stream()
                            .map(old -> old.body.getPayload().toStringUtf8())
                            .toList(),
                    last);
        }
        TestShard replica = new TestShard(new InMemoryShardStore(), shard.log);
        ApplyBatch all = replica.machine.begin();
        shard.log.forEach((index, entry) -> all.apply(index, 1, entry));
        all.finish();
        assertEquals(shard.machine.digest(), replica.machine.digest());
    }

    private void assertReads(List<String> expected, long last) {
        assertEquals(expected, room.texts());
        assertEquals(expected.size(), shard.machine.countReadable(ROOM, 1, last));
        assertEquals(
                expected.size(),
                shard.machine
                        .scanner()
                        .count(ChannelPattern.parseInNamespace(ROOM), ShardPosition.START, 10_000)
                        .messages());
        assertEquals(
                expected.subList(Math.max(0, expected.size() - 5), expected.size()),
                TestShard.texts(shard.machine.read(
                        ChannelQuery.forward(ROOM, last - 4, 100, 1 << 20).withWindow(5))));
    }

    private record Stored(int batch, long serial, long expires, MessageBody body) {}

    private static void trim(List<Stored> readable, long messages, long bytes) {
        while (true) {
            List<Stored> rest = readable.stream()
                    .filter(each -> each.batch > readable.get(0).batch)
                    .toList();
            long size = rest.stream()
                    .mapToLong(each -> each.body.getSerializedSize())
                    .sum();
            if ((messages == 0 || rest.size() < messages) && (bytes == 0 || size < bytes)) {
                return;
            }
            readable.retainAll(rest);
        }
    }

    private static MessageBody randomBody(Random random, long serial) {
        return MessageBody.newBuilder()
                .setPayload(ByteString.copyFromUtf8(serial + "x".repeat(random.nextInt(80))))
                .setKey(random.nextBoolean() ? "k" + random.nextInt(4) : "")
                .setTtlMs(random.nextInt(3) == 0 ? 20 * random.nextInt(4) : 0)
                .build();
    }

    private static void edit(TestShard shard, int times) {
        for (int i = 1; i <= times; i++) {
            shard.publish(bodies(keyed("cursor", "v" + i)));
        }
    }

    private static void limit(TestShard shard, long messages, long bytes) {
        shard.policy(policy -> policy.setRetention(policy.getRetention().toBuilder()
                .setMessagesPerChannel(messages)
                .setBytesPerChannel(bytes)));
    }

    /** Does what the leader's timer does, until nothing is due. */
    private static void cleanUp(TestShard shard) {
        ChannelBacklog backlog = new ChannelBacklog(shard.machine.housekeeping());
        for (int round = 0; round < 100; round++) {
            List<String> due = backlog.step(shard.machine.policy(), shard.now).trim();
            if (due.isEmpty()) {
                return;
            }
            shard.apply(ShardEntry.newBuilder()
                    .setCleanup(Cleanup.newBuilder().setBudget(50).addAllTrimChannels(due)));
        }
        throw new AssertionError("the cleanup does not end");
    }
}
