package dev.skein.replication.group;

import dev.skein.core.TimeSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;

/**
 * Reads that wait until a leader has confirmed that this replica has everything committed before them. A leader that is lost takes the
 * question with it, and its successor can't answer before it has committed something: so it is asked again for all who wait, and at once
 * when another leader is heard of. Thread-safe.
 *
 * <p>Each question costs a round of heartbeats, so reads that arrive while one is in flight share the next one.
 */
final class ReadConfirmations {

    /** Longer than an election takes. A replica that is cut off is given up then. */
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The longest wait for the next question, which is all that sharing adds to a round trip between regions. */
    static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final LongFunction<CompletableFuture<Void>> leader;
    private final ScheduledExecutorService timer;
    private final TimeSource time;
    private final Set<Read> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean willAsk = new AtomicBoolean();
    private final AtomicInteger inFlight = new AtomicInteger();

    /** The reads for which nothing has been asked yet. */
    private final Queue<Read> gathered = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean willAskForGathered = new AtomicBoolean();

    /** @param leader asks the present leader, and waits for its answer so many milliseconds at most */
    ReadConfirmations(LongFunction<CompletableFuture<Void>> leader, ScheduledExecutorService timer, TimeSource time) {
        this.leader = leader;
        this.timer = timer;
        this.time = time;
    }

    /** Completes when a leader has confirmed, and fails with what the last attempt said when none did in time. */
    CompletableFuture<Void> confirm() {
        Read read = new Read(time.nanoTime() + NANOS_MAX);
        waiting.add(read);
        gathered.add(read);
        if (inFlight.get() == 0) {
            askForGathered();
        } else if (willAskForGathered.compareAndSet(false, true)) {
            try {
                timer.schedule(this::endGathering, GATHER_NANOS, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closing) {
                endGathering();
            }
        }
        return read;
    }

    private void endGathering() {
        willAskForGathered.set(false);
        askForGathered();
    }

    private void askForGathered() {
        List<Read> reads = new ArrayList<>();
        for (Read read = gathered.poll(); read != null; read = gathered.poll()) {
            reads.add(read);
        }
        if (!reads.isEmpty()) {
            ask(reads);
        }
    }

    /** Another leader is known than before. */
    void leaderKnown() {
        askForAll();
    }

    private void askForAll() {
        List<Read> reads = List.copyOf(waiting);
        if (!reads.isEmpty()) {
            ask(reads);
        }
    }

    /** One answer is good for all who waited when it was asked for. */
    private void ask(List<Read> reads) {
        long left = reads.stream().mapToLong(this::left).min().orElse(0);
        CompletableFuture<Void> answer = leader.apply(Math.max(1, TimeUnit.NANOSECONDS.toMillis(left)));
        // An immediate answer, as that of a single voter, must not ask the next question: that would recurse.
        boolean isAwaited = !answer.isDone();
        if (isAwaited) {
            inFlight.incrementAndGet();
        }
        answer.whenComplete((confirmed, failure) -> {
            if (isAwaited) {
                inFlight.decrementAndGet();
                askForGathered();
            }
            if (failure == null) {
                reads.forEach(this::confirmed);
            } else {
                failed(reads, failure);
            }
        });
    }

    private void confirmed(Read read) {
        waiting.remove(read);
        read.complete(null);
    }

    private void failed(Collection<Read> reads, Throwable failure) {
        reads.stream().filter(read -> left(read) <= PAUSE_NANOS).forEach(read -> fail(read, failure));
        if (!waiting.isEmpty() && willAsk.compareAndSet(false, true)) {
            try {
                timer.schedule(this::askAgain, PAUSE_NANOS, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closing) {
                willAsk.set(false);
                waiting.forEach(read -> fail(read, failure));
            }
        }
    }

    private void askAgain() {
        willAsk.set(false);
        askForAll();
    }

    private void fail(Read read, Throwable failure) {
        waiting.remove(read);
        read.completeExceptionally(failure);
    }

    private long left(Read read) {
        return read.deadlineNanos - time.nanoTime();
    }

    private static final class Read extends CompletableFuture<Void> {

        private final long deadlineNanos;

        Read(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }
    }
}
