package dev.skein.replication.group;

import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.replication.dispatch.Leadership;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Lets the dispatchers of consumer groups propose, and tells them how certain the leadership is. Thread-safe. */
final class ShardLeadership implements Leadership {

    /** How long a confirmation holds after it has arrived: less than a successor needs to be elected and to commit. */
    private static final long CONFIRMED_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A confirmation that took longer may have waited while the process was paused. */
    private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Proposer proposer;
    private final TimeSource time;
    private final LongSupplier leadingTerm;
    private final Supplier<Error> notLeading;
    private final Supplier<CompletableFuture<Void>> confirmRead;
    private volatile long confirmedUntilNanos;

    ShardLeadership(
            Proposer proposer,
            TimeSource time,
            LongSupplier leadingTerm,
            Supplier<Error> notLeading,
            Supplier<CompletableFuture<Void>> confirmRead) {
        this.proposer = proposer;
        this.time = time;
        this.leadingTerm = leadingTerm;
        this.notLeading = notLeading;
        this.confirmRead = confirmRead;
        this.confirmedUntilNanos = time.nanoTime();
    }

    @Override
    public long term() {
        long term = leadingTerm.getAsLong();
        return term != 0 && proposer.isOpen() ? term : 0;
    }

    @Override
    public Error notLeading() {
        return notLeading.get();
    }

    @Override
    public void propose(ConsumerCommand command, Consumer<Optional<Error>> whenDone) {
        proposer.consumers(command, whenDone, notLeading);
    }

    @Override
    public boolean isConfirmed() {
        return confirmedUntilNanos - time.nanoTime() > 0 && leadingTerm.getAsLong() != 0;
    }

    @Override
    public CompletableFuture<Void> confirm() {
        long askedNanos = time.nanoTime();
        return confirmRead.get().thenRun(() -> confirmed(askedNanos));
    }

    /** A quorum has accepted a request that this leader sent at that time or later. */
    void confirmed(long askedNanos) {
        long until = askedNanos + Math.min(time.nanoTime() - askedNanos, ROUND_TRIP_NANOS_MAX) + CONFIRMED_NANOS;
        // A lost update only makes the confirmation end earlier.
        if (until - confirmedUntilNanos > 0) {
            confirmedUntilNanos = until;
        }
    }
}
