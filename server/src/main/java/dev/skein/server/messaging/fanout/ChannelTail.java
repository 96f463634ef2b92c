package dev.skein.server.messaging.fanout;

import dev.skein.core.Backoff;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.TailBatch;
import dev.skein.server.messaging.source.ChannelSource;
import dev.skein.server.messaging.source.ChannelSource.Follow;
import dev.skein.server.messaging.source.ChannelSource.SourceListener;
import dev.skein.server.messaging.source.Sources;
import dev.skein.server.messaging.source.StartConfirmation;
import dev.skein.server.peer.locate.ShardMap.Located;
import dev.skein.server.runtime.loop.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The live end of one channel on this node: a ring, and the follow that fills it. When the follow is lost another replica is
 * followed; what was missed in between is a hole that empties the ring, and the readers fetch it from the store.
 *
 * <p>The choice of source belongs to one loop; the ring is filled on the source's threads.
 */
final class ChannelTail {

    private final Located located;
    private final String channel;
    private final ShardId shard;
    private final TailRing ring;
    private final Sources sources;
    private final Loop loop;
    private final Backoff backoff;

    /** Of the loops that have had subscriptions. */
    private final Map<Loop, TailReaders> readers = new ConcurrentHashMap<>();

    // Owned by the loop.
    private @Nullable Follow follow;
    private @Nullable ChannelSource source;
    private final List<Runnable> unconfirmed = new ArrayList<>();

    private boolean closed;

    private volatile boolean deleted;

    /** Tells a listener of an earlier follow from the present one. Written by the loop. */
    private volatile int generation;

    ChannelTail(Located located, TailRing ring, Sources sources, Loop loop, RandomGenerator random) {
        this.located = located;
        this.channel = located.name().full();
        this.shard = located.shard();
        this.ring = ring;
        this.sources = sources;
        this.loop = loop;
        this.backoff = Backoff.withEqualJitter(Duration.ofMillis(20), Duration.ofSeconds(1), random);
    }

    Located located() {
        return located;
    }

    /** The channel's namespace was deleted. Each subscription ends when it is next pumped. */
    void namespaceDeleted() {
        if (!deleted) {
            deleted = true;
            close();
            wakeReaders();
        }
    }

    boolean isDeleted() {
        return deleted;
    }

    TailRing ring() {
        return ring;
    }

    /** The waiting room of a subscription's loop. Whoever has it before looking at the ring misses no change. */
    TailReaders readers(Loop of) {
        return readers.computeIfAbsent(of, TailReaders::new);
    }

    void open() {
        loop.execute(this::followNearest);
    }

    void close() {
        loop.execute(() -> {
            closed = true;
            unfollow();
            ring.close();
        });
    }

    /** Moves to a nearer replica if there is one now. */
    void reconsider() {
        loop.execute(() -> {
            if (!closed
                    && source != null
                    && sources.nearest(shard).filter(this::isOther).isPresent()) {
                followNearest();
            }
        });
    }

    /** Runs {@code next} on any thread after a {@link StartConfirmation}. Callers that come together share one. */
    void confirm(Runnable next) {
        loop.execute(() -> {
            unconfirmed.add(next);
            if (unconfirmed.size() == 1) {
                loop.execute(this::confirmAll);
            }
        });
    }

    private void confirmAll() {
        List<Runnable> waiting = List.copyOf(unconfirmed);
        unconfirmed.clear();
        CompletableFuture<Void> confirmation = Optional.ofNullable(source)
                .or(() -> sources.nearest(shard))
                .map(replica -> replica.confirm(channel))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
        StartConfirmation.await(confirmation, loop, () -> waiting.forEach(Runnable::run));
    }

    private void followNearest() {
        unfollow();
        Optional<ChannelSource> nearest = closed ? Optional.empty() : sources.nearest(shard);
        if (nearest.isEmpty()) {
            retryLater();
            return;
        }
        source = nearest.get();
        follow = nearest.get().follow(channel, new Listener(generation));
    }

    private boolean isOther(ChannelSource candidate) {
        return source == null || !candidate.node().equals(source.node());
    }

    private void unfollow() {
        generation++;
        ring.interrupted();
        source = null;
        if (follow != null) {
            follow.close();
            follow = null;
        }
    }

    private void lost(int ofGeneration) {
        if (ofGeneration != generation || closed) {
            return;
        }
        if (source != null) {
            sources.failed(source.node());
        }
        unfollow();
        retryLater();
    }

    private void retryLater() {
        if (closed) {
            return;
        }
        int expected = generation;
        loop.schedule(backoff.next().toMillis(), () -> {
            if (expected == generation) {
                followNearest();
            }
        });
    }

    private void wakeReaders() {
        readers.values().forEach(TailReaders::wake);
    }

    private final class Listener implements SourceListener {

        private final int ofGeneration;

        Listener(int ofGeneration) {
            this.ofGeneration = ofGeneration;
        }

        @Override
        public void started(ChannelExtent extent) {
            if (ofGeneration == generation) {
                ring.started(extent);
                wakeReaders();
                loop.execute(backoff::reset);
            }
        }

        @Override
        public void appended(TailBatch batch) {
            if (ofGeneration == generation) {
                ring.append(batch);
                wakeReaders();
            }
        }

        @Override
        public void removed(HistoryGap gap) {
            if (ofGeneration == generation) {
                ring.removed(gap);
            }
        }

        @Override
        public void lost() {
            loop.execute(() -> ChannelTail.this.lost(ofGeneration));
        }
    }
}
