package dev.skein.benchmarks.system;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Counts the acknowledgements of a group's workers. One that fails with an unknown outcome, because its stream or its
 * leader was lost, may have been stored. Its message is then neither confirmed nor delivered again. Thread-safe.
 */
final class ConsumerAcks {
    private final LongAdder sent = new LongAdder();
    private final LongAdder confirmed = new LongAdder();
    private final LongAdder failed = new LongAdder();

    void add(CompletableFuture<Void> acknowledgement) {
        sent.increment();
        acknowledgement.whenComplete((none, cause) -> (cause == null ? confirmed : failed).increment());
    }

    long sent() {
        return sent.sum();
    }

    /**
     * The acknowledgements that are known to have taken effect, or to have been made up for by a later one.
     *
     * @param hasNoLag asks the servers whether every message is acknowledged
     */
    long confirmed(BooleanSupplier hasNoLag) {
        long certain = confirmed.sum();
        long answered = certain + failed.sum();
        return answered > certain && answered == sent.sum() && hasNoLag.getAsBoolean() ? answered : certain;
    }
}
