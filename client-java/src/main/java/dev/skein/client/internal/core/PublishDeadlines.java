package dev.skein.client.internal.core;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.proto.error.v1.Error;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Ends what has waited too long. One timer serves all publishes; it is moved only for one that ends before all that came earlier. */
final class PublishDeadlines {

    /** A look at everything costs something, so brief timeouts may be noticed this much late. */
    private static final Duration SWEEP_MIN = Duration.ofMillis(10);

    /** Why there is no session while no attempt to open one has failed yet. */
    static final String CONNECTING = "no node has responded yet; check the endpoints and the network";

    private final Timers timers;
    private final LaneTable table;
    private final PublishOutcomes outcomes;
    private Timers.@Nullable Timer sweep;
    private String unsentBecause = CONNECTING;

    PublishDeadlines(Timers timers, LaneTable table, PublishOutcomes outcomes) {
        this.timers = timers;
        this.table = table;
        this.outcomes = outcomes;
    }

    void watch(PendingPublish publish) {
        sweepBy(publish.deadlineNanos);
    }

    /** What keeps publishes from being sent; empty: nothing does. */
    void unsentBecause(String why) {
        unsentBecause = why;
    }

    private void sweepBy(long deadlineNanos) {
        if (sweep != null && deadlineNanos >= sweep.dueNanos()) {
            return;
        }
        long due = Math.max(timers.nanoTime() + SWEEP_MIN.toNanos(), deadlineNanos);
        if (sweep == null || due < sweep.dueNanos()) {
            if (sweep != null) {
                sweep.cancel();
            }
            sweep = timers.at(due, this::sweep);
        }
    }

    private void sweep() {
        sweep = null;
        long now = timers.nanoTime();
        table.removeHomelessIf(publish -> expireUnsent(publish, Optional.empty(), now));
        for (PublishLane lane : table.lanes()) {
            lane.removeWaitingIf(publish -> expireUnsent(publish, lane.refusalBefore(publish), now));
            lane.numbered().forEach(publish -> expireSent(publish, lane.refusalBefore(publish), now));
        }
    }

    private boolean expireUnsent(PendingPublish publish, Optional<Error> refusal, long now) {
        if (publish.deadlineNanos > now) {
            sweepBy(publish.deadlineNanos);
            return false;
        }
        outcomes.end(publish, neverSent(refusal));
        return true;
    }

    /** It stays in its lane: those behind it can be taken only after it. */
    private void expireSent(PendingPublish publish, Optional<Error> refusal, long now) {
        if (publish.settled || publish.failed) {
            return;
        }
        if (publish.deadlineNanos > now) {
            sweepBy(publish.deadlineNanos);
        } else {
            outcomes.fail(publish, noAnswer(refusal));
        }
    }

    private SkeinException neverSent(Optional<Error> refusal) {
        String why = cause(refusal).orElse("the node is overloaded, or " + Failures.QUORUM_HINT);
        return new SkeinException(
                Reason.DEADLINE,
                "the timeout passed before the publish could be sent; " + why,
                RetryAdvice.SAFE,
                Map.of());
    }

    private SkeinException noAnswer(Optional<Error> refusal) {
        return PublishDesk.uncertain(
                Reason.OUTCOME_UNKNOWN,
                "the publish was not acknowledged within its timeout and may still be stored; "
                        + cause(refusal).orElse(Failures.QUORUM_HINT));
    }

    private Optional<String> cause(Optional<Error> refusal) {
        return unsentBecause.isEmpty()
                ? refusal.map(error -> "last response: "
                        + Failures.afterTimeout(Failures.of(error)).getMessage())
                : Optional.of("no session: " + unsentBecause);
    }
}
