package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.measure.Latencies;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** One publishing client, for workloads that steer it themselves. Used by one thread. */
public final class Publisher implements AutoCloseable {

    private static final Duration STALL_MAX = Duration.ofSeconds(60);
    private static final Duration REPORT_EVERY = Duration.ofSeconds(10);

    private final TargetClient client;
    private final Acks acks = new Acks();
    private final PublishLoad load;

    /** Starts paused. The client is closed with it. */
    public Publisher(TargetClient client, int channels, int payloadBytes, int inFlightMax) {
        this.client = client;
        this.load = new PublishLoad(
                client, IntStream.range(0, channels).mapToObj(i -> "c" + i).toList(), payloadBytes, inFlightMax, acks);
    }

    /**
     * Publishes as fast as possible until at least so many messages are acknowledged in all.
     *
     * @param progress told the count now and then
     */
    public void fillTo(long messages, LongConsumer progress) throws IOException {
        fillTo(messages, 0, progress);
    }

    /** Publishes these messages over a second, so that few are in flight at the end. */
    public void trickle(int messages) throws IOException {
        fillTo(acked() + messages, messages, acked -> {});
    }

    private void fillTo(long messages, int perSecond, LongConsumer progress) throws IOException {
        load.go(perSecond);
        long lastNanos = System.nanoTime();
        long last = acked();
        while (!Waiting.within(REPORT_EVERY, () -> acks.sentCount() - failed() >= messages)) {
            progress.accept(acked());
            if (acked() > last) {
                last = acked();
                lastNanos = System.nanoTime();
            } else if (System.nanoTime() - lastNanos > STALL_MAX.toNanos()) {
                throw new IOException("no acknowledgement for " + STALL_MAX.toSeconds() + " s; " + acks.note());
            }
        }
        drain();
    }

    /** Publishes at a fixed rate from now on. */
    public void go(int perSecond) {
        load.go(perSecond);
    }

    /** Pauses and waits for the outstanding responses. */
    public void drain() throws IOException {
        if (!load.drain(STALL_MAX)) {
            throw new IOException("publishes without a response: " + acks.inFlight() + " (expected: 0)");
        }
    }

    /** Forgets earlier latencies. */
    public void startMeasuring() {
        acks.latencies().open(System.nanoTime());
    }

    /** Latencies since {@link #startMeasuring}, from the time at which each message was due. */
    public Latencies latencies() {
        return acks.latencies().take();
    }

    public long acked() {
        return acks.ackedCount();
    }

    public long failed() {
        return acks.failedCount();
    }

    @Override
    public void close() {
        load.close();
        client.close();
    }
}
