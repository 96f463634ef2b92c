package dev.skein.client;

import dev.skein.core.Checks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** How a worker consumes. Immutable; each {@code with} method returns a changed copy. */
public final class ConsumeOptions {
    private static final int CONCURRENCY_MAX = 1_024;
    private static final int NAME_BYTES_MAX = 64;
    private static final int PREFETCH_MAX = 16_384;
    private static final Duration PROCESSING_TIMEOUT_MAX = Duration.ofDays(1);

    private final int concurrency;
    private String name = "";
    private int prefetch = 1_024;
    private boolean manualAcknowledgement;
    private Duration processingTimeout = Duration.ofMinutes(10);
    private Duration closeTimeout = Duration.ofSeconds(30);
    private Optional<Executor> executor = Optional.empty();
    private Optional<Consumer<PatternGap>> gapListener = Optional.empty();

    private ConsumeOptions(int concurrency) {
        this.concurrency = concurrency;
    }

    /** At most this many handler calls run at a time, 1 to 1,024. */
    public static ConsumeOptions concurrency(int calls) {
        Checks.check(calls >= 1 && calls <= CONCURRENCY_MAX, "concurrency", calls, "1 to " + CONCURRENCY_MAX);
        return new ConsumeOptions(calls);
    }

    /** Names the worker in descriptions of the group; by default, the client's agent and a random suffix. */
    public ConsumeOptions withName(String worker) {
        int bytes = Args.utf8Length("worker", worker);
        Checks.check(bytes <= NAME_BYTES_MAX, "name", bytes + " bytes", "at most " + NAME_BYTES_MAX + " bytes");
        ConsumeOptions copy = copy();
        copy.name = worker;
        return copy;
    }

    /**
     * The most unsettled messages that the worker holds, 1 to 16,384; by default 1,024. Within this limit, the worker
     * fetches about as many as it can handle in a second, so that a slow worker leaves the rest to others.
     */
    public ConsumeOptions withPrefetch(int messages) {
        Checks.check(messages >= 1 && messages <= PREFETCH_MAX, "prefetch", messages, "1 to " + PREFETCH_MAX);
        ConsumeOptions copy = copy();
        copy.prefetch = messages;
        return copy;
    }

    /** Returning from the handler does not acknowledge. The application settles each delivery, from any thread. */
    public ConsumeOptions withManualAcknowledgement() {
        ConsumeOptions copy = copy();
        copy.manualAcknowledgement = true;
        return copy;
    }

    /**
     * How long after the start of a handler call its lease is extended automatically; by default 10 minutes. After
     * that, the lease expires unless the application extends it. Zero turns automatic extension off.
     *
     * <p>A call that outlasts both this timeout and its lease is interrupted. If it has not returned a second later,
     * its channel continues without it, and it no longer counts toward the concurrency.
     */
    public ConsumeOptions withProcessingTimeout(Duration timeout) {
        boolean valid = !timeout.isNegative() && timeout.compareTo(PROCESSING_TIMEOUT_MAX) <= 0;
        Checks.check(valid, "processingTimeout", timeout, "0 to 1 day");
        ConsumeOptions copy = copy();
        copy.processingTimeout = timeout;
        return copy;
    }

    /** How long a stopping worker waits for deliveries in progress and their confirmations; by default 30 s. */
    public ConsumeOptions withCloseTimeout(Duration timeout) {
        ConsumeOptions copy = copy();
        copy.closeTimeout = Args.timeout("closeTimeout", timeout);
        return copy;
    }

    /** Runs the handler there. By default, the worker starts up to {@code concurrency} daemon threads of its own. */
    public ConsumeOptions withExecutor(Executor handlerExecutor) {
        ConsumeOptions copy = copy();
        copy.executor = Optional.of(handlerExecutor);
        return copy;
    }

    /**
     * Reports messages that retention removed before the group consumed them. By default, the worker logs a warning.
     */
    public ConsumeOptions withGapListener(Consumer<PatternGap> listener) {
        ConsumeOptions copy = copy();
        copy.gapListener = Optional.of(listener);
        return copy;
    }

    public int concurrency() {
        return concurrency;
    }

    /** Empty for the default. */
    public String name() {
        return name;
    }

    public int prefetch() {
        return prefetch;
    }

    public boolean manualAcknowledgement() {
        return manualAcknowledgement;
    }

    public Duration processingTimeout() {
        return processingTimeout;
    }

    public Duration closeTimeout() {
        return closeTimeout;
    }

    public Optional<Executor> executor() {
        return executor;
    }

    public Optional<Consumer<PatternGap>> gapListener() {
        return gapListener;
    }

    private ConsumeOptions copy() {
        ConsumeOptions copy = new ConsumeOptions(concurrency);
        copy.name = name;
        copy.prefetch = prefetch;
        copy.manualAcknowledgement = manualAcknowledgement;
        copy.processingTimeout = processingTimeout;
        copy.closeTimeout = closeTimeout;
        copy.executor = executor;
        copy.gapListener = gapListener;
        return copy;
    }
}
