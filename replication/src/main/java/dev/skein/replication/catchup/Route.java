package dev.skein.replication.catchup;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.FetchedEntry;
import dev.skein.replication.jraft.rpc.EntrySink;
import dev.skein.replication.jraft.rpc.RaftLinks;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * What backfill knows about the path to one node, shared by all shards: its round trip and its slice budget. The round
 * trip is measured with a request for an empty range, which every release completes without reading. Thread-safe.
 */
final class Route {

    /** Assumed until a probe has returned. */
    private static final long RTT_NANOS_UNKNOWN = TimeUnit.SECONDS.toNanos(1);

    private static final long PROBE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The shortest of so many probes counts: the others waited in a queue. */
    private static final int SAMPLES = 64;

    private final NodeId node;
    private final RaftLinks links;
    private final TimeSource time;
    private final SliceBudget budget;
    private final CountDownLatch probed = new CountDownLatch(1);
    private final long[] samples = new long[SAMPLES];
    private long sampleCount;
    private long probedNanos;
    private boolean probing;

    Route(NodeId node, RaftLinks links, TimeSource time, SliceBudget budget) {
        this.node = node;
        this.links = links;
        this.time = time;
        this.budget = budget;
        this.probedNanos = time.nanoTime() - PROBE_PAUSE_NANOS;
    }

    SliceBudget budget() {
        return budget;
    }

    /** Starts a probe if one is due. Does not block. */
    void probe() {
        long now = time.nanoTime();
        if (claimProbe(now)) {
            links.fetchEntries(node, "", 1, 0, new Probe(now));
        }
    }

    private synchronized boolean claimProbe(long now) {
        if (probing || now - probedNanos < PROBE_PAUSE_NANOS) {
            return false;
        }
        probing = true;
        probedNanos = now;
        return true;
    }

    /** Waits for the first probe, once. */
    void awaitProbe() throws InterruptedException {
        if (!probed.await(RTT_NANOS_UNKNOWN, TimeUnit.NANOSECONDS)) {
            probed.countDown();
        }
    }

    synchronized long rttNanos() {
        long shortest = RTT_NANOS_UNKNOWN;
        for (int sample = 0; sample < Math.min(sampleCount, SAMPLES); sample++) {
            shortest = Math.min(shortest, samples[sample]);
        }
        return shortest;
    }

    private synchronized void endProbe(long nanos) {
        samples[(int) (sampleCount++ % SAMPLES)] = nanos;
        probing = false;
        probed.countDown();
    }

    private final class Probe implements EntrySink {

        private final long startedNanos;

        Probe(long startedNanos) {
            this.startedNanos = startedNanos;
        }

        @Override
        public void entries(List<FetchedEntry> entries) {}

        @Override
        public void completed() {
            endProbe(time.nanoTime() - startedNanos);
        }

        @Override
        public void failed(Throwable cause) {
            endProbe(RTT_NANOS_UNKNOWN);
        }
    }
}
