package dev.skein.server.messaging.fanout;

import dev.skein.core.Backoff;
import dev.skein.core.NodeId;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The live end of one channel on this node: a ring, and the follow that fills it. When the follow is lost another replica is
 * followed; what was missed in between is a hole that empties the ring, and the readers fetch it from the store.
 *
 * <p>A source that works is kept until a better one has started, so a slow or refusing replica delays nobody.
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
    private final List<Runnable> unconfirmed = new ArrayList<>();
    private boolean closed;

    // Guarded by the monitor, which a source holds while it fills the ring. Only the present one may do that.
    private @Nullable Upstream present;
    private @Nullable Upstream successor;

    private volatile boolean deleted;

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
        loop.execute(this::followBest);
    }

    void close() {
        loop.execute(() -> {
            closed = true;
            detachAll().forEach(Upstream::close);
            ring.close();
        });
    }

    /** Tries the sources that rank before the present one, best first. */
    void reconsider(List<ChannelSource> ranked) {
        if (!better(ranked).isEmpty()) {
            loop.execute(() -> tryInTurn(better(ranked)));
        }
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
        CompletableFuture<Void> confirmation = source().or(() -> sources.nearest(shard))
                .map(replica -> replica.confirm(channel))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
        StartConfirmation.await(confirmation, loop, () -> waiting.forEach(Runnable::run));
    }

    private synchronized Optional<ChannelSource> source() {
        return Optional.ofNullable(present).map(upstream -> upstream.source);
    }

    private void followBest() {
        if (closed) {
            return;
        }
        List<ChannelSource> ranked = sources.toFollow(shard);
        if (ranked.isEmpty()) {
            retryLater();
            return;
        }
        Upstream best = new Upstream(ranked.get(0), List.of());
        synchronized (this) {
            present = best;
        }
        best.open();
    }

    private synchronized List<ChannelSource> better(List<ChannelSource> ranked) {
        if (present == null || successor != null) {
            return List.of();
        }
        NodeId node = present.source.node();
        return ranked.stream().takeWhile(other -> !other.node().equals(node)).toList();
    }

    private void tryInTurn(List<ChannelSource> candidates) {
        if (candidates.isEmpty()) {
            return;
        }
        Upstream first = new Upstream(candidates.get(0), candidates.subList(1, candidates.size()));
        synchronized (this) {
            successor = first;
        }
        first.open();
    }

    /** Changes the ring if this is its source. A successor becomes that with its first event. */
    private synchronized boolean fill(Upstream from, Runnable change) {
        if (from == successor) {
            loop.execute(Objects.requireNonNull(present)::close);
            promoteSuccessor();
        }
        if (from == present) {
            change.run();
        }
        return from == present;
    }

    private synchronized void promoteSuccessor() {
        ring.interrupted();
        present = successor;
        successor = null;
    }

    private synchronized List<Upstream> detachAll() {
        List<Upstream> open =
                Stream.of(present, successor).filter(Objects::nonNull).toList();
        present = null;
        successor = null;
        return open;
    }

    private void lost(Upstream upstream) {
        upstream.close();
        tryInTurn(detach(upstream));
    }

    /** Returns the sources to try in place of a lost successor. */
    private synchronized List<ChannelSource> detach(Upstream lost) {
        if (lost == successor) {
            successor = null;
            return lost.alternatives;
        }
        if (lost == present) {
            sources.failed(lost.source.node());
            promoteSuccessor();
            if (present == null) {
                retryLater();
            }
        }
        return List.of();
    }

    private void retryLater() {
        loop.schedule(backoff.next().toMillis(), this::followBest);
    }

    private void wakeReaders() {
        readers.values().forEach(TailReaders::wake);
    }

    /** One follow. The loop opens and closes it without the monitor, because both take locks of the source. */
    private final class Upstream implements SourceListener {

        private final ChannelSource source;
        private final List<ChannelSource> alternatives;
        private @Nullable Follow follow;

        Upstream(ChannelSource source, List<ChannelSource> alternatives) {
            this.source = source;
            this.alternatives = alternatives;
        }

        void open() {
            follow = source.follow(channel, this);
        }

        void close() {
            if (follow != null) {
                follow.close();
                follow = null;
            }
        }

        @Override
        public void started(ChannelExtent extent) {
            if (fill(this, () -> ring.started(extent))) {
                wakeReaders();
                loop.execute(backoff::reset);
            }
        }

        @Override
        public void appended(TailBatch batch) {
            if (fill(this, () -> ring.append(batch))) {
                wakeReaders();
            }
        }

        @Override
        public void removed(HistoryGap gap) {
            fill(this, () -> ring.removed(gap));
        }

        @Override
        public void lost() {
            loop.execute(() -> ChannelTail.this.lost(this));
        }
    }
}
