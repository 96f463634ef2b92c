package dev.skein.replication.catchup;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.replication.CatchUpRate;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.jraft.rpc.EntryFetch;
import dev.skein.replication.jraft.rpc.RaftLinks;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * What all replicas of a node share to fetch old entries: the threads, the rate limit, the routes to other nodes and
 * the metrics. A thread fetches one slice and then takes the next task, so shards take turns and each of them gets its
 * newest entries early. Thread-safe.
 */
public final class Backfiller {

    /** Slices in flight on a node, one per thread. A source serves eight, so two nodes can catch up from it at once. */
    public static final int THREADS = 4;

    private final RaftLinks links;
    private final Executor threads;
    private final CatchUpRate rate;
    private final DiskFitness disk;
    private final TimeSource time;
    private final MetricRegistry metrics;
    /** One for each node that was ever a candidate. */
    private final Map<NodeId, Route> routes = new ConcurrentHashMap<>();

    /**
     * A node's backfiller.
     *
     * @param threads {@link #THREADS} threads with one first-in, first-out queue; tasks block
     */
    public Backfiller(
            RaftLinks links,
            Executor threads,
            CatchUpRate rate,
            DiskFitness disk,
            TimeSource time,
            MetricRegistry metrics) {
        this.disk = disk;
        this.links = links;
        this.threads = threads;
        this.rate = rate;
        this.time = time;
        this.metrics = metrics;
    }

    /** The backfill of one replica. It is idle until it is told what to fetch. */
    public ShardBackfill of(GroupLog log, Supplier<List<Candidate>> candidates) {
        return new ShardBackfill(this, log, candidates, threads, time);
    }

    /** The candidates whose links are up, with their round trips measured. The others are connected to. */
    List<Candidate> reachable(List<Candidate> candidates) throws InterruptedException {
        candidates.forEach(each -> links.connect(each.node()));
        List<Candidate> up =
                candidates.stream().filter(each -> links.isUp(each.node())).toList();
        up.forEach(each -> route(each.node()).probe());
        for (Candidate each : up) {
            route(each.node()).awaitProbe();
        }
        return up;
    }

    /** Whether the disk takes more entries. */
    boolean hasSpace() {
        return disk.takesEntries();
    }

    Route route(NodeId node) {
        return routes.computeIfAbsent(node, id -> new Route(id, links, time, new SliceBudget(rate.bytesPerSecond())));
    }

    /** Fetches a range from one node into a sink. Blocks. */
    SliceSink.End fetch(NodeId source, String group, IndexRange range, SliceSink sink)
            throws InterruptedException, ExecutionException, TimeoutException {
        long startedNanos = time.nanoTime();
        try (EntryFetch ignored = links.fetchEntries(source, group, range.from(), range.to(), sink)) {
            SliceSink.End end = sink.await();
            Route route = route(source);
            route.budget().took(sink.bytes(), time.nanoTime() - startedNanos, route.rttNanos());
            return end;
        } catch (ExecutionException | TimeoutException failed) {
            metrics.meter("catchup.failures{peer=" + source + "}").mark();
            throw failed;
        } finally {
            metrics.meter("catchup.bytes{peer=" + source + "}").mark(sink.bytes());
            metrics.meter("catchup.entries{peer=" + source + "}").mark(sink.entryCount());
        }
    }

    /** Blocks until the rate limit allows the next request after so many bytes. */
    void pay(long bytes) throws InterruptedException {
        rate.acquire(bytes);
    }
}
