package dev.skein.replication.host;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.ScrubReport;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.ReadRepair;
import dev.skein.replication.nodelog.RecordCopies;
import dev.skein.replication.nodelog.ScrubResult;
import dev.skein.replication.nodelog.datadir.SlotFile;
import dev.skein.replication.nodelog.segmented.LogScrub;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for rot before a reader meets it: reads the log, the terms and votes, the snapshots and the store again and again, slowly, and has
 * mended what it finds. A reader that comes first has its segment mended at once.
 *
 * <p>Threads: {@code scrub} reads, at its pace; {@code mend} mends what readers met. Reports are read anywhere.
 */
final class Scrubber implements ReadRepair {

    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    /** Who waits looks this often whether the node stops. */
    private static final long CLOSING_SEEN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What no peer had is asked for again after this time. */
    private static final long RETRY_MILLIS = 5_000;

    /** What became of an attempt at a segment. */
    private enum Attempt {
        MENDED,
        /** Nobody who has what is missing could be asked; the next attempt is planned. */
        IN_VAIN,
        LOST
    }

    /** Something besides the log that is read again. */
    interface Files {

        /** Reads all of it; asks for what has to be done about damage. */
        ScrubResult scrub(LongConsumer pace) throws IOException;
    }

    private final ReplicationConfig config;
    private final NodeThreads threads;
    private final SegmentedNodeLog log;
    private final Consumer<Throwable> onDamage;
    private final Map<Integer, CompletableFuture<Attempt>> mending = new ConcurrentHashMap<>();
    private final Map<String, String> waiting = new ConcurrentHashMap<>();
    private final AtomicLong passes = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong found = new AtomicLong();
    private final AtomicLong repaired = new AtomicLong();
    private volatile RecordCopies copies = RecordCopies.none();
    private volatile Map<String, Files> files = Map.of();

    Scrubber(ReplicationConfig config, NodeThreads threads, SegmentedNodeLog log, Consumer<Throwable> onDamage) {
        this.config = config;
        this.threads = threads;
        this.log = log;
        this.onDamage = onDamage;
        gauges(config.metrics());
        log.onRot(number -> mend(number, 0));
    }

    private void gauges(MetricRegistry metrics) {
        Map<String, Gauge<?>> gauges = Map.of(
                "scrub.passes",
                passes::get,
                "scrub.bytes",
                bytes::get,
                "scrub.found",
                found::get,
                "scrub.repaired",
                repaired::get,
                "scrub.waiting",
                waiting::size);
        gauges.keySet().forEach(metrics::remove);
        gauges.forEach(metrics::register);
    }

    /** Whom to ask for records from now on. */
    void ask(RecordCopies source) {
        copies = source;
    }

    /** Begins to look, at the log and at these, by name. */
    void start(Map<String, Files> besides) {
        files = Map.copyOf(besides);
        if (config.scrub().bytesPerSecond() > 0) {
            long pause = config.scrub().pause().toMillis();
            threads.scrub.scheduleWithFixedDelay(this::pass, pause, pause, TimeUnit.MILLISECONDS);
        }
    }

    ScrubReport report() {
        String text = waiting.values().stream().sorted().findFirst().orElse("");
        return new ScrubReport(passes.get(), bytes.get(), found.get(), repaired.get(), text);
    }

    private void pass() {
        ScrubPace pace = new ScrubPace(
                config.scrub().bytesPerSecond(),
                config.metrics().meter("nodelog.bytes-written")::getCount,
                threads::isClosing,
                config.time());
        try {
            LogScrub scrub = log.scrub();
            take("log index", scrub.scrubIndex(pace));
            // A node that restarts more often than a pass takes still gets to every segment.
            List<Integer> sealed = new ArrayList<>(scrub.sealed());
            Collections.rotate(sealed, config.random().nextInt(sealed.size() + 1));
            for (int segment : sealed) {
                ScrubResult result = scrub.scrub(segment, copies, pace);
                take("segment " + segment, result);
                if (result.waiting().isPresent()) {
                    mend(segment, RETRY_MILLIS);
                }
            }
            take("floor", scrub.scrubFloor());
            for (Map.Entry<String, Files> each : files.entrySet()) {
                take(each.getKey(), each.getValue().scrub(pace));
            }
            passes.incrementAndGet();
        } catch (NodeLogDamagedException lost) {
            onDamage.accept(lost);
        } catch (CancellationException closing) {
            LOG.debug("scrub: {}", closing.getMessage());
        } catch (IOException | RuntimeException failed) {
            LOG.error("scrub: a pass failed", failed);
        }
    }

    private void take(String what, ScrubResult result) {
        bytes.addAndGet(result.bytes());
        if (result.waiting().isPresent()) {
            // Counted when it is mended: each look finds it again.
            if (waiting.put(what, result.waiting().get()) == null) {
                LOG.warn("scrub: {}", result.waiting().get());
            }
            return;
        }
        waiting.remove(what);
        found.addAndGet(result.found());
        repaired.addAndGet(result.repaired());
    }

    /** Terms and votes: few and small. */
    static Files slots(Set<SlotFile> open) {
        return pace -> {
            ScrubResult all = ScrubResult.NOTHING;
            for (SlotFile file : open) {
                all = all.plus(file.scrub());
            }
            pace.accept(all.bytes());
            return all;
        };
    }

    @Override
    public boolean mend(NodeLogDamagedException damaged, Duration patience) {
        if (damaged.isInIndex()) {
            return awaitIndex(patience);
        }
        if (!log.scrub().sealed().contains(damaged.segment())) {
            onDamage.accept(damaged);
            return false;
        }
        LOG.warn("a read found corruption: {}", damaged.getMessage());
        long endNanos = config.time().nanoTime() + patience.toNanos();
        long leftNanos = patience.toNanos();
        Attempt last;
        do {
            last = await(mend(damaged.segment(), 0), Math.min(leftNanos, CLOSING_SEEN_NANOS));
            leftNanos = endNanos - config.time().nanoTime();
        } while (last == Attempt.IN_VAIN && leftNanos > 0);
        return last == Attempt.MENDED;
    }

    private boolean awaitIndex(Duration patience) {
        try {
            return log.awaitIndex(patience);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while the log index is rebuilt");
        }
    }

    private Attempt await(CompletableFuture<Attempt> attempt, long nanos) {
        try {
            return attempt.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException later) {
            if (threads.isClosing()) {
                throw new CancellationException("the node is stopping during a segment repair");
            }
            return Attempt.IN_VAIN;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted during a segment repair");
        }
    }

    /** One attempt at a segment at a time: the one that is planned, or a new one. */
    private CompletableFuture<Attempt> mend(int segment, long afterMillis) {
        CompletableFuture<Attempt> mine = new CompletableFuture<>();
        CompletableFuture<Attempt> present = mending.putIfAbsent(segment, mine);
        if (present != null) {
            return present;
        }
        try {
            threads.mend.schedule(() -> attempt(segment, mine), afterMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            mending.remove(segment);
        }
        return mine;
    }

    private void attempt(int segment, CompletableFuture<Attempt> done) {
        Attempt became = Attempt.IN_VAIN;
        try {
            ScrubResult result = log.scrub().scrub(segment, copies, ignored -> {});
            take("segment " + segment, result);
            became = result.waiting().isEmpty() ? Attempt.MENDED : Attempt.IN_VAIN;
        } catch (NodeLogDamagedException lost) {
            became = Attempt.LOST;
            onDamage.accept(lost);
        } catch (IOException | RuntimeException failed) {
            LOG.error("segment {}: repair failed", segment, failed);
        } finally {
            mending.remove(segment, done);
            if (became == Attempt.IN_VAIN) {
                // Before anybody hears of it, so that who goes on waiting waits for this one.
                mend(segment, RETRY_MILLIS);
            }
            done.complete(became);
        }
    }
}
