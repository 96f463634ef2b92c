package dev.skein.replication.dispatch;

import dev.skein.core.Backoff;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.MessageRetry;
import dev.skein.replication.TailMessage;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.LeasedMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries failed messages, and turns them into dead letters after their last attempt.
 *
 * <p>A failure is stored before anything follows from it. So the delivery count survives a failover, and once a dead
 * letter may exist no leader delivers the message again: it only repeats the publish, which is idempotent.
 *
 * <p>When a worker is lost or lets a lease expire, any of its messages may be the cause. Such an interruption never
 * makes a dead letter. A message that is interrupted repeatedly becomes a {@linkplain Lease#suspect suspect}, and is
 * retried apart from the others. Only if it is interrupted then too do its interruptions count as attempts.
 */
final class Failures {

    enum Cause {
        REJECTED,
        /** The worker was lost or the lease expired. */
        INTERRUPTED,
        /** The same, while the message was its worker's only suspect. */
        INTERRUPTED_ALONE
    }

    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    /** Most workers are lost for other reasons than a message, so the first redelivery runs at full speed. */
    private static final int INTERRUPTIONS_OF_SUSPECT = 2;

    private static final int LETTERS_IN_FLIGHT_MAX = 64;
    private static final long LETTER_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Dispatcher.Host host;
    private final GroupLog log;
    private final Window window;
    private final Commits commits;
    private final Timers timers;

    private final ArrayDeque<Slot> dead = new ArrayDeque<>();
    private int lettersInFlight;
    private long nextWarningNanos;
    private long count;
    private String letterProblem = "";

    Failures(Dispatcher.Host host, GroupLog log, Window window, Commits commits, Timers timers) {

        this.host = host;
        this.log = log;
        this.window = window;
        this.commits = commits;
        this.timers = timers;
    }

    /** Failed deliveries since this dispatcher started. */
    long count() {
        return count;
    }

    /** @param delay negative: the group's backoff */
    void fail(Slot slot, Cause cause, Duration delay, String reason) {
        count++;
        slot.failedMillis = host.wallMillis();
        MessageRetry.Builder retry =
                slot.retry == null ? MessageRetry.newBuilder().setSerial(slot.serial) : slot.retry.toBuilder();
        boolean excused = cause == Cause.INTERRUPTED;
        if (!slot.early) {
            retry.setAttempts(retry.getAttempts() + 1).setInterrupted(retry.getInterrupted() + (excused ? 1 : 0));
        }
        int counted = retry.getAttempts() - (cause == Cause.INTERRUPTED_ALONE ? 0 : retry.getInterrupted());
        long dueMillis = host.wallMillis() + delay(retry.getAttempts(), delay).toMillis();
        if (slot.early && delay.isNegative()) {
            // Otherwise early deliveries could put off the regular one, and so the dead letter, for ever.
            dueMillis = Math.min(dueMillis, retry.getNotBeforeMs());
        }
        retry.setNotBeforeMs(!excused && isLast(counted) ? 0 : dueMillis)
                .setDelayRequested(!delay.isNegative())
                .setReason(truncate(reason));
        store(slot, retry.build());
    }

    /** Records the failure of a slot that no worker holds, and continues with it once that is stored. */
    void store(Slot slot, MessageRetry retry) {
        window.fail(slot, retry);
        commits.request();
        commits.whenStored(() -> {
            if (slot.state == Slot.State.FAILED && retry.equals(slot.retry)) {
                schedule(slot);
            }
        });
    }

    boolean isLast(int attempts) {
        int max = host.spec().retries().attemptsMax();
        return max > 0 && attempts >= max;
    }

    /** Whether the message has had its last attempt. Raising the group's limit does not undo that. */
    static boolean isDead(MessageRetry retry) {
        return retry.getNotBeforeMs() == 0;
    }

    /** A webhook has no suspects: its workers are the nodes, which no message can stop. */
    boolean isSuspect(Slot slot) {
        int interrupted = slot.retry == null ? 0 : slot.retry.getInterrupted();
        return interrupted > 0
                && host.spec().retries().webhook().isEmpty()
                && (interrupted >= INTERRUPTIONS_OF_SUSPECT || isLast(slot.attempts() + 1));
    }

    /** Why the last dead letter was not stored; empty if it was. */
    String letterProblem() {
        return letterProblem;
    }

    /** The delay after that many failures, unless the worker has asked for one. */
    Duration delay(int attempts, Duration requested) {
        if (requested.isNegative()) {
            GroupSpec.Retries retries = host.spec().retries();
            return Backoff.withoutJitter(retries.backoff(), retries.backoffMax())
                    .delay(attempts - 1);
        }
        return requested.compareTo(DispatchLimits.DELAY_MAX) < 0 ? requested : DispatchLimits.DELAY_MAX;
    }

    private static String truncate(String reason) {
        return reason.codePointCount(0, reason.length()) <= DispatchLimits.REASON_CHARS_MAX
                ? reason
                : reason.substring(0, reason.offsetByCodePoints(0, DispatchLimits.REASON_CHARS_MAX));
    }

    /** Continues with a slot whose failure is stored. */
    void schedule(Slot slot) {
        MessageRetry retry = Objects.requireNonNull(slot.retry);
        if (isDead(retry)) {
            // A message that was skipped before it had a slot may get here before that is stored.
            commits.whenStored(() -> dead.add(slot));
        } else {
            postpone(slot, slot.early ? 0 : retry.getNotBeforeMs() - host.wallMillis());
        }
    }

    /** Delays a slot that its worker has given back without a failure. */
    void release(Slot slot, Duration delay) {
        postpone(slot, delay.toMillis());
        slot.released = true;
    }

    /** Holds a slot back for this long, but does not let it block its channel after its message has expired. */
    private void postpone(Slot slot, long millis) {
        long millisMax = Math.min(DispatchLimits.DELAY_MAX.toMillis(), slot.expiresMillis - host.wallMillis());
        slot.state = Slot.State.FAILED;
        slot.cancelTimer();
        slot.timer = timers.after(
                TimeUnit.MILLISECONDS.toNanos(Math.min(millis, millisMax)),
                () -> window.giveBack(slot.channel, List.of(slot)));
    }

    void publishDeadLetters() {
        while (lettersInFlight < LETTERS_IN_FLIGHT_MAX && !dead.isEmpty()) {
            lettersInFlight++;
            publish(dead.remove());
        }
    }

    private void publish(Slot slot) {
        GroupSpec spec = host.spec();
        boolean wanted = slot.state == Slot.State.FAILED
                && spec.retries().deadLetterChannel().isPresent();
        TailMessage message = wanted ? log.message(slot.channel.name, slot.serial) : null;
        if (message == null) {
            finish(slot, 0);
            return;
        }
        DeadLetters.Letter letter = new DeadLetters.Letter(
                spec,
                slot.channel.name,
                new LeasedMessage(slot.serial, slot.timeMillis, message.encoded()),
                slot.attempts(),
                Objects.requireNonNull(slot.retry).getReason());
        host.publish(letter, failure -> {
            if (failure.isEmpty()) {
                finish(slot, 1);
            } else {
                letterProblem = truncate(String.valueOf(failure.get().getMessage()));
                warn(spec, failure.get());
                timers.after(LETTER_PAUSE_NANOS, () -> publish(slot));
            }
        });
    }

    private void finish(Slot slot, int letters) {
        lettersInFlight--;
        letterProblem = "";
        if (slot.state == Slot.State.FAILED) {
            window.done(slot);
        }
        ConsumerAdvance.Builder commit = commits.request();
        commit.setDeadLettered(commit.getDeadLettered() + letters);
    }

    private void warn(GroupSpec spec, Throwable failure) {
        if (host.nanos() >= nextWarningNanos) {
            nextWarningNanos = host.nanos() + WARNING_PAUSE_NANOS;
            LOG.warn(
                    "group {}: a dead letter cannot be published to {}, retrying: {}",
                    spec.name(),
                    spec.retries().deadLetterChannel().orElseThrow(),
                    failure.getMessage());
        }
    }
}
