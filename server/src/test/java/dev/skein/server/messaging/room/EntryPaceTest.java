package dev.skein.server.messaging.room;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.server.loopback.ManualLoop;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntryPaceTest {
    private static final long EVE = 1;
    private static final long ANN = 3;

    private final ManualLoop loop = new ManualLoop();
    private final Set<String> changed = new LinkedHashSet<>();
    private final EntryPace pace = new EntryPace(loop, changed::add);
    private final Multiset<String> sent = HashMultiset.create();

    @ParameterizedTest
    @ValueSource(ints = {100, 6_000})
    void aStrangersRoomsKeepTheRateAndAllArriveWhileAFriendsNeverWait(int bytes) {
        IntStream.range(0, 40).forEach(i -> changed.add("c:eve" + i));
        for (int millis = 0; sent.size() < 40 && millis < 300_000; millis += 500) {
            long allowed = EntryPace.BURST_BYTES + (long) millis * EntryPace.BYTES_PER_SECOND / 1_000;
            assertTrue(pace.admits(entry("c:friend", ANN, 700).build()));

            update(channel -> pace.admits(entry(channel, EVE, bytes).build()));

            assertTrue((sent.size() - 1L) * bytes < allowed, sent::toString);
        }
        assertEquals(40, sent.elementSet().size());
    }

    @Test
    void busyRoomsOfOneSourceTakeTurnsWithAQuietOne() {
        List<String> busy = List.of("c:0", "c:1", "c:2", "c:3");
        for (int round = 0; round < 200; round++) {
            changed.addAll(busy);
            if (round == 100) {
                changed.add("c:quiet");
            }
            update(channel -> pace.admits(entry(channel, ANN, 3_700).build()));
            assertTrue(round < 125 || sent.contains("c:quiet"));
        }

        List<Integer> turns = busy.stream().map(sent::count).toList();
        assertTrue(Collections.max(turns) - Collections.min(turns) <= 1, turns::toString);
    }

    @Test
    void directConversationsAndRoomsThatTheUserHasReadDoNotShareTheirInvitersRate() {
        for (int i = 0; i < 40; i++) {
            ListedRoom.Builder room = entry("c:team" + i, ANN, 2_000);
            room.getRoomBuilder().setDirect(i == 39).getOwnBuilder().setRead(i % 2 == 0 ? 1 : 0);

            assertEquals(i % 2 == 0 || i < 4 || i == 39, pace.admits(room.build()), "room " + i);
        }
    }

    @Test
    void removalsOfUnsentRoomsKeepTheRateAndDelayNoOtherRemoval() {
        pace.reset(List.of(entry("c:listed", ANN, 0).build()));
        IntStream.range(0, 100).forEach(i -> changed.add("c:" + "\"".repeat(230) + i));

        update(pace::admitsRemoval);

        assertEquals(9, sent.size());
        assertFalse(pace.admitsRemoval("c:unsent"));
        assertTrue(pace.admitsRemoval("c:listed"));
        IntStream.range(0, 50).forEach(round -> update(pace::admitsRemoval));
        assertEquals(101, sent.size());
        assertEquals(0, pace.waitingRemovals());
    }

    @Test
    void pagesKeepTheRateAndLeaveWaitingRoomsTheirTurns() {
        List<ListedRoom> page = IntStream.range(0, 40)
                .mapToObj(i -> entry("c:eve" + i, EVE, 2_000).build())
                .toList();
        page.forEach(pace::admits);
        pace.reset(page);
        assertTrue(pace.isWaiting("c:eve39"));

        int pages = 1;
        for (int seconds = 0; seconds < 100; seconds++) {
            if (pace.admitsPage()) {
                pace.reset(page);
                pages++;
            }
            loop.advance(1_000);
        }

        assertEquals(4, pages);
        assertTrue(changed.contains("c:eve39"));
    }

    private void update(Predicate<String> admits) {
        changed.stream().filter(admits).forEach(sent::add);
        changed.clear();
        loop.advance(500);
    }

    private static ListedRoom.Builder entry(String channel, long invitation, int bytes) {
        ListedRoom.Builder room = ListedRoom.newBuilder().setInvitation(invitation);
        room.getRoomBuilder().setChannel(channel).setDescription("x".repeat(bytes));
        return room;
    }
}
