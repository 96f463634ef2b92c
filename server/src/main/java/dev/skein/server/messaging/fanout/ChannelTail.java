package dev.skein.server.messaging.fanout;

import dev.skein.core.Backoff;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.node.v1.RemovalEffect;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.TailBatch;
import dev.skein.server.messaging.fanout.TailRing.Growth;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.messaging.source.ChannelSource;
import dev.skein.server.messaging.source.ChannelSource.Follow;
import dev.skein.server.messaging.source.ChannelSource.SourceListener;
import dev.skein.server.messaging.source.FoldedReads;
import dev.skein.server.messaging.source.Sources;
import dev.skein.server.messaging.source.StartConfirmation;
import dev.skein.server.messaging.summary.Summariser;
import dev.skein.server.messaging.summary.Thinning;
import dev.skein.server.peer.locate.ShardMap.Located;
import dev.skein.server.runtime.loop.Loop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
    private final TailView all;
    private final RoomPasses passes = new RoomPasses();
    private final Sources sources;
    private final Loop loop;
    private final Backoff backoff;

    /** The ring of all messages, and then that of the summarised subscriptions, once there has been one. */
    private volatile List<TailView> views;

    private volatile @Nullable Summariser summariser;

    // Owned by the loop.
    private boolean closed;

    // Guarded by the monitor, which a source holds while it fills the ring. Only the present one may do that.
    private @Nullable Upstream present;
    private @Nullable Upstream successor;

    private volatile boolean deleted;

    ChannelTail(Located located, TailRing ring, Sources sources, Loop loop, RandomGenerator random) {
        this.located = located;
        this.channel = located.name().full();
        this.shard = located.shard();
        this.all = new TailView(ring);
        this.views = List.of(all);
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

    TailView all() {
        return all;
    }

    RoomPasses passes() {
        return passes;
    }

    /** The messages that summarised subscriptions get. */
    synchronized TailView thinned() {
        if (views.size() == 1) {
            views = List.of(all, new TailView(all.ring().filtered(new Thinning(this::summaryIntervalMillis))));
        }
        return views.get(1);
    }

    synchronized Summariser summariser(FoldedReads reads, TimeSource time) {
        Summariser present = summariser;
        if (present == null) {
            present = new Summariser(
                    loop, time, (serials, includes) -> reads.outlines(located, serials, includes), this::deliver);
            if (all.ring().isStarted()) {
                present.started(all.ring().epoch(), all.ring().lastSerial());
            }
            summariser = present;
        }
        return present;
    }

    /** Releases what exceeds this channel's share of the node's memory, and old summaries. */
    void shrink(long share) {
        int rings = views.size();
        forEachRing(ring -> ring.shrink(share / rings));
        summarise(Summariser::sweep);
    }

    void open() {
        loop.execute(this::followBest);
    }

    void close() {
        loop.execute(() -> {
            closed = true;
            detachAll().forEach(Upstream::close);
            forEachRing(TailRing::close);
            summarise(Summariser::close);
        });
    }

    /** Tries the sources that rank before the present one, best first. */
    void reconsider(List<ChannelSource> ranked) {
        if (!better(ranked).isEmpty()) {
            loop.execute(() -> tryInTurn(better(ranked)));
        }
    }

    /** Runs {@code next} on any thread after a {@link StartConfirmation}. */
    void confirm(ChannelReads reads, Runnable next) {
        loop.execute(() -> StartConfirmation.await(
                source().or(() -> sources.nearest(shard))
                        .<CompletableFuture<?>>map(replica -> reads.confirm(replica, channel))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)),
                loop,
                next));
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
        forEachRing(TailRing::interrupted);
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

    private long summaryIntervalMillis() {
        Summariser present = summariser;
        return present == null ? 0 : present.intervalMillis();
    }

    /** The subscriptions' loops are not this one, and only they show how long a delivery takes. */
    private CompletableFuture<?> deliver() {
        return CompletableFuture.allOf(views.stream().flatMap(TailView::deliver).toArray(CompletableFuture<?>[]::new));
    }

    private void wakeReaders() {
        views.forEach(TailView::wake);
    }

    private void forEachRing(Consumer<TailRing> action) {
        views.forEach(view -> action.accept(view.ring()));
    }

    /** Call it after the rings have the event, because a summary waits for the messages before it. */
    private void summarise(Consumer<Summariser> event) {
        Summariser present = summariser;
        if (present != null) {
            event.accept(present);
        }
    }

    private void start(ChannelExtent extent) {
        passes.started(extent);
        forEachRing(ring -> ring.started(extent));
        summarise(summaries -> summaries.started(extent.epoch(), extent.lastSerial()));
    }

    /** Summarised subscriptions get ephemeral messages together with a summary, which saves a write to each socket. */
    private void append(TailBatch batch) {
        passes.appended(batch);
        all.ring().append(batch);
        Growth thinned = views.size() == 1 ? Growth.NONE : views.get(1).ring().append(batch);
        summarise(summaries -> summaries.appended(batch));
        all.wake();
        if (thinned == Growth.STORED) {
            views.get(1).wake();
        } else if (thinned == Growth.EPHEMERAL) {
            wakeWithSummary();
        }
    }

    /** Wakes the subscriptions when the next summary is due, even if that has nothing to report. */
    void wakeWithSummary() {
        summarise(Summariser::request);
    }

    private void remove(HistoryGap gap, RemovalEffect effect) {
        forEachRing(ring -> ring.removed(gap));
        summarise(summaries -> summaries.removed(gap, effect));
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
            if (fill(this, () -> start(extent))) {
                wakeReaders();
                loop.execute(backoff::reset);
            }
        }

        @Override
        public void appended(TailBatch batch) {
            fill(this, () -> append(batch));
        }

        @Override
        public void removed(HistoryGap gap, RemovalEffect effect) {
            fill(this, () -> remove(gap, effect));
        }

        @Override
        public void lost() {
            loop.execute(() -> ChannelTail.this.lost(this));
        }
    }
}
