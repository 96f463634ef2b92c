package dev.skein.server.messaging.publish;

import dev.skein.core.NodeId;
import dev.skein.replication.PublishOutcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A publish in a lane, from acceptance to its answer. Owned by the lane's loop. */
final class PendingPublish {

    final CheckedPublish publish;
    final long acceptedNanos;
    final long deadlineNanos;
    final PublishTrace trace;
    private final Consumer<PublishOutcome> reply;

    /** Grows with each send and each recall; an answer to an older attempt is told by it. */
    private int attempt;

    /** Where the present attempt went; null while waiting to be sent. */
    private @Nullable NodeId sentTo;

    private long sentNanos;

    /** Some attempt ended, or was given up, without word that nothing was proposed. */
    private boolean maybeProposed;

    private boolean answered;

    /** Attempts that the leader has not responded to, including recalled ones. */
    private int attemptsOpen;

    private Runnable afterAttempts = () -> {};

    PendingPublish(CheckedPublish publish, PublishTrace trace, Consumer<PublishOutcome> reply) {
        this.trace = trace;
        this.publish = publish;
        this.acceptedNanos = trace.receivedNanos;
        this.deadlineNanos = acceptedNanos + publish.timeoutMillis() * 1_000_000;
        this.reply = reply;
    }

    int sendTo(NodeId target, long nowNanos) {
        sentTo = target;
        sentNanos = nowNanos;
        attemptsOpen++;
        trace.sent(target);
        return ++attempt;
    }

    void attemptEnded() {
        if (--attemptsOpen == 0) {
            afterAttempts.run();
        }
    }

    /** Runs an action once no attempt is open. Returns whether it has run already. */
    boolean afterAttempts(Runnable action) {
        if (attemptsOpen == 0) {
            action.run();
        } else {
            afterAttempts = action;
        }
        return attemptsOpen == 0;
    }

    boolean isLate(long nowNanos) {
        return deadlineNanos - nowNanos <= 0;
    }

    /** Back to waiting. */
    void recall(boolean mayBeProposed) {
        attempt++;
        sentTo = null;
        maybeProposed |= mayBeProposed;
    }

    boolean isPresent(int ofAttempt) {
        return sentTo != null && attempt == ofAttempt;
    }

    boolean waits() {
        return sentTo == null && !answered;
    }

    boolean sentElsewhereThan(NodeId target) {
        return sentTo != null && !sentTo.equals(target);
    }

    boolean silentSince(long nanos) {
        return sentTo != null && sentNanos - nanos <= 0;
    }

    /** Whether an earlier attempt may still commit. */
    boolean maybeProposed() {
        return maybeProposed;
    }

    boolean mayTakeEffect() {
        return maybeProposed || sentTo != null;
    }

    boolean answered() {
        return answered;
    }

    void answer(PublishOutcome outcome) {
        answered = true;
        reply.accept(outcome);
    }
}
