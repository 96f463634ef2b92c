package dev.skein.replication.dispatch;

import dev.skein.core.Backoff;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.MessageRetry;
import dev.skein.replication.TailMessage;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.GroupSpec;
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
 */
final class Failures {

    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private static final int LETTERS_IN_FLIGHT_MAX = 64;
    private static final long LETTER_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final GroupSpec spec;
    private final Dispatcher.Host host;
    private final GroupLog log;
    private final Window window;
    private final Commits commits;
    private final Timers timers;
    private final Backoff backoff;
    private final ArrayDeque<Slot> dead = new ArrayDeque<>();
    private int lettersInFlight;
    private long nextWarningNanos;
    private long count;

    Failures(GroupSpec spec, Dispatcher.Host host, GroupLog log, Window window, Commits commits, Timers timers) {
        this.spec = spec;
        this.host = host;
        this.log = log;
        this.window = window;
        this.commits = commits;
        this.timers = timers;
        this.backoff =
                Backoff.withoutJitter(spec.retries().backoff(), spec.retries().backoffMax());
    }

    /** Failed deliveries since this dispatcher started. */
    long count() {
        return count;
    }

    /** @param delay negative: the group's backoff */
    void fail(Slot slot, Duration delay, String reason) {
        count++;
        MessageRetry.Builder retry =
                MessageRetry.newBuilder().setSerial(slot.serial).setAttempts(slot.attempts() + 1);
        if (isLast(retry.getAttempts())) {
            retry.setReason(truncate(reason));
        } else {
            retry.setNotBeforeMs(
                    host.wallMillis() + delay(retry.getAttempts(), delay).toMillis());
        }
        window.fail(slot, retry.build());
        commits.request();
        commits.whenStored(() -> schedule(slot));
    }

    boolean isLast(int attempts) {
        return spec.retries().attemptsMax() > 0 && attempts >= spec.retries().attemptsMax();
    }

    /** The delay after that many failures, unless the worker has asked for one. */
    Duration delay(int attempts, Duration requested) {
        if (requested.isNegative()) {
            return backoff.delay(attempts - 1);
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
        if (isLast(slot.attempts())) {
            dead.add(slot);
            return;
        }
        long millis = Objects.requireNonNull(slot.retry).getNotBeforeMs() - host.wallMillis();
        timers.after(TimeUnit.MILLISECONDS.toNanos(Math.min(millis, DispatchLimits.DELAY_MAX.toMillis())), () -> {
            if (slot.state == Slot.State.FAILED) {
                window.giveBack(slot.channel, List.of(slot));
            }
        });
    }

    void publishDeadLetters() {
        while (lettersInFlight < LETTERS_IN_FLIGHT_MAX && !dead.isEmpty()) {
            lettersInFlight++;
            publish(dead.remove());
        }
    }

    private void publish(Slot slot) {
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
                warn(failure.get());
                timers.after(LETTER_PAUSE_NANOS, () -> publish(slot));
            }
        });
    }

    private void finish(Slot slot, int letters) {
        lettersInFlight--;
        if (slot.state == Slot.State.FAILED) {
            window.done(slot);
        }
        ConsumerAdvance.Builder commit = commits.request();
        commit.setDeadLettered(commit.getDeadLettered() + letters);
    }

    private void warn(Throwable failure) {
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
