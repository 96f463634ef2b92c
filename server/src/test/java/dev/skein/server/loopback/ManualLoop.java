package dev.skein.server.loopback;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.replication.Replication;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.NodeIdentity;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.server.messaging.session.SessionLimits;
import dev.skein.server.messaging.source.ReaderPool;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.server.testing.RecordingAudit;
import io.grpc.netty.NettyChannelBuilder;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A loop and a clock that the test turns by hand. */
public final class ManualLoop implements Loop, TimeSource {

    private static final int SESSIONS_MAX = 3;

    /** A loop-back shard answers from its own thread. */
    private final Queue<Runnable> ready = new ConcurrentLinkedQueue<>();

    private final PriorityQueue<Waiting> waiting =
            new PriorityQueue<>(Comparator.comparing(Waiting::atNanos).thenComparing(Waiting::order));
    private long nowNanos = 1_000_000_000L;
    private long order;

    @Override
    public void execute(Runnable task) {
        ready.add(task);
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        Waiting added = new Waiting(nowNanos + delayMillis * 1_000_000, order++, task);
        waiting.add(added);
        return () -> waiting.remove(added);
    }

    /** Messaging of a node without neighbours, all of it on this loop and by this clock. */
    public MessagingServices messaging(NodeId self, Replication replication, FanoutLimits limits) {
        return messaging(self, replication, limits, new SessionLimits(SESSIONS_MAX, 10, 500, 3, 30_000));
    }

    public MessagingServices messaging(
            NodeId self, Replication replication, FanoutLimits limits, SessionLimits sessions) {
        MessagingServices.Parts parts = new MessagingServices.Parts(
                new NodeIdentity(self, "us", "a", "cluster"),
                new RecordingAudit(),
                replication,
                new Locations(self, replication, new LoopbackNode.Silent(), this),
                address -> NettyChannelBuilder.forTarget(address).usePlaintext().build(),
                this,
                new Random(5),
                new MetricRegistry(),
                sessions,
                limits);
        return new MessagingServices(parts, new Loops(this), new ReaderPool(this::execute));
    }

    /** Runs everything that is ready. */
    public void run() {
        while (!ready.isEmpty()) {
            ready.remove().run();
        }
    }

    /** Runs what is ready now, but not the tasks that it adds. On a busy loop, each such pass takes the loop's lag. */
    public void runOnePass() {
        for (int left = ready.size(); left > 0; left--) {
            ready.remove().run();
        }
    }

    /** Time passes while nothing runs, as in a paused process. */
    public void pause(long millis) {
        nowNanos += millis * 1_000_000;
    }

    /** Time passes; what falls due runs in order. */
    public void advance(long millis) {
        long until = nowNanos + millis * 1_000_000;
        run();
        while (!waiting.isEmpty() && waiting.peek().atNanos() <= until) {
            Waiting due = waiting.remove();
            nowNanos = Math.max(nowNanos, due.atNanos());
            due.task().run();
            run();
        }
        nowNanos = until;
    }

    @Override
    public long wallMillis() {
        return nowNanos / 1_000_000;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    private record Waiting(long atNanos, long order, Runnable task) {}
}
