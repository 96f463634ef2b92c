package dev.skein.replication.shard;

import static dev.skein.replication.shard.ChangingShard.change;
import static dev.skein.replication.shard.ChangingShard.folded;
import static dev.skein.replication.shard.ChangingShard.message;
import static dev.skein.replication.shard.ChangingShard.unread;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.shard.change.SurplusChanges;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Table;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A room's rows follow what is visible now, and not what has happened. */
final class RoomStateTest {

    private static final long COMPACT_AFTER_MILLIS = 60_000;

    private final ChangingShard room = new ChangingShard(1);
    private final TestShard shard = room.shard;

    @Test
    void aMarkerReplacesTheUsersEarlierOnesAlsoFromBeforeCompaction() throws IOException {
        room.sendAll(List.of(message("ann", "a"), message("ann", "b"), message("ann", "c"), message("ann", "d")));
        room.sendAll(List.of(change("bob", "read", 1, ""), change("bob", "read", 2, ""), change("cy", "read", 1, "")));
        compact();

        room.sendAll(List.of(change("bob", "read", 3, ""), change("bob", "read", 4, "")));

        assertEquals(4 + 2, room.commands.texts().size());
        for (TestShard replica : List.of(shard, shard.copy())) {
            assertEquals(4, unread(replica, "bob", 10).getRead());
            assertEquals(1, unread(replica, "cy", 10).getRead());
        }
    }

    @Test
    void withdrawnReactionsAndDeletionsStayUntilReadersHaveHadTimeToSeeThem() {
        compact();
        room.sendAll(List.of(message("ann", "kept"), message("ann", "gone"), change("ann", "delete", 2, "")));
        room.sendAll(List.of(change("bob", "react", 1, "withdrawn"), change("bob", "unreact", 1, "withdrawn")));
        room.sendAll(
                List.of(change("cy", "react", 1, "+"), change("cy", "unreact", 1, "+"), change("cy", "react", 1, "+")));

        shard.now += COMPACT_AFTER_MILLIS - 1_000;
        room.cleanUp();
        assertEquals(7, room.commands.texts().size());

        shard.now += 2_000;
        room.cleanUp();
        room.commands.erase(shard.now);
        assertEquals(2, room.commands.texts().size());
        assertEquals(List.of("1@1 kept +=1*"), folded(shard, "cy"));
        assertFalse(room.commands.logHolds("withdrawn"));
    }

    @Test
    void tenTimesTheMarkersAndTogglesLeaveTheSameRows() {
        long few = rowsAfter(5);
        long many = new RoomStateTest().rowsAfter(50);

        assertTrue(many <= 1.2 * few, many + " rows, and " + few + " after a tenth");
    }

    @Test
    void aModeratorRemovesAReactionForAllUsers() throws IOException {
        room.sendAll(List.of(message("ann", "a"), change("bob", "react", 1, "rude"), change("cy", "react", 1, "rude")));
        room.send(change("cy", "react", 1, "+"));
        MessageBody.Builder clear = change("mod", "unreact", 1, "rude");
        clear.getChangeBuilder().setModerator(true);

        assertEquals(List.of("5", "TARGET_NOT_FOUND"), room.sendAll(List.of(clear, clear)));

        assertEquals(List.of("1@1 a +=1*"), folded(shard, "cy"));
        assertEquals(List.of("1@1 a +=1*"), folded(shard.copy(), "cy"));
    }

    @Test
    void anUnreadCountNeedsNoRowOfASingleMessage() {
        room.sendAll(IntStream.range(0, 1_000)
                .mapToObj(i -> message(i % 10 == 0 ? "bob" : "ann", "m"))
                .toList());
        room.send(change("bob", "read", 100, ""));
        byte[] head = Keys.head(TestShard.ROOM);
        shard.store.write(change -> IntStream.rangeClosed(1, 1_000)
                .forEach(serial -> change.accept(Keys.ofChannel(Keys.ORIGINALS, head, serial), new byte[] {-1})));

        assertEquals(810, unread(shard, "bob", 1_000).getUnread());
        assertTrue(room.rows(Keys.MESSAGE_LISTS) <= 25);
    }

    @Test
    void unreadCountsStayExactAcrossAnUpgradeDeletionsAndTrims() {
        ChangingShard old = new ChangingShard(1, true, FeatureLevel.COMBINED);
        TreeMap<Long, String> authors = new TreeMap<>();
        Random random = new Random(1);
        for (int step = 0; step < 600; step++) {
            if (step == 80) {
                old.shard.policy(policy -> policy.setFeatureLevel(FeatureLevel.SUPPORTED)
                        .setRetention(Retention.newBuilder().setMessagesPerChannel(200)));
            }
            String author = random.nextBoolean() ? "ann" : "bob";
            long serial = Long.parseLong(old.send(message(author, "m")));
            authors.put(serial, author);
            if (random.nextInt(12) == 0) {
                long first = 1 + random.nextLong(serial);
                long last = first + random.nextInt(random.nextInt(8) == 0 ? 60 : 2);
                old.commands.remove(DeletingShard.range(first, last));
                authors.subMap(first, last + 1).clear();
            }

            authors.headMap(old.shard.machine.extent(TestShard.ROOM).firstSerial())
                    .clear();
            assertEquals(
                    authors.values().stream().filter("ann"::equals).count(),
                    unread(old.shard, "bob", 1_000).getUnread(),
                    "step " + step);
        }
        assertTrue(old.rows(Keys.MESSAGE_LISTS) <= 8);
    }

    @Test
    void aLimitByCountKeepsOnlyTheNewestWithdrawalsAndDeletions() throws IOException {
        compact();
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setMessagesPerChannel(300)));
        room.send(message("ann", "kept"));
        for (int i = 0; i < 700; i++) {
            room.sendAll(List.of(change("eve", "react", 1, "r" + i), change("eve", "unreact", 1, "r" + i)));
        }
        for (int i = 0; i < 100; i++) {
            room.send(change("eve", "delete", Long.parseLong(room.send(message("eve", "gone"))), ""));
        }
        TestShard copy = shard.copy();

        SurplusChanges surplus = new SurplusChanges();
        shard.apply(ShardEntry.newBuilder()
                .setCleanup(Cleanup.newBuilder()
                        .setBudget(4_096)
                        .addAllObsolete(shard.machine.housekeeping().surplus(surplus))));

        assertEquals(1 + 2 * 200 + 100, room.commands.texts().size());
        assertEquals(List.of(), shard.machine.housekeeping().surplus(surplus));
        assertEquals(List.of("1@1 kept"), folded(shard, "eve"));
        room.assertFollowedBy(copy);
        assertEquals(List.of(), copy.machine.housekeeping().surplus(new SurplusChanges()));
    }

    @Test
    void aLimitByBytesCountsTheTextOfAppendsAndKeepsTheNewestMessage() {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setBytesPerChannel(1_000)));
        room.send(message("ann", "question"));
        room.send(message("bot", ""));

        for (int i = 0; i < 100; i++) {
            room.send(change("bot", "append", 2, "word ").setMessageId("the part with the number " + i));
        }
        room.cleanUp();
        assertEquals(2, folded(shard, "ann").size());

        room.send(change("bot", "append", 2, "x".repeat(5_000)));
        room.cleanUp();
        assertEquals(List.of("2@103 " + "word ".repeat(100) + "x".repeat(5_000)), folded(shard, "ann"));
    }

    @Test
    void editsOfTheNewestMessageDoNotEscapeALimitByBytes() throws IOException {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setBytesPerChannel(1_000)));
        room.send(message("eve", "first"));
        TestShard copy = shard.copy();
        String text = "x".repeat(20_000);
        for (int i = 0; i < 100; i++) {
            room.send(change("eve", "edit", 1, text));
            room.cleanUp();
        }

        int kept = room.commands.texts().size();
        assertTrue(kept <= 16, kept + " messages");
        assertEquals(List.of("1@101 " + text), folded(shard, "eve"));
        room.assertFollowedBy(copy);
    }

    @Test
    void editsInTheNewestBatchDoNotEscapeALimitByBytes() throws IOException {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setBytesPerChannel(1_000)));
        room.sendAll(List.of(message("eve", "first"), message("eve", "second")));
        for (int i = 0; i < 100; i++) {
            room.send(change("eve", "edit", 2, "x".repeat(20_000)));
            room.cleanUp();
        }

        int kept = room.commands.texts().size();
        assertTrue(kept <= 17, kept + " messages");
    }

    @Test
    void theHeadersOfAppendsCountTowardsALimitByBytes() throws IOException {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setBytesPerChannel(10_000)));
        room.send(message("eve", "first"));
        room.send(message("eve", "second"));
        Header.Builder header = Header.newBuilder().setKey("x").setValue(ByteString.copyFrom(new byte[900]));
        for (int i = 0; i < 20; i++) {
            room.send(change("eve", "append", 2, "!").addHeaders(header));
            room.cleanUp();
        }

        assertEquals(List.of("2@22 second" + "!".repeat(20)), folded(shard, "eve"));
    }

    @Test
    void expiredMessagesFromBelowLevelSevenAreNotUnread() {
        ChangingShard old = new ChangingShard(1, false, FeatureLevel.CONSUMER_GROUPS);
        old.sendAll(List.of(message("ann", "kept"), message("bob", "own")));
        for (int i = 0; i < 3; i++) {
            old.sendAll(Collections.nCopies(500, message("ann", "brief").setTtlMs(1_000)));
        }
        old.shard.policy(
                policy -> policy.setFeatureLevel(FeatureLevel.SUPPORTED).setChanges(true));
        old.shard.now += 2_000;
        old.send(message("ann", "new"));

        assertEquals(2, unread(old.shard, "bob", 1_000).getUnread());
    }

    @Test
    void aDeletionWithTheIdOfAnotherIsRefused() {
        room.sendAll(List.of(message("ann", "a"), message("ann", "b")));
        MessageBody.Builder first = change("ann", "delete", 1, "").setMessageId("report");

        assertEquals("3", room.send(first));
        assertEquals("=3", room.send(first));
        assertEquals(
                "INVALID_ARGUMENT", room.send(change("ann", "delete", 2, "").setMessageId("report")));
    }

    private void compact() {
        shard.policy(policy -> policy.setCompactAfterMs(COMPACT_AFTER_MILLIS));
    }

    /** Of all tables that a snapshot holds or a replica derives, after 20 users have each acted in every round. */
    private long rowsAfter(int rounds) {
        compact();
        room.sendAll(IntStream.range(0, 50).mapToObj(i -> message("host", "m")).toList());
        for (int round = 1; round <= rounds; round++) {
            for (int user = 0; user < 20; user++) {
                room.send(change("u" + user, "read", round, ""));
                room.send(change("u" + user, "react", 1, "+"));
                room.send(change("u" + user, "unreact", 1, "+"));
            }
        }
        shard.now += 2 * COMPACT_AFTER_MILLIS;
        room.cleanUp();
        shard.apply(ShardEntry.newBuilder());
        while (shard.machine.housekeeping().isUntidy()) {
            shard.machine.housekeeping().tidy();
        }
        return Stream.of(Table.values())
                .filter(table -> table.kind() != Table.Kind.LOCAL)
                .mapToLong(table -> room.rows(table.key()))
                .sum();
    }
}
