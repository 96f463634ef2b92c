package dev.skein.client.internal.core;

import static dev.skein.proto.error.v1.Reason.REASON_SEQUENCE_REUSED;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.proto.client.v1.Receipts;
import dev.skein.proto.client.v1.SessionLimits;
import dev.skein.proto.error.v1.Error;
import dev.skein.wire.Errors;
import dev.skein.wire.ReceiptRuns;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * All publishes of a client: puts each into its lane, sends what the session's limits allow, and sorts the answers. A publish is refused before it comes here when too many wait already, so nothing here grows without limit.
 *
 * <p>Sending is left to the end of the loop's turn, so that publishes that came in one turn go together. Small ones of all
 * lanes also wait for each other behind what is under way ({@link Gathering}); a lane that has {@value WaitingLine#GATHERED_BYTES} bytes waits for nobody.
 */
final class PublishDesk {

    /** How long a node may deny a namespace that another one has described. */
    private static final Duration LATE_NODE_MAX = Duration.ofSeconds(5);

    private final Timers timers;
    private final Consumer<String> describeNamespace;
    private final PublishOutcomes outcomes;
    private final Counters counters;
    private final LaneTable table;
    private final PublishDeadlines deadlines;
    private final Map<Long, Attempt> attempts = new HashMap<>();

    /** Namespaces whose description is being asked for, however many publishes come and go meanwhile. */
    private final Set<String> describing = new HashSet<>();

    /** Lanes that may have something to send; served in turns, one attempt each. */
    private final ArrayDeque<PublishLane> ready = new ArrayDeque<>();

    private @Nullable Consumer<SectionFrame> session;
    private @Nullable Hedge hedge;
    private Function<String, @Nullable Consumer<SectionFrame>> leaderSessions = leader -> null;
    private SessionLimits limits = SessionLimits.getDefaultInstance();
    private SectionSize sectionSize = SectionSize.within(limits);
    private long bytesUnderWay;
    private long lastRequestId;
    private long detachedNanos;
    private boolean pumpPlanned;

    private final Gathering gathering = new Gathering();
    private boolean gatheringEndPlanned;

    PublishDesk(
            Timers timers,
            RandomGenerator random,
            Executor callbacks,
            Counters counters,
            Consumer<String> describeNamespace) {
        this.timers = timers;
        this.describeNamespace = describeNamespace;
        this.outcomes = new PublishOutcomes(callbacks, counters);
        this.counters = counters;
        this.detachedNanos = timers.nanoTime();
        this.table = new LaneTable(random);
        this.deadlines = new PublishDeadlines(timers, table, outcomes);
    }

    /**
     * Whether a publish only joins others that gather already, and so needn't be brought here before the loop's next turn, which comes in a moment. Any
     * thread.
     */
    boolean mayWait(PendingPublish publish) {
        return !publish.alone && gathering.hasRoom(publish.bytes());
    }

    void publish(PendingPublish publish) {
        deadlines.watch(publish);
        publish.lastRequestBefore = lastRequestId;
        PublishLane lane = table.laneOf(publish.channel);
        if (lane != null) {
            lane.add(publish);
            lookAt(lane);
            return;
        }
        table.await(publish);
        if (describing.add(publish.channel.namespace())) {
            describeNamespace.accept(publish.channel.namespace());
        }
    }

    /** The answer to {@code describeNamespace}. */
    void namespaceDescribed(String namespace, int shards) {
        describing.remove(namespace);
        table.described(namespace, shards);
        table.release(namespace).forEach(this::publish);
    }

    /** The namespace can't be described: everything that waits for it fails. */
    void namespaceRefused(String namespace, SkeinException cause) {
        describing.remove(namespace);
        table.release(namespace).forEach(publish -> outcomes.end(publish, cause));
    }

    /** Whether somebody still waits for this namespace's description; if not, the next publish asks for it anew. */
    boolean awaits(String namespace) {
        boolean awaited = table.awaits(namespace);
        if (!awaited) {
            describing.remove(namespace);
        }
        return awaited;
    }

    /** Why there is no session, for those whose time runs out meanwhile. */
    void notAttached(String why) {
        deadlines.unsentBecause(why);
    }

    void attached(Consumer<SectionFrame> session, SessionLimits limits) {
        this.session = session;
        deadlines.unsentBecause("");
        this.limits = limits;
        this.sectionSize = SectionSize.within(limits);
        for (PublishLane lane : table.lanes()) {
            // After an outage, all clients bring their backlogs at once to nodes that may have just started.
            lane.delayed(timers.nanoTime() - detachedNanos);
            lookAt(lane);
        }
    }

    /** Sets where a leader's own session is looked up. It returns null where the attached session is to be used. */
    void useLeaderSessions(Function<String, @Nullable Consumer<SectionFrame>> sessions) {
        leaderSessions = sessions;
    }

    /** A leader's session has ended. What was under way in it may have been taken, and is sent again. */
    void lost(Consumer<SectionFrame> leaderSession) {
        Error unknown = Errors.of(
                dev.skein.proto.error.v1.Reason.REASON_OUTCOME_UNKNOWN, "the session to the shard's leader ended");
        attempts.values().stream()
                .filter(attempt -> attempt.lane.session == leaderSession)
                .map(attempt -> attempt.requestId)
                .sorted()
                .toList()
                .forEach(id -> answered(
                        Receipts.newBuilder().setRequestId(id).setError(unknown).build()));
    }

    /** Whether publishes are unanswered, and few enough for a {@link Hedge}. */
    boolean mayHedge() {
        return !attempts.isEmpty() && bytesUnderWay <= Hedge.UNANSWERED_BYTES_MAX;
    }

    void hedge(Consumer<SectionFrame> standby) {
        if (bytesUnderWay <= Hedge.UNANSWERED_BYTES_MAX) {
            Hedge begun = new Hedge(standby);
            hedge = begun;
            new TreeMap<>(attempts).values().forEach(attempt -> begun.copy(attempt, timers.nanoTime()));
        }
    }

    void endHedge() {
        hedge = null;
    }

    void detached() {
        detachedNanos = timers.nanoTime();
        gathering.holds(false);
        deadlines.unsentBecause(PublishDeadlines.CONNECTING);
        session = null;
        attempts.values().forEach(this::cutOff);
        attempts.clear();
        bytesUnderWay = 0;
        table.lanes().forEach(PublishLane::sessionLost);
    }

    /** A new producer's resend wouldn't find what a former one may have had taken. */
    private void cutOff(Attempt attempt) {
        if (!attempt.isPresent()) {
            endAll(attempt, uncertain(Reason.OUTCOME_UNKNOWN, "the session ended; the publish may have taken effect"));
            attempt.lane.settleUnnumbered(attempt);
        }
    }

    void answered(Receipts answer) {
        Attempt attempt = attempts.remove(answer.getRequestId());
        if (attempt == null) {
            return;
        }
        bytesUnderWay -= attempt.bytes();
        attempt.lane.answered(attempt);
        attempt.lane.leader = answer.getLeader();
        if (attempt.isOpen()) {
            sort(attempt, answer);
        }
        if (attempt.lane.outdated != null) {
            replaceLanes(attempt.namespace(), attempt.lane.outdated);
        }
        lookAt(attempt.lane);
    }

    private void sort(Attempt attempt, Receipts answer) {
        if (answer.hasError()) {
            refused(attempt, answer.getError());
            return;
        }
        int receipts = ReceiptRuns.count(answer.getRunsList());
        if (receipts != attempt.messages()) {
            refused(attempt, wrongCount(attempt, receipts));
        } else {
            long queuedNanos = attempt.lane.answeredAfter(attempt, timers.nanoTime());
            gathering.answered(queuedNanos);
            attempt.lane.delayed(queuedNanos);
            outcomes.taken(attempt, answer.getRunsList());
            attempt.lane.settleTaken(attempt);
        }
    }

    /** Fails everything. */
    void close(SkeinException cause) {
        detached();
        ready.clear();
        for (PendingPublish publish : table.removeAll()) {
            if (!publish.settled) {
                outcomes.end(
                        publish,
                        publish.attempts > 0
                                ? uncertain(
                                        cause.reason(),
                                        Failures.text(cause)
                                                + " before the publish was acknowledged; it may still be stored")
                                : cause);
            }
        }
    }

    // ------------------------------------------------------------------ sending

    private void lookAt(PublishLane lane) {
        if (!lane.queued) {
            lane.queued = true;
            ready.add(lane);
        }
        planPump();
    }

    private void planPump() {
        if (!pumpPlanned) {
            pumpPlanned = true;
            timers.at(timers.nanoTime(), this::pump);
        }
    }

    private void pump() {
        pumpPlanned = false;
        long now = timers.nanoTime();
        long lastBefore = lastRequestId;
        boolean gathers = !attempts.isEmpty() && now < gathering.untilNanos();
        List<PublishLane> held = new ArrayList<>();
        Consumer<SectionFrame> to = session;
        while (to != null && !ready.isEmpty() && !full()) {
            PublishLane lane = ready.remove();
            if (gathers && lane.mayGather(sectionSize)) {
                held.add(lane);
            } else if (sendFrom(lane, now, to)) {
                ready.add(lane);
            }
        }
        ready.addAll(held);
        if (!gathers && lastRequestId > lastBefore) {
            gathering.sent(now);
        }
        gathering.holds(!held.isEmpty());
        if (!held.isEmpty()) {
            planGatheringsEnd();
        }
    }

    /** Sends a lane's next attempt; false when it has none now, and is out of the queue. */
    private boolean sendFrom(PublishLane lane, long now, Consumer<SectionFrame> attached) {
        Consumer<SectionFrame> direct = lane.leader.isEmpty() ? null : leaderSessions.apply(lane.leader);
        Consumer<SectionFrame> to = direct == null ? attached : direct;
        if (to != lane.session && lane.hasAttemptsUnderWay()) {
            // It would overtake what is under way in the other session. The last response brings the lane back.
            lane.queued = false;
            return false;
        }
        lane.session = to;
        Optional<Attempt> next = lane.next(now, sectionSize);
        if (next.isPresent()) {
            send(next.get(), to);
        } else {
            lane.queued = false;
            wakeLater(lane);
        }
        return next.isPresent();
    }

    private void planGatheringsEnd() {
        if (!gatheringEndPlanned) {
            gatheringEndPlanned = true;
            timers.at(gathering.untilNanos(), () -> {
                gatheringEndPlanned = false;
                planPump();
            });
        }
    }

    private void wakeLater(PublishLane lane) {
        if (lane.dueNanos() != Long.MAX_VALUE && !lane.wakePlanned) {
            lane.wakePlanned = true;
            timers.at(lane.dueNanos(), () -> {
                lane.wakePlanned = false;
                lookAt(lane);
            });
        }
    }

    private void send(Attempt attempt, Consumer<SectionFrame> to) {
        attempt.requestId = ++lastRequestId;
        attempt.sentNanos = timers.nanoTime();
        countResent(attempt);
        attempts.put(attempt.requestId, attempt);
        bytesUnderWay += attempt.bytes();
        to.accept(SectionFrame.of(attempt, attempt.serverTryMillis(timers.nanoTime())));
        if (hedge != null) {
            hedge.copy(attempt, attempt.sentNanos);
        }
    }

    private void countResent(Attempt attempt) {
        for (int i = 0; i < attempt.publishes.size(); i++) {
            if (attempt.publishes.get(i).attempts > 1) {
                counters.publishesResent.increment();
            }
        }
    }

    /** A session takes at least one section, whatever its limits say. */
    private boolean full() {
        boolean many = limits.getPublishesInFlight() > 0 && attempts.size() >= limits.getPublishesInFlight();
        boolean much = limits.getPublishBytesInFlight() > 0
                && bytesUnderWay >= limits.getPublishBytesInFlight() - limits.getPublishBytes();
        return !attempts.isEmpty() && (many || much);
    }

    // ------------------------------------------------------------------ answers

    private void refused(Attempt attempt, Error error) {
        switch (error.getReason()) {
            case REASON_SEQUENCE_GAP -> outOfOrder(attempt, error, expected(error));
            case REASON_UNKNOWN_PRODUCER -> outOfOrder(attempt, error, 1);
            case REASON_UNKNOWN_NAMESPACE -> unknownNamespace(attempt, error);
            case REASON_WRONG_EPOCH -> outdate(attempt.namespace(), error);
            default -> refusedByClass(attempt, error);
        }
    }

    /**
     * The namespace was deleted, or created again with another shard count. Once all that was sent is answered, its lanes are replaced:
     * a publish that may have been taken fails, and the others wait for the new description.
     */
    private void replaceLanes(String namespace, Error error) {
        if (attempts.values().stream().anyMatch(open -> open.namespace().equals(namespace))) {
            return;
        }
        for (PublishLane lane : table.forget(namespace)) {
            for (PendingPublish publish : lane.drain()) {
                if (publish.maybeTaken || publish.failed) {
                    outcomes.end(publish, Failures.afterUnknownAttempt(error));
                } else {
                    publish(publish);
                }
            }
        }
    }

    /** The namespace was described once, so the node may only be late. If the refusals last, it was deleted. */
    private void unknownNamespace(Attempt attempt, Error error) {
        if (attempt.lane.namespaceUnknownFor(timers.nanoTime()).compareTo(LATE_NODE_MAX) < 0) {
            retry(attempt, error);
        } else {
            outdate(attempt.namespace(), error);
        }
    }

    private void outdate(String namespace, Error error) {
        table.lanesOf(namespace).forEach(lane -> lane.outdated = error);
    }

    private void refusedByClass(Attempt attempt, Error error) {
        switch (Failures.retryClass(error)) {
            case RETRY_CLASS_SAME_TARGET, RETRY_CLASS_OTHER_TARGET, RETRY_CLASS_AFTER_RESUME -> retry(attempt, error);
            case RETRY_CLASS_UNKNOWN_OUTCOME -> unknownOutcome(attempt, error);
            default -> refusedForGood(attempt, error);
        }
    }

    /** One publish is at fault; which one, shows when each is sent by itself. */
    private void refusedForGood(Attempt attempt, Error error) {
        if (attempt.isOfOnePublish()) {
            end(attempt, error);
        } else {
            attempt.lane.retryOneByOne(attempt, timers.nanoTime());
        }
    }

    private void end(Attempt attempt, Error error) {
        PublishLane lane = attempt.lane;
        switch (error.getReason()) {
            case REASON_CONDITION_FAILED,
                    REASON_MESSAGE_ID_CONFLICT,
                    REASON_TARGET_NOT_FOUND,
                    REASON_NOT_AUTHOR,
                    REASON_VERSION_CONFLICT,
                    REASON_TOO_MANY_CHANGES -> {
                endAll(attempt, Failures.of(error));
                lane.settleTaken(attempt);
            }
            case REASON_SEQUENCE_TOO_OLD -> {
                endAll(attempt, Failures.afterUnknownAttempt(error));
                lane.settleTaken(attempt);
            }
            default -> {
                boolean uncertain = attempt.publishes.get(0).maybeTaken;
                endAll(attempt, uncertain ? Failures.afterUnknownAttempt(error) : Failures.of(error));
                lane.settleRefused(attempt, timers.nanoTime());
                // What was taken after all has used up its number, and the next publish would be taken for it.
                boolean numberUsed = uncertain || error.getReason() == REASON_SEQUENCE_REUSED;
                if (numberUsed && attempt.isPresent()) {
                    changeProducer(lane, error);
                } else if (attempt.isPresent() && concernsWriter(error)) {
                    lane.settleFollowers(attempt).forEach(publish -> outcomes.end(publish, Failures.of(error)));
                }
            }
        }
    }

    /** Whether every other message to the channel would have been refused too. */
    private static boolean concernsWriter(Error error) {
        return error.getReason() == dev.skein.proto.error.v1.Reason.REASON_NOT_PARTICIPANT
                || error.getReason() == dev.skein.proto.error.v1.Reason.REASON_MUTED;
    }

    /** Only the producer that sent it can find out by a resend. */
    private void unknownOutcome(Attempt attempt, Error error) {
        attempt.publishes.forEach(publish -> publish.maybeTaken = true);
        if (attempt.isPresent()) {
            retry(attempt, error);
        } else {
            endAll(attempt, Failures.afterUnknownAttempt(error));
            attempt.lane.settleUnnumbered(attempt);
        }
    }

    /**
     * Normal behind a publish that has to be resent. But a server that expects a sequence it had already taken when this attempt was sent has
     * lost what it knew of us. (A producer it doesn't know is one of which it expects 1.)
     */
    private void outOfOrder(Attempt attempt, Error error, long expected) {
        boolean forgotten = attempt.isPresent() && expected <= attempt.takenBefore;
        if (!attempt.lane.closesHole()) {
            retry(attempt, error);
        }
        if (forgotten) {
            changeProducer(attempt.lane, error);
        }
    }

    private void changeProducer(PublishLane lane, Error error) {
        for (PendingPublish publish : lane.changeProducer(timers.nanoTime())) {
            outcomes.end(publish, Failures.afterUnknownAttempt(error));
        }
    }

    private void retry(Attempt attempt, Error error) {
        switch (error.getReason()) {
            // These only follow from the refusal of an earlier attempt.
            case REASON_SEQUENCE_GAP, REASON_UNKNOWN_PRODUCER -> {}
            default -> attempt.lane.refused(error, lastRequestId);
        }
        attempt.lane.retry(timers.nanoTime(), Duration.ofMillis(error.getRetryAfterMs()));
    }

    /** Ends what the attempt's answer is still a word on. The lane must settle it next. */
    private void endAll(Attempt attempt, SkeinException cause) {
        for (PendingPublish publish : attempt.publishes) {
            if (!publish.settled) {
                outcomes.end(publish, cause);
            }
        }
    }

    private static long expected(Error error) {
        try {
            return Long.parseLong(error.getMetadataOrDefault("expected", Long.toString(Long.MAX_VALUE)));
        } catch (NumberFormatException notANumber) {
            return Long.MAX_VALUE;
        }
    }

    private static Error wrongCount(Attempt attempt, int receipts) {
        return Error.newBuilder()
                .setReason(dev.skein.proto.error.v1.Reason.REASON_INTERNAL)
                .setText("receipts: " + receipts + " (expected: " + attempt.messages() + ")")
                .build();
    }

    static SkeinException uncertain(Reason reason, String text) {
        return new SkeinException(reason, text, RetryAdvice.WITH_MESSAGE_ID, Map.of());
    }
}
