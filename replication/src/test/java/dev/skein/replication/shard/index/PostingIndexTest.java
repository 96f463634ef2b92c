package dev.skein.replication.shard.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.wire.ChannelKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Busy and quiet channels through seals, merges, retention and restarts, with the indexer's steps at random times. */
class PostingIndexTest {

    private final TestShard shard = new TestShard(new InMemoryShardStore());
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private final Map<String, List<String>> published = new TreeMap<>();

    @ParameterizedTest
    @CsvSource({"1, 2, 64", "2, 5, 256", "3, 50, 128", "4, 200, 4096"})
    void everyPageIsRightWhateverTheIndexerHasDone(long seed, int sealEntries, int blockBytes) {
        Random random = new Random(seed);
        IndexLimits limits = new IndexLimits(sealEntries, 4 * sealEntries, blockBytes, 4 << 10);
        start(limits);
        shard.policy(policy(FeatureLevel.CONSUMER_GROUPS, 0));
        for (int entry = 0; entry < 900; entry++) {
            if (entry == 100) {
                shard.policy(policy(FeatureLevel.SUPPORTED, 0));
            }
            publish(random);
            if (random.nextInt(6) == 0 && !steps.isEmpty()) {
                steps.remove().run();
            }
            if (random.nextInt(100) == 0) {
                start(limits);
            }
            checkPages(channel(random), random);
        }
        assertTrue(segments().segments.size() > 1);
        published.forEach((channel, texts) -> assertEquals(
                texts, TestShard.texts(shard.machine.read(ChannelQuery.forward(channel, 1, 10_000, 1 << 20)))));
    }

    @Test
    void aPageMayNeedSeveralWalksThroughUnsealedEntries() {
        start(IndexLimits.DEFAULT);
        shard.policy(policy(FeatureLevel.SUPPORTED, 0));
        List<String> texts =
                IntStream.range(0, 1_200).mapToObj(Integer::toString).toList();
        texts.forEach(text -> shard.publish(TestShard.to(TestShard.ROOM, text)));
        assertEquals(List.of(), segments().segments);
        assertEquals(
                texts, TestShard.texts(shard.machine.read(ChannelQuery.forward(TestShard.ROOM, 1, 10_000, 1 << 20))));
    }

    @Test
    void applyIndexesByItselfWhenTheExecutorIsStuck() {
        start(TestShard.SMALL_INDEX);
        publishMany(0, 500);
        assertTrue(shard.machine.appliedIndex() - segments().sealedIndex <= 12);
        assertTrue(segments().segments.size() < 24, segments().segments::toString);
    }

    @Test
    void expiryLeavesNoBlock() {
        publishMany(0, 300);
        assertTrue(blocks() > 100);
        long index = shard.machine.appliedIndex() + 1;
        shard.log.put(
                index,
                ShardEntry.newBuilder()
                        .setTimeMs(shard.now + 1)
                        .setTrimBeforeMs(shard.now + 1)
                        .build()
                        .toByteString());
        shard.applyLogged(index);
        assertEquals(0, blocks());
    }

    @Test
    void aLimitBoundsTheSegmentsBehindAMessageThatStays() {
        publishMany(2, 2_000);
        assertTrue(segments().postings() < 400, () -> "postings: " + segments().postings());
        assertEquals(List.of("stays"), shard.texts(TestShard.ROOM));
    }

    @Test
    void namesWithTheSameChecksumStayApart() {
        Map<Integer, String> names = new HashMap<>();
        Random random = new Random(1);
        String one = "";
        String other = null;
        while (other == null) {
            one = "default:" + random.nextLong();
            other = names.put(ChannelKey.of(one).checksum(), one);
        }
        shard.policy(policy(FeatureLevel.SUPPORTED, 0));
        for (int i = 0; i < 60; i++) {
            shard.publish(TestShard.to(one, "one").addChannels(TestShard.part(other, "other")));
        }
        assertEquals(Collections.nCopies(60, "one"), shard.texts(one));
        assertEquals(Collections.nCopies(60, "other"), shard.texts(other));
    }

    private void start(IndexLimits limits) {
        steps.clear();
        shard.restart();
        shard.machine.indexer().configure(steps::add, limits);
    }

    private void publishMany(int messagesPerChannel, int entries) {
        shard.policy(policy(FeatureLevel.SUPPORTED, messagesPerChannel));
        shard.publish(TestShard.to(TestShard.ROOM, "stays"));
        Random random = new Random(1);
        for (int i = 0; i < entries; i++) {
            publish(random);
        }
    }

    private void publish(Random random) {
        PublishSection.Builder section = PublishSection.newBuilder();
        for (int i = 0; i < 3; i++) {
            String channel = channel(random);
            String text = Integer.toString(random.nextInt());
            published.computeIfAbsent(channel, _ -> new ArrayList<>()).add(text);
            section.addChannels(TestShard.part(channel, text));
        }
        shard.publish(section);
    }

    private void checkPages(String channel, Random random) {
        List<String> texts = published.getOrDefault(channel, List.of());
        if (!texts.isEmpty()) {
            int serial = 1 + random.nextInt(texts.size());
            assertEquals(
                    texts.subList(serial - 1, Math.min(texts.size(), serial + 9)),
                    TestShard.texts(shard.machine.read(ChannelQuery.forward(channel, serial, 10, 1 << 20))));
            assertEquals(
                    Lists.reverse(texts.subList(Math.max(0, serial - 10), serial)),
                    TestShard.texts(shard.backward(channel, serial, 10)));
        }
    }

    private static String channel(Random random) {
        return "default:c" + (int) Math.pow(60, random.nextDouble());
    }

    private static ShardPolicy policy(int level, int messagesPerChannel) {
        ShardPolicy.Builder policy = TestShard.POLICY.toBuilder().setFeatureLevel(level);
        policy.getRetentionBuilder().setMessagesPerChannel(messagesPerChannel);
        return policy.build();
    }

    private SegmentList segments() {
        return SegmentList.of(shard.store);
    }

    private int blocks() {
        int count = 0;
        try (Cursor rows = shard.store.ascending(PostingSegment.start(0), Keys.end(Keys.SEGMENTS))) {
            while (rows.next()) {
                count++;
            }
        }
        return count;
    }
}
