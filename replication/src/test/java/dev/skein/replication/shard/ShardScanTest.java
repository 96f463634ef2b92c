package dev.skein.replication.shard;

import static dev.skein.replication.shard.TestShard.to;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelPattern;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ScanEvent;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.TailMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reading a shard in log order by pattern. */
class ShardScanTest {

    private static final ChannelPattern ALL = ChannelPattern.parse("default:*");
    private static final ChannelPattern ROOMS = ChannelPattern.parse("default:room*");
    private static final ChannelPattern ONE = ChannelPattern.parse("default:room1");

    private final DeletingShard commands = new DeletingShard(7);
    private final TestShard shard = commands.shard;

    /** The channel of every message that was ever stored, by shard serial from 1. */
    private final List<String> published = new ArrayList<>();

    static IntStream seeds() {
        return IntStream.range(0, 24);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void agreesWithTheChannelsAndReportsEveryMissingMessage(int seed) {
        Random random = new Random(seed);
        shard.policy(policy -> policy.setRetention(policy.getRetention().toBuilder()
                .setMessagesPerChannel(seed % 3 == 0 ? 4 : 0)
                .setLatestPerKey(seed % 2 == 0)));
        List<ShardPosition> starts = new ArrayList<>(List.of(ShardPosition.START));
        for (int step = 0; step < 50; step++) {
            change(random, seed % 4 != 1);
            starts.add(scanner().end());
        }
        shard.wallMillis = shard.now;
        if (seed % 6 == 3) {
            shard.policy(policy -> policy.clearRetention());
        }
        if (seed % 5 == 0 || seed % 8 == 1) {
            commands.erase(shard.now);
        }
        for (ChannelPattern pattern : List.of(ALL, ROOMS, ONE)) {
            List<ScanEvent> all = check(pattern, ShardPosition.START, 1_000);
            check(pattern, starts.get(random.nextInt(starts.size())), 1 + random.nextInt(9));
            for (int i = 0; i < 5 && !all.isEmpty(); i++) {
                check(pattern, all.get(random.nextInt(all.size())).after(), 1 + random.nextInt(40));
            }
        }
    }

    @Test
    void recentEntriesGiveTheSamePagesAsTheStore() {
        Random random = new Random(1);
        shard.policy(policy -> policy.clearRetention());
        scanner().watch(ROOMS, new Recorder());
        for (int step = 0; step < 20; step++) {
            publishRandomly(random);
        }
        for (ShardPosition from = ShardPosition.START; from.shardSerial() < published.size(); ) {
            ScanPage recent = scanner().scanRecent(ROOMS, from, 7, 1 << 20).orElseThrow();
            assertEquals(scanner().scan(ROOMS, from, 7, 1 << 20).events(), recent.events());
            from = recent.next();
        }
    }

    @Test
    void keepsNoRecentEntriesUnwatchedOrForLongOrAfterADeletion() {
        // With retention by key, the deleted run would leave the index.
        shard.policy(ShardPolicy.Builder::clearRetention);
        commands.publish("unwatched");
        assertFalse(isRecent(ShardPosition.START));
        scanner().watch(ALL, new Recorder());
        ShardPosition from = scanner().end();
        commands.publish("old");
        assertTrue(isRecent(from));
        shard.wallMillis += 60_000;
        assertFalse(isRecent(from));

        from = scanner().end();
        commands.publish("deleted", "kept").remove(DeletingShard.range(3, 3));
        assertFalse(isRecent(from));
        List<ScanEvent> events = scanAll(ALL, from, 10);
        assertEquals(
                new ScanEvent.Hidden(
                        TestShard.ROOM,
                        3,
                        3,
                        GapCause.GAP_CAUSE_DELETED,
                        events.get(0).after()),
                events.get(0));
    }

    @Test
    void wakesAWatchOnlyForStoredMessagesThatMatch() {
        Recorder recorder = new Recorder();
        scanner().watch(ROOMS, recorder);
        shard.publish(to("default:other", "x"));
        shard.publish(to(TestShard.ROOM, "x").setEphemeral(true));
        commands.publish("a").remove(DeletingShard.range(1, 1));
        shard.machine.loseFollowers();
        commands.publish("b");
        assertEquals(List.of("appended", "removed default:room 1-1", "lost"), recorder.calls);
    }

    @Test
    void retentionOfOtherChannelsIsNoGap() {
        shard.policy(
                policy -> policy.setRetention(policy.getRetention().toBuilder().setMessagesPerChannel(1)));
        commands.publish("kept");
        IntStream.range(0, 5).forEach(i -> shard.publish(to("default:busy", "x")));
        assertEquals(List.of("kept"), describe(scanAll(ROOMS, ShardPosition.START, 10)));
        assertEquals(List.of("kept", "4 trimmed", "x"), describe(scanAll(ALL, ShardPosition.START, 10)));
    }

    @Test
    void retentionOfMessagesThatWereSeenIsNoGap() {
        commands.publish("seen");
        shard.now += 1_000;
        shard.publish(to("default:busy", "x"));
        ShardPosition seen = scanner().end();
        shard.publish(to("default:busy", "y"));
        shard.now += 1_000;
        shard.apply(TestShard.expiry(shard.machine, shard.now));
        assertEquals(List.of(), describe(scanAll(ROOMS, seen, 10)));
        assertEquals(List.of("3 trimmed"), describe(scanAll(ROOMS, ShardPosition.START, 10)));
    }

    @Test
    void passesManyOtherMessagesInBoundedPagesWithoutTheLog() {
        for (int entry = 0; entry < 40; entry++) {
            PublishSection.Builder section = PublishSection.newBuilder();
            IntStream.range(0, 500).forEach(i -> section.addChannels(TestShard.part("default:other" + i, "x")));
            shard.publish(section);
        }
        shard.log.clear();
        commands.publish("needle");
        ScanPage first = scanner().scan(ROOMS, ShardPosition.START, 10, 1 << 20);
        assertFalse(first.isAtEnd());
        assertEquals(16_500, first.next().shardSerial());
        assertEquals(List.of("needle"), describe(scanAll(ROOMS, first.next(), 10)));

        ChannelPattern others = ChannelPattern.parse("default:other*");
        ShardScanner.Count some = scanner().count(others, ShardPosition.START, 600);
        ShardScanner.Count rest = scanner().count(others, some.next(), Integer.MAX_VALUE);
        assertEquals(List.of(1_000L, 19_000L), List.of(some.messages(), rest.messages()));
        assertEquals(20_001, scanner().count(ALL, ShardPosition.START, 600).messages(), "a namespace in one step");
        assertEquals(Reason.REASON_NO_REPLICA, refusal(ShardPosition.START));
    }

    @Test
    void seeksByTime() {
        commands.publish("a", "b");
        long second = shard.now;
        commands.publish("c");
        assertEquals(List.of("a", "b", "c"), describe(scanAll(ALL, scanner().seek(0), 10)));
        assertEquals(List.of("b", "c"), describe(scanAll(ALL, scanner().seek(second), 10)));
        assertEquals(List.of("c"), describe(scanAll(ALL, scanner().seek(second + 1), 10)));
        assertEquals(scanner().end(), scanner().seek(Long.MAX_VALUE));
        shard.apply(TestShard.expiry(shard.machine, second));
        assertEquals(List.of("b", "c"), describe(scanAll(ALL, scanner().seek(0), 10)));
    }

    @Test
    void resumesWithinWhatAForcedRecoveryKept() {
        commands.publish("kept");
        ShardPosition end = scanner().end();
        shard.apply(ShardEntry.newBuilder().setNewEpoch(8));
        commands.publish("new");
        ShardPosition pastLostEntries = new ShardPosition(7, end.index() + 50, 1, end.timeMillis());
        List<ScanEvent> events = scanAll(ALL, pastLostEntries, 10);
        assertEquals(List.of("new"), describe(events));
        assertEquals(8, events.get(0).after().epoch());
        assertEquals(Reason.REASON_POSITION_LOST, refusal(new ShardPosition(7, end.index(), 2, 0)));
        assertEquals(Reason.REASON_WRONG_EPOCH, refusal(new ShardPosition(9, 0, 0, 0)));
    }

    @Test
    void readsRestoredMessagesButNotFromPositionsOfTheSource() {
        DeletingShard source = new DeletingShard(5).publish("a", "b", "c", "d");
        source.remove(DeletingShard.range(2, 2));
        shard.now = source.shard.now;
        commands.restore(source.export(0)).publish("e");
        assertEquals(List.of("a", "c", "d", "e"), describe(scanAll(ROOMS, ShardPosition.START, 1)));
        assertEquals(List.of("d", "e"), describe(scanAll(ROOMS, scanner().seek(source.shard.now), 10)));
        assertEquals(
                Reason.REASON_POSITION_LOST,
                refusal(source.shard.machine.scanner().end()));
    }

    /** Compares a scan with what the channels' own reads return, and with all that was ever published. */
    private List<ScanEvent> check(ChannelPattern pattern, ShardPosition from, int pageSize) {
        Map<Long, TailMessage> readable = new HashMap<>();
        for (String channel : shard.machine.channels("", "", 100).keySet()) {
            shard.machine
                    .read(ChannelQuery.forward(channel, 1, 1_000, 1 << 20))
                    .messages()
                    .forEach(message -> readable.put(message.stored().getShardSerial(), message));
        }
        List<ScanEvent> events = scanAll(pattern, from, pageSize);
        long passed = from.shardSerial();
        for (ScanEvent event : events) {
            long last = event.after().shardSerial();
            assertTrue(last > passed, "in order");
            long missing = event instanceof ScanEvent.Hidden hidden
                    ? hidden.lastSerial() - hidden.firstSerial() + 1
                    : event instanceof ScanEvent.Trimmed trimmed ? trimmed.messages() : 1;
            List<Long> matching = matching(pattern, passed, last);
            if (event instanceof ScanEvent.Message message) {
                assertEquals(List.of(last), matching, "nothing is skipped silently");
                assertEquals(readable.get(last), message.message());
                assertEquals(published.get((int) last - 1), message.channel());
            } else {
                assertTrue(matching.stream().noneMatch(readable::containsKey), "a gap hides no readable message");
                assertTrue(pattern.equals(ALL) ? matching.size() == missing : matching.size() <= missing);
            }
            passed = last;
        }
        assertEquals(List.of(), matching(pattern, passed, published.size()));
        long messages =
                events.stream().filter(ScanEvent.Message.class::isInstance).count();
        long counted = scanner().count(pattern, from, Integer.MAX_VALUE).messages();
        assertTrue(counted >= messages);
        ShardScanner.Count step = scanner().count(pattern, from, 1);
        if (step.atEnd()) {
            assertEquals(counted, step.messages(), "counted by subtraction");
        }
        return events;
    }

    private List<Long> matching(ChannelPattern pattern, long after, long through) {
        return IntStream.range((int) after, (int) through)
                .filter(i -> pattern.covers(published.get(i)))
                .mapToObj(i -> i + 1L)
                .toList();
    }

    private void change(Random random, boolean removes) {
        shard.now += random.nextInt(3);
        int kind = removes ? random.nextInt(12) : 2;
        String channel = channel(random);
        long last = commands.extent(channel).lastSerial();
        if (kind == 0 && last > 0) {
            long first = 1 + random.nextLong(last);
            commands.remove(
                    DeletingShard.range(first, Math.min(last, first + 2)).setChannel(channel));
        } else if (kind == 1) {
            shard.apply(TestShard.expiry(shard.machine, shard.now - 30));
        } else {
            publishRandomly(random);
        }
        shard.machine.housekeeping().tidy();
    }

    /** An entry of few or many channels, sometimes with duplicates and ephemeral messages. */
    private void publishRandomly(Random random) {
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        boolean withIds = random.nextInt(3) == 0;
        for (int sections = 1 + random.nextInt(3); sections > 0; sections--) {
            PublishSection.Builder section = entry.addSectionsBuilder().setEphemeral(random.nextInt(12) == 0);
            for (int parts = section.getEphemeral() ? 1 : 1 + random.nextInt(14); parts > 0; parts--) {
                SectionChannel.Builder part = section.addChannelsBuilder().setChannel(channel(random));
                random.ints(1 + random.nextInt(3)).forEach(text -> part.addMessages(body(random, text, withIds)));
            }
        }
        List<PublishOutcome> outcomes = shard.apply(entry);
        for (int i = 0; i < outcomes.size(); i++) {
            Iterator<Receipt> receipts = TestShard.receipts(outcomes.get(i)).iterator();
            for (SectionChannel part : entry.getSections(i).getChannelsList()) {
                for (int m = 0; m < part.getMessagesCount(); m++) {
                    if (receipts.next().getShardSerial() > published.size()) {
                        published.add(part.getChannel());
                    }
                }
            }
        }
    }

    private static String channel(Random random) {
        return (random.nextInt(4) == 0 ? "default:other" : "default:room") + random.nextInt(14);
    }

    private static ByteString body(Random random, int text, boolean withId) {
        return MessageBody.newBuilder()
                .setPayload(ByteString.copyFromUtf8(("t" + text).repeat(10)))
                .setMessageId(withId ? "id" + random.nextInt(8) : "")
                .setKey(random.nextInt(10) == 0 ? "key" : "")
                .setTtlMs(random.nextInt(10) == 0 ? 20 : 0)
                .build()
                .toByteString();
    }

    private List<ScanEvent> scanAll(ChannelPattern pattern, ShardPosition from, int pageSize) {
        List<ScanEvent> events = new ArrayList<>();
        for (ShardPosition next = from; ; ) {
            ScanPage page = scanner().scan(pattern, next, pageSize, 1 << 20);
            events.addAll(page.events());
            if (page.isAtEnd()) {
                return events;
            }
            assertFalse(page.next().equals(next), "a scan makes progress");
            next = page.next();
        }
    }

    private static List<String> describe(List<ScanEvent> events) {
        return events.stream()
                .map(event -> event instanceof ScanEvent.Message message
                        ? TestShard.text(message.message())
                        : event instanceof ScanEvent.Trimmed trimmed
                                ? trimmed.messages() + " trimmed"
                                : event.toString())
                .toList();
    }

    private boolean isRecent(ShardPosition from) {
        return scanner().scanRecent(ALL, from, 10, 1 << 20).isPresent();
    }

    private Reason refusal(ShardPosition from) {
        return assertThrows(ReplicationException.class, () -> scanAll(ALL, from, 10))
                .error()
                .getReason();
    }

    private ShardScanner scanner() {
        return shard.machine.scanner();
    }

    private static final class Recorder implements ShardScanner.Listener {

        final List<String> calls = new ArrayList<>();

        @Override
        public void appended() {
            calls.add("appended");
        }

        @Override
        public void removed(String channel, long firstSerial, long lastSerial) {
            calls.add("removed " + channel + " " + firstSerial + "-" + lastSerial);
        }

        @Override
        public void lost() {
            calls.add("lost");
        }
    }
}
