package dev.skein.local.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.local.check.ParticipationHolds.Effect;
import dev.skein.local.check.ParticipationHolds.FaultWindow;
import dev.skein.local.check.ParticipationHolds.LogEntry;
import dev.skein.local.check.ParticipationHolds.Observation;
import dev.skein.local.check.ParticipationHolds.Origin;
import dev.skein.local.check.ParticipationHolds.Refusal;
import dev.skein.local.check.ParticipationHolds.RoomLog;
import dev.skein.local.check.ParticipationHolds.Way;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Bob is added at serial 1, removed at 3, and added again at 6. That request is sent at the time 100. */
class ParticipationHoldsTest {

    private static final Origin BOB = new Origin("bob", "gRPC");
    private static final Origin FEED = new Origin("bob", "/poll", Set.of(Way.SUBSCRIPTION));

    private final List<LogEntry> log = new ArrayList<>(List.of(
            new LogEntry(1, "", "", Effect.ADMITS, "bob", 0),
            message(2, "bob"),
            new LogEntry(3, "", "", Effect.EXPELS, "bob", 0),
            message(4, ""),
            message(5, ""),
            new LogEntry(6, "", "", Effect.ADMITS, "bob", 100),
            message(7, "bob")));
    private final List<Observation> seen = Stream.of(Way.values())
            .map(way -> new Observation(BOB, way, "room", 7, "bob", 200))
            .collect(Collectors.toCollection(ArrayList::new));
    private final List<Refusal> refusals = Stream.of(Way.values())
            .map(way -> new Refusal(BOB, way, "refused"))
            .collect(Collectors.toCollection(ArrayList::new));
    private final List<Origin> origins = new ArrayList<>(List.of(BOB));
    private FaultWindow fault = new FaultWindow("cut", 1, 150);
    private boolean hidesHistory;

    @Test
    void aUserGetsTheirRemovalAndAfterAReturnWhatTheyMissed() {
        saw(Way.SUBSCRIPTION, 3, 50);
        saw(Way.LOCAL_HISTORY, 4, 101);
        assertBroken();
    }

    @Test
    void aMessageBeforeTheReturnIsALeak() {
        saw(Way.SUBSCRIPTION, 4, 99);
        assertBroken(Promise.REMOVED_GETS_NOTHING);
    }

    @Test
    void aRoomThatHidesItsHistoryNeverShowsTheAbsence() {
        hidesHistory = true;
        saw(Way.CONFIRMED_HISTORY, 5, 101);
        assertBroken(Promise.REMOVED_GETS_NOTHING);
    }

    @Test
    void aListNeverShowsARoomDuringTheAbsence() {
        saw(Way.LIST, 4, 101);
        assertBroken(Promise.REMOVED_GETS_NOTHING);
    }

    @Test
    void typingAfterTheRemovalIsNeitherSentNorReceived() {
        saw(Way.TYPING, 3, 50);
        assertBroken(Promise.REMOVED_WRITES_NOTHING, Promise.REMOVED_GETS_NOTHING);
    }

    @Test
    void theLogShowsAWriteDuringTheAbsence() {
        log.set(3, message(4, "bob"));
        assertBroken(Promise.REMOVED_WRITES_NOTHING);
    }

    @Test
    void aRefusedWriteMustNotBeStored() {
        refusals.add(new Refusal(BOB, Way.WRITE, "text 2"));
        assertBroken(Promise.FAILED_NEVER_APPEARS);
    }

    @Test
    void aFaultWithoutARemovalProvesNothing() {
        fault = new FaultWindow("cut", 0, 150);
        assertBroken(Promise.REMOVALS_EXERCISED);
    }

    @Test
    void aRunWithoutARefusedSubscriptionProvesNothing() {
        refusals.removeIf(refusal -> refusal.way() == Way.SUBSCRIPTION);
        assertBroken(Promise.REMOVALS_EXERCISED);
    }

    @Test
    void participantsMustBeServedAfterTheLastFault() {
        fault = new FaultWindow("cut", 1, 250);
        assertBroken(Promise.REMOVALS_EXERCISED);
    }

    @Test
    void aFeedMustBeServedAndRefusedOnlyAsASubscription() {
        origins.add(FEED);
        seen.add(new Observation(FEED, Way.SUBSCRIPTION, "room", 7, "", 200));
        assertBroken(Promise.REMOVALS_EXERCISED);

        refusals.add(new Refusal(FEED, Way.SUBSCRIPTION, ""));
        assertBroken();

        seen.removeIf(each -> each.origin().equals(FEED));
        assertBroken(Promise.REMOVALS_EXERCISED);
    }

    @Test
    void typingAtAFeedAfterTheRemovalIsALeak() {
        seen.add(new Observation(FEED, Way.TYPING, "room", 4, "bob", 50));
        assertBroken(Promise.REMOVED_WRITES_NOTHING, Promise.REMOVED_GETS_NOTHING);
    }

    private static LogEntry message(long serial, String author) {
        return new LogEntry(serial, author, "text " + serial, Effect.NONE, "", 0);
    }

    private void saw(Way way, long serial, long nanos) {
        seen.add(new Observation(BOB, way, "room", serial, "bob", nanos));
    }

    private void assertBroken(Promise... expected) {
        var evidence = new ParticipationHolds.Evidence(
                Map.of("room", new RoomLog(hidesHistory, log)), origins, seen, refusals, List.of(fault));
        assertEquals(
                List.of(expected),
                ParticipationHolds.check(evidence).stream()
                        .filter(verdict -> !verdict.isKept())
                        .map(Verdict::promise)
                        .toList());
    }
}
