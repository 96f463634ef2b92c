package dev.skein.server.messaging.fanout;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.ReplicationException;
import dev.skein.server.messaging.session.FairShares;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.messaging.source.FoldedReads;
import dev.skein.server.messaging.source.Sources;
import dev.skein.server.messaging.summary.ViewerCounts;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A node's subscriptions and reads: opens subscriptions, owns the tails. Thread-safe. */
public final class Fanout implements AutoCloseable {

    private final ShardMap shards;
    private final ChannelTails tails;
    private final ChannelReads reads;

    private final Subscription.Parts parts;
    private final PatternSubscriptions patterns;
    private final AtomicLong layoutRevision = new AtomicLong(-1);

    public Fanout(
            String clusterId,
            ShardMap shards,
            Sources sources,
            ChannelReads reads,
            FoldedReads folded,
            ViewerCounts viewers,
            Loops loops,
            TimeSource time,
            RandomGenerator random,
            FanoutLimits limits,
            MetricRegistry registry) {
        this.shards = shards;
        tails = new ChannelTails(sources, loops, time, random, limits);
        this.reads = reads;

        StartResolver starts = new StartResolver(reads, clusterId);
        parts = new Subscription.Parts(
                tails, reads, folded, viewers, starts, limits, new FanoutMetrics(registry, time), time);
        patterns = new PatternSubscriptions(clusterId, shards, reads, parts.metrics(), time);
        registry.gauge("deliver.patternShards", () -> patterns::shardsFollowed);
        registry.gauge("deliver.ringBytes", () -> tails::ringBytes);
        registry.gauge("deliver.channels", () -> tails::size);
        registry.gauge("deliver.channelsMax", () -> limits::channelsMax);
    }

    /** Reads of channels, wherever their replicas are. */
    public ChannelReads reads() {
        return reads;
    }

    /** The users' subscriptions. */
    public FairShares shares() {
        return tails.shares();
    }

    /** 0 to 1: how close the node is to its limits of channels and subscriptions. */
    public double utilization() {
        return tails.utilization();
    }

    public PatternSubscriptions patterns() {
        return patterns;
    }

    /** What lets the subscriptions of one session send in turn. */
    public Pump pump(Loop loop, BooleanSupplier transportReady) {
        return pump(loop::execute, transportReady, parts.limits().readsMax());
    }

    /**
     * The same for a session that can't take as much.
     *
     * @param turns runs a task later on the session's loop
     * @param readsMax store pages that it reads at a time
     */
    public Pump pump(Executor turns, BooleanSupplier transportReady, int readsMax) {
        return new Pump(turns, transportReady, readsMax, parts.limits().batchBytesMax());
    }

    /**
     * Opens a subscription on the calling loop.
     *
     * @param refused told at once if it can't be opened
     * @return null if it was refused
     */
    public @Nullable Subscription open(Subscribe request, Loop loop, Outlet outlet, Consumer<Error> refused) {
        ChannelTail tail;
        try {
            tail = tails.acquire(shards.locate(request.getChannel()), outlet.share());
        } catch (ReplicationException refusal) {
            refused.accept(refusal.error());
            return null;
        }
        // The namespace may have been deleted before the tail was there to be told.
        endIfDeleted(tail);
        Subscription opened = new Subscription(parts, loop, outlet, supported(request, tail), tail);
        opened.start(request.getStart());
        return opened;
    }

    /** Only a namespace with changes has summaries. */
    private Subscribe supported(Subscribe request, ChannelTail tail) {
        boolean isSupported = !request.hasSummaries()
                || shards.namespace(tail.located().name().namespace())
                        .filter(NamespaceFacts::changes)
                        .isPresent();
        return isSupported ? request : request.toBuilder().clearSummaries().build();
    }

    /** Call it when the shard map has changed. Subscriptions end with their namespace, and leave moving replicas. */
    public void namespacesChanged() {
        long revision = shards.layoutRevision();
        if (layoutRevision.getAndSet(revision) == revision) {
            return;
        }
        tails.forEach(this::endIfDeleted);
        tails.chooseSources();
        parts.metrics().forget(namespace -> shards.namespace(namespace).isEmpty());
    }

    private void endIfDeleted(ChannelTail tail) {
        if (!shards.exists(tail.located().name().namespace(), tail.located().namespaceEpoch())) {
            tail.namespaceDeleted();
        }
    }

    @Override
    public void close() {
        tails.close();
    }
}
