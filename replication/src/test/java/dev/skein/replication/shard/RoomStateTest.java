package dev.skein.replication.shard;

import static dev.skein.replication.shard.ChangingShard.change;
import static dev.skein.replication.shard.ChangingShard.folded;
import static dev.skein.replication.shard.ChangingShard.message;
import static dev.skein.replication.shard.ChangingShard.unread;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Table;
import java.io.IOException;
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
