package dev.skein.server.messaging.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.RemovalGrace;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import dev.skein.server.loopback.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TailRingTest {

    private final ManualLoop clock = new ManualLoop();
    private final RingBudget budget = new RingBudget(10_000);
    private final TailRing ring = new TailRing(4, 1_000, budget, clock);

    @Test
    void coversWhatCameAfterTheStart() {
        started(1, 10);
        append(1, 11, 12);
        assertEquals(TailRing.NOT_COVERED, ring.join(10, 0));
        assertEquals(List.of(11L, 12L), from(ring.join(11, 0)));
        assertEquals(List.of(12L), from(ring.join(12, 0)));
        assertEquals(List.of(), from(ring.join(13, 0)));
    }

    @Test
    void coversNothingBeforeTheStart() {
        assertEquals(TailRing.NOT_COVERED, ring.join(1, 0));
    }

    @Test
    void knowsWhereSomebodyGoesOnWhomItCovers() {
        assertNull(ring.after(position(7, 10)), "not started");
        started(7, 10);
        append(7, 11, 12);
        assertEquals(new StartPoint(7, 12, 12), ring.after(position(7, 11)));
        assertEquals(new StartPoint(7, 13, 12), ring.after(position(7, 12)));
        assertNull(ring.after(position(7, 9)), "before what it covers");
        assertNull(ring.after(position(7, 13)), "the ring may be behind");
        assertNull(ring.after(position(8, 11)), "another history");
    }

    private static Position position(long epoch, long serial) {
        return Position.newBuilder().setEpoch(epoch).setSerial(serial).build();
    }

    @Test
    void startsWithTheFirstBatchWhenThatComesEarlier() {
        append(1, 11, 12);
        started(1, 10);
        assertEquals(List.of(11L, 12L), from(ring.join(11, 0)));
    }

    @Test
    void losesTheOldestWhenFull() {
        started(1, 0);
        long first = ring.join(1, 0);
        append(1, 1, 2, 3, 4, 5, 6);
        assertTrue(ring.take(first, 10, 1_000).lost());
        assertEquals(TailRing.NOT_COVERED, ring.join(2, 0));
        assertEquals(List.of(3L, 4L, 5L, 6L), from(ring.join(3, 0)));
    }

    @Test
    void staysWithinItsBytes() {
        started(1, 0);
        ring.append(new TailBatch("c", 1, List.of(message(1, 600), message(2, 600))));
        assertEquals(TailRing.NOT_COVERED, ring.join(1, 0));
        assertEquals(600, budget.bytes());
    }

    @Test
    void keepsOnlyTheNewestWhenTheNodeIsOverItsBudget() {
        started(1, 0);
        append(1, 1, 2, 3);
        budget.add(12_000);
        append(1, 4);
        assertEquals(List.of(4L), from(ring.join(4, 0)));
        assertEquals(TailRing.NOT_COVERED, ring.join(3, 0));
        budget.add(12_000);
        append(1, 5);
        assertEquals(TailRing.NOT_COVERED, ring.join(5, 0), "not even that when it is far over");
        append(1, 6);
        assertNotEquals(TailRing.NOT_COVERED, ring.join(7, 0), "who has seen everything stays");
    }

    @Test
    void shrinksToItsShare() {
        started(1, 0);
        ring.append(new TailBatch("c", 1, List.of(message(1, 300), message(2, 300), message(3, 300))));
        ring.shrink(budget.share(3));
        assertEquals(900, budget.bytes(), "there is enough for all");
        budget.add(9_000);
        ring.shrink(budget.share(20));
        assertEquals(TailRing.NOT_COVERED, ring.join(2, 0));
        assertEquals(List.of(3L), from(ring.join(3, 0)));
    }

    @Test
    void givesAllMemoryBack() {
        started(1, 0);
        append(1, 1, 2, 3);
        ring.close();
        assertEquals(0, budget.bytes());
        append(1, 4);
        assertEquals(0, budget.bytes(), "also of what comes too late");
    }

    @Test
    void dropsWhatItHasAlready() {
        started(1, 0);
        append(1, 1, 2, 3);
        started(1, 1);
        append(1, 2, 3, 4);
        assertEquals(List.of(2L, 3L, 4L), from(ring.join(2, 0)));
    }

    @Test
    void onlyAHoleWithinOneSourceProvesThatSerialsWereUnused() {
        started(1, 2);
        append(1, 8);
        assertTrue(ring.wereUnused(3, 7));
        assertFalse(ring.wereUnused(2, 7));

        ring.interrupted();
        append(1, 12);
        started(1, 20);
        assertFalse(ring.wereUnused(9, 11));
        assertFalse(ring.wereUnused(13, 20));
    }

    @Test
    void aHoleEmptiesItAndReadersAtTheEndNotice() {
        started(1, 0);
        append(1, 1, 2);
        long end = ring.endSlot();
        started(1, 5);
        assertTrue(ring.take(end, 10, 1_000).lost());
        append(1, 6);
        assertEquals(TailRing.NOT_COVERED, ring.join(3, 0));
        assertEquals(List.of(6L), from(ring.join(6, 0)));
    }

    @Test
    void aHoleInABatchEmptiesIt() {
        started(1, 0);
        append(1, 1, 2, 7, 8);
        assertEquals(TailRing.NOT_COVERED, ring.join(3, 0));
        assertEquals(List.of(7L, 8L), from(ring.join(7, 0)));
    }

    @Test
    void aLaggingSourceKeepsOnlyWhatItWillReportDeletionsOf() {
        started(1, 0);
        append(1, 1, 2, 3);
        long end = ring.endSlot();
        started(1, 2);
        assertFalse(ring.take(end, 10, 1_000).lost());
        assertEquals(TailRing.NOT_COVERED, ring.join(2, 0));
        assertEquals(List.of(3L), from(ring.join(3, 0)));
    }

    @Test
    void aDeletionSendsReadersThatAreBehindItToTheStore() {
        started(1, 0);
        append(1, 1, 2, 3);
        long behind = ring.join(2, 0);
        long past = ring.join(3, 0);
        ring.removed(HistoryGap.newBuilder()
                .setFirstSerial(2)
                .setLastSerial(2)
                .setCause(GapCause.GAP_CAUSE_DELETED)
                .build());
        assertTrue(ring.take(behind, 10, 1_000).lost());
        assertEquals(List.of(3L), from(past));
    }

    @Test
    void keepsEphemeralMessagesInPlace() {
        started(1, 0);
        ring.append(new TailBatch("c", 1, List.of(message(1, 1), ephemeral(1), message(2, 1))));
        List<TailMessage> all = ring.take(ring.join(1, 0), 10, 1_000).messages();
        assertEquals(
                List.of(false, true, false),
                all.stream().map(TailMessage::ephemeral).toList());
    }

    @Test
    void hidesEphemeralMessagesFromBeforeTheReader() {
        started(1, 0);
        ring.append(new TailBatch("c", 1, List.of(message(1, 1), ephemeral(1))));
        long attach = ring.endSlot();
        ring.append(new TailBatch("c", 1, List.of(ephemeral(1))));
        assertEquals(1, ring.take(ring.join(2, attach), 10, 1_000).messages().size());
    }

    @Test
    void aSourceThatIsBehindRepeatsNoEphemeralMessage() {
        started(1, 0);
        TailMessage early = ephemeral(1, 100, "early");
        TailMessage late = ephemeral(1, 200, "late");
        ring.append(new TailBatch("c", 1, List.of(message(1, 1), early, late)));
        started(1, 1);
        TailMessage sameTime = ephemeral(1, 200, "same time");
        TailMessage next = ephemeral(1, 300, "next");
        ring.append(new TailBatch("c", 1, List.of(early, late, sameTime)));
        ring.append(new TailBatch("c", 1, List.of(next)));
        assertEquals(
                List.of(early, late, sameTime, next),
                ring.take(ring.join(2, 0), 10, 1_000).messages().stream()
                        .filter(TailMessage::ephemeral)
                        .toList());
    }

    /** A new source may deliver before it is known where it starts. */
    @Test
    void whatIsOlderIsRepeatedEvenBeforeTheNextSourceHasStarted() {
        started(1, 0);
        TailMessage early = ephemeral(1, 100, "early");
        ring.append(new TailBatch("c", 1, List.of(message(1, 1), early, ephemeral(1, 200, "late"))));
        ring.append(new TailBatch("c", 1, List.of(early)));
        assertEquals(3, ring.take(ring.join(1, 0), 10, 1_000).messages().size());
    }

    @Test
    void whatOneSourceSaysTwiceIsSaidTwice() {
        started(1, 0);
        TailMessage typing = ephemeral(1, 100, "typing");
        ring.append(new TailBatch("c", 1, List.of(message(1, 1), typing, typing)));
        assertEquals(3, ring.take(ring.join(1, 0), 10, 1_000).messages().size());
    }

    @Test
    void aNewEpochStartsOver() {
        started(1, 0);
        append(1, 1, 2);
        append(2, 1);
        assertEquals(2, ring.epoch());
        assertEquals(List.of(1L), from(ring.join(1, 0)));
    }

    @Test
    void takesWithinCountAndBytes() {
        started(1, 0);
        append(1, 1, 2, 3);
        assertEquals(2, ring.take(ring.join(1, 0), 2, 1_000).messages().size());
        assertEquals(1, ring.take(ring.join(1, 0), 10, 1).messages().size());
    }

    @Test
    void handsOutNothingThatHasExpired() {
        started(1, 0);
        append(1, 1);
        long slot = ring.join(2, 0);
        ring.append(new TailBatch("c", 1, List.of(expiring(2, 100), message(3, 10))));
        assertEquals(List.of(2L, 3L), from(slot));
        clock.advance(100);
        assertTrue(ring.take(slot, 10, 1_000).lost());
        assertEquals(TailRing.NOT_COVERED, ring.join(1, 0));
        assertEquals(TailRing.NOT_COVERED, ring.join(2, 0));
        assertEquals(List.of(3L), from(ring.join(3, 0)));
        assertEquals(List.of(3L), from(slot + 1));
    }

    @Test
    void hasNoneThatExpiresLaterWhenAllHaveGone() {
        started(1, 0);
        ring.append(new TailBatch("c", 1, List.of(expiring(1, 50), expiring(2, 100))));
        clock.advance(50);
        assertEquals(List.of(2L), from(ring.join(2, 0)));
        clock.advance(50);
        assertEquals(TailRing.NOT_COVERED, ring.join(2, 0));
        assertEquals(0, budget.bytes());
    }

    @ParameterizedTest
    @EnumSource(names = {"GAP_CAUSE_RETENTION", "GAP_CAUSE_SUPERSEDED"})
    void onlyAReaderThatKeepsUpGetsAnOutdatedMessage(GapCause cause) {
        started(1, 0);
        long slot = ring.join(1, 0);
        append(1, 1, 2);
        ring.removed(HistoryGap.newBuilder()
                .setFirstSerial(1)
                .setLastSerial(1)
                .setCause(cause)
                .build());
        assertEquals(1, ring.outdatedThrough());
        assertEquals(List.of(1L, 2L), from(slot));

        clock.advance(RemovalGrace.NANOS / 1_000_000 + 1);
        assertTrue(ring.take(slot, 10, 1_000).lost());
        assertEquals(List.of(2L), from(ring.join(2, 0)));
    }

    @Test
    void withoutASourceEveryMessageMayBeOutdated() {
        started(1, 0);
        append(1, 1, 2);
        ring.interrupted();
        assertEquals(2, ring.outdatedThrough());
    }

    private TailMessage expiring(long serial, long afterMillis) {
        long expires = clock.wallMillis() + afterMillis;
        return new TailMessage(serial, 0, false, ByteString.copyFrom(new byte[10]), expires);
    }

    private void started(long epoch, long last) {
        ring.started(new ChannelExtent(epoch, 1, last));
    }

    private void append(long epoch, long... serials) {
        List<TailMessage> messages = new ArrayList<>();
        LongStream.of(serials).forEach(serial -> messages.add(message(serial, 10)));
        ring.append(new TailBatch("c", epoch, messages));
    }

    private List<Long> from(long slot) {
        return ring.take(slot, 100, 10_000).messages().stream()
                .map(TailMessage::serial)
                .toList();
    }

    private static TailMessage message(long serial, int bytes) {
        return new TailMessage(serial, 0, false, ByteString.copyFrom(new byte[bytes]));
    }

    private static TailMessage ephemeral(long after, long timeMillis, String text) {
        return new TailMessage(
                after,
                timeMillis,
                true,
                StoredMessage.newBuilder()
                        .setBody(MessageBody.newBuilder().setPayload(ByteString.copyFromUtf8(text)))
                        .build()
                        .toByteString());
    }

    private static TailMessage ephemeral(long after) {
        return ephemeral(after, 0, "");
    }
}
