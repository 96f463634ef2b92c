package dev.skein.server.messaging.fanout;

import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.messaging.session.FairShares;
import dev.skein.server.messaging.source.ChannelSource;
import dev.skein.server.messaging.source.Sources;
import dev.skein.server.peer.locate.ShardMap.Located;
import dev.skein.server.runtime.loop.Loops;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The tails of all channels with subscribers on this node; a tail lives as long as it has any. Thread-safe. */
final class ChannelTails implements AutoCloseable {

    private static final long RECONSIDER_MILLIS = 5_000;

    private final Sources sources;
    private final Loops loops;
    private final TimeSource time;
    private final RandomGenerator random;
    private final FanoutLimits limits;
    private final RingBudget budget;
    private final Map<Located, Held> tails = new ConcurrentHashMap<>();
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final FairShares shares;
    private volatile boolean closed;

    ChannelTails(Sources sources, Loops loops, TimeSource time, RandomGenerator random, FanoutLimits limits) {
        this.sources = sources;
        this.loops = loops;
        this.time = time;
        this.random = random;
        this.limits = limits;
        this.shares = new FairShares(
                "subscriptions",
                limits.channelsMax(),
                () -> Math.min(limits.channelsMax() - size(), limits.subscriptionsMax() - subscriptions.get()));
        this.budget = new RingBudget(limits.ringBytesOfNodeMax());
        loops.of(0).schedule(RECONSIDER_MILLIS, this::reconsider);
    }

    /** Bytes in all rings. */
    long ringBytes() {
        return budget.bytes();
    }

    /** Channels followed. */
    int size() {
        return tails.size();
    }

    FairShares shares() {
        return shares;
    }

    /** 0 to 1: the used fraction of the channels or the subscriptions, whichever is larger. */
    double utilization() {
        return Math.max(
                (double) size() / limits.channelsMax(), (double) subscriptions.get() / limits.subscriptionsMax());
    }

    /**
     * One more subscription of a channel. Balanced by {@link #release}.
     *
     * @throws ReplicationException OVERLOADED if the node or this user has too many
     */
    ChannelTail acquire(Located channel, long share) {
        requireBelow("subscriptions", subscriptions.get(), limits.subscriptionsMax());
        if (!tails.containsKey(channel)) {
            requireBelow("channels with subscribers", size(), limits.channelsMax());
        }
        Error refusal = shares.take(share);
        if (refusal != null) {
            throw new ReplicationException(refusal);
        }
        subscriptions.incrementAndGet();
        Held held = tails.compute(channel, (key, present) -> {
            Held grown = present == null ? open(channel) : present;
            grown.subscriptions++;
            return grown;
        });
        return held.tail;
    }

    private static void requireBelow(String name, int count, int max) {
        if (count >= max) {
            throw new ReplicationException(
                    Reason.REASON_OVERLOADED,
                    Checks.text(name + " on this node", count + 1, "at most " + max + "; try another node"));
        }
    }

    /** One subscription less. */
    void release(Located channel, long share) {
        shares.release(share);
        subscriptions.decrementAndGet();
        tails.computeIfPresent(channel, (key, held) -> {
            held.subscriptions--;
            return held.subscriptions > 0 ? held : ended(held);
        });
    }

    void forEach(Consumer<ChannelTail> action) {
        tails.values().forEach(held -> action.accept(held.tail));
    }

    /** Moves each tail to a better replica if there is one now. */
    void chooseSources() {
        Map<ShardId, List<ChannelSource>> ranked = new HashMap<>();
        forEach(tail -> tail.reconsider(ranked.computeIfAbsent(tail.located().shard(), sources::toFollow)));
    }

    @Override
    public void close() {
        closed = true;
        tails.values().forEach(held -> held.tail.close());
        tails.clear();
    }

    private Held open(Located channel) {
        TailRing ring = new TailRing(limits.ringMessagesMax(), limits.ringBytesMax(), budget, time);
        ChannelTail tail = new ChannelTail(
                channel, ring, sources, loops.of(channel.name().full().hashCode()), random);
        tail.open();
        return new Held(tail);
    }

    private static @Nullable Held ended(Held held) {
        held.tail.close();
        return null;
    }

    private void reconsider() {
        if (!closed) {
            loops.of(0).schedule(RECONSIDER_MILLIS, this::reconsider);
            long share = budget.share(tails.size());
            tails.values().forEach(held -> held.tail.shrink(share));
            chooseSources();
        }
    }

    /** A tail and how many subscriptions need it; the count changes only inside the map's compute. */
    private static final class Held {

        private final ChannelTail tail;
        private int subscriptions;

        Held(ChannelTail tail) {
            this.tail = tail;
        }
    }
}
