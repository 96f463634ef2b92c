package dev.skein.server.messaging.summary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.client.v1.Summary;
import dev.skein.proto.client.v1.SummaryOptions;
import dev.skein.proto.node.v1.RemovalEffect;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import dev.skein.server.loopback.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SummariserTest {
    private static final long EPOCH = 7;

    private final ManualLoop loop = new ManualLoop();
    private final List<OptionalLong> reads = new ArrayList<>();
    private final Summariser summariser = new Summariser(loop, loop, this::read, this::deliver);
    private SummaryCursor ann;
    private long last = 1_000;
    private boolean replicaIsDown;
    private long deliveryMillis;

    @BeforeEach
    void start() {
        summariser.started(EPOCH, last);
        ann = viewer("ann");
    }

    @Test
    void aSummaryLeavesOutWhatARoomHidesFromAParticipant() {
        Summary.Builder whole = Summary.newBuilder();
        for (long serial : new long[] {4, 7}) {
            whole.addRoomEventsBuilder().setSerial(serial);
            whole.addOwnBuilder().setSerial(serial);
            whole.addTotalsBuilder().setSerial(serial);
            whole.addExpiriesBuilder().setSerial(serial);
            whole.addRemovedBuilder().setFirstSerial(serial - 1).setLastSerial(serial + 1);
        }
        SharedSummary shared = new SharedSummary(whole);
        Summary.Builder visible = whole.removeRoomEvents(0)
                .removeOwn(0)
                .removeTotals(0)
                .removeExpiries(0)
                .removeRemoved(0);
        visible.getRemovedBuilder(0).setFirstSerial(7);

        assertEquals(visible.build(), shared.from(7).summary());
        assertSame(shared, shared.from(3));
    }

    @Test
    void tenThousandReactionsInASecondMakeFiveSummariesAndFiveReads() {
        for (int user = 0; user < 10_000; user++) {
            react("u" + user, 1, "up");
            loop.advance(user % 10 == 9 ? 1 : 0);
        }

        assertEquals(5, takeAll(ann).size());
        assertEquals(5, reads.size());
    }

    @Test
    void summariesBecomeRarerWhenTheirDeliveryTakesLong() {
        deliveryMillis = 400;
        react("bob", 1, "a");
        loop.run();
        react("bob", 1, "b");

        loop.advance(Summariser.PAUSE_PER_DELIVERY * deliveryMillis - 1);
        assertEquals(1, reads.size());
        loop.advance(1);
        assertEquals(2, reads.size());
    }

    @Test
    void viewersWithoutOwnChangesShareOneObject() {
        SummaryCursor bob = viewer("bob");
        SummaryCursor cy = viewer("cy");
        react("ann", 1, "up");
        loop.run();

        assertSame(bob.take(EPOCH, last, Long.MAX_VALUE), cy.take(EPOCH, last, Long.MAX_VALUE));
        assertEquals(1, ann.take(EPOCH, last, Long.MAX_VALUE).summary().getOwnCount());
    }

    @Test
    void aSummaryWaitsForTheMessagesBeforeIt() {
        react("bob", 1, "up");
        loop.run();

        assertNull(ann.take(EPOCH, last - 1, Long.MAX_VALUE));
        assertEquals(1, takeAll(ann).size());
    }

    @Test
    void twoUsersWithManyReactionsDoNotDelayThoseOfOthers() {
        for (int target = 1; target <= 10 * ChangedTotals.TAKEN_MAX; target++) {
            react("eve", target, "spam");
            react("mal", target, "spam");
        }
        List.of("eve", "bob", "cy", "mal").forEach(user -> react(user, 999, "up"));
        loop.run();

        Summary first = takeAll(ann).get(0);
        assertEquals(2 * ChangedTotals.TAKEN_OF_USER_MAX + 1, first.getTotalsCount());
        assertEquals(999, first.getTotals(2 * ChangedTotals.TAKEN_OF_USER_MAX).getSerial());
        assertFalse(first.getOutdated());
    }

    @Test
    void aUserInALoopMakesOthersReadAgainOnlyRarely() {
        react("bob", 999, "up");
        for (int name = 0; name < 3 * ChangedTotals.WAITING_MAX + 100; name++) {
            react("eve", 1, "r" + name);
        }
        loop.run();
        Summary first = takeAll(ann).get(0);
        assertEquals(999, first.getTotals(1).getSerial());
        assertFalse(first.getOutdated());

        int outdated = 0;
        for (long millis = 0; millis < 2 * Summariser.FORGOTTEN_MILLIS; millis += 1_000) {
            loop.advance(1_000);
            outdated += (int) takeAll(ann).stream().filter(Summary::getOutdated).count();
        }

        assertEquals(1, outdated);
    }

    @Test
    void aBurstOfExpiringMessagesIsReportedAtOnceAndNeedsNoRead() {
        for (int i = 0; i < 1_000; i++) {
            TailMessage message = new TailMessage(++last, 0, false, ByteString.EMPTY, loop.wallMillis() + 700);
            summariser.appended(new TailBatch("chat:a", EPOCH, List.of(message)));
        }
        loop.run();

        Summary first = takeAll(ann).get(0);
        assertEquals(1_000, first.getExpiriesCount());
        assertEquals(700, first.getExpiries(999).getExpiresInMs());
        assertEquals(List.of(), reads);
    }

    @Test
    void aUserWithTooManyOwnChangesIsTheOnlyOneToReadAgain() {
        SummaryCursor bob = viewer("bob");
        for (int target = 1; target <= PendingChanges.OWN_MAX + 1; target++) {
            react("ann", target, "up");
        }
        loop.run();

        assertTrue(takeAll(ann).get(0).getOutdated());
        assertFalse(takeAll(bob).get(0).getOutdated());
    }

    @Test
    void aViewerWhoHasMissedASummaryGetsOneThatSaysSo() {
        for (int round = 0; round <= Summariser.ROUNDS_MAX; round++) {
            react("bob", 1, "r" + round);
            loop.advance(Summariser.INTERVAL_MILLIS);
        }

        List<Summary> summaries = takeAll(ann);
        assertEquals(1, summaries.size());
        assertTrue(summaries.get(0).getOutdated());
    }

    @Test
    void totalsThatCannotBeReadWaitAndRemovalsDoNot() {
        replicaIsDown = true;
        react("bob", 1, "up");
        summariser.removed(serial(2), RemovalEffect.REMOVAL_EFFECT_UNSPECIFIED);
        loop.advance(1_000);
        assertEquals(List.of(serial(2)), takeAll(ann).get(0).getRemovedList());

        replicaIsDown = false;
        loop.advance(Summariser.INTERVAL_MILLIS);

        assertEquals(1, takeAll(ann).get(0).getTotalsCount());
    }

    @Test
    void afterAnUndoneReactionOnlyAConfirmedReadWillDo() {
        summariser.removed(serial(2), RemovalEffect.REMOVAL_EFFECT_UNDOES_CHANGES);
        loop.advance(1_000);
        for (int i = 0; i < 2; i++) {
            react("bob", 1, "r" + i);
            loop.advance(1_000);
        }

        assertEquals(List.of(OptionalLong.empty(), OptionalLong.of(last)), reads);
    }

    @Test
    void anotherSourceOrEpochOutdatesEverybody() {
        summariser.started(EPOCH, last);
        loop.advance(1_000);
        assertTrue(takeAll(ann).get(0).getOutdated());

        summariser.started(EPOCH + 1, 3);
        loop.advance(1_000);

        assertNull(ann.take(EPOCH, last, Long.MAX_VALUE));
        assertTrue(ann.take(EPOCH + 1, 3, Long.MAX_VALUE).summary().getOutdated());
    }

    private CompletableFuture<?> deliver() {
        return CompletableFuture.runAsync(() -> loop.pause(deliveryMillis), loop::execute);
    }

    private SummaryCursor viewer(String user) {
        SummaryCursor cursor = new SummaryCursor(
                summariser, SummaryOptions.newBuilder().setUser(user).build(), null);
        assertTrue(cursor.take(EPOCH, last, Long.MAX_VALUE).summary().getOutdated());
        return cursor;
    }

    private List<Summary> takeAll(SummaryCursor cursor) {
        List<Summary> all = new ArrayList<>();
        for (SharedSummary next = cursor.take(EPOCH, last, Long.MAX_VALUE);
                next != null;
                next = cursor.take(EPOCH, last, Long.MAX_VALUE)) {
            all.add(next.summary());
        }
        return all;
    }

    private void react(String user, long target, String reaction) {
        Change.Builder change = Change.newBuilder()
                .setKind(ChangeKind.CHANGE_KIND_REACT)
                .setTarget(target)
                .setReaction(reaction);
        StoredMessage stored = StoredMessage.newBuilder()
                .setSerial(++last)
                .setBody(MessageBody.newBuilder().setUser(user).setChange(change))
                .build();
        summariser.appended(
                new TailBatch("chat:a", EPOCH, List.of(new TailMessage(last, 0, false, stored.toByteString()))));
    }

    private static HistoryGap serial(long serial) {
        return HistoryGap.newBuilder()
                .setFirstSerial(serial)
                .setLastSerial(serial)
                .build();
    }

    private CompletableFuture<FoldedHistoryResponse> read(List<Long> serials, OptionalLong includes) {
        if (replicaIsDown) {
            return CompletableFuture.failedFuture(new IllegalStateException("no replica"));
        }
        reads.add(includes);
        FoldedHistoryResponse.Builder page = FoldedHistoryResponse.newBuilder()
                .setPosition(Position.newBuilder().setEpoch(EPOCH).setSerial(last));
        serials.forEach(serial -> page.addMessagesBuilder().getMessageBuilder().setSerial(serial));
        return CompletableFuture.completedFuture(page.build());
    }
}
