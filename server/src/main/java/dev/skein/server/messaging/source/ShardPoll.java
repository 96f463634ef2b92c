package dev.skein.server.messaging.source;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ScanShardRequest;
import dev.skein.proto.node.v1.ScanShardResponse;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.ShardScanner;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loop;
import io.grpc.Context;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One long poll of a local replica, for a pattern subscription on this node or another: it responds with what follows a
 * position, as soon as there is something. Nothing is queued for the subscription between polls. Owned by one loop.
 */
public final class ShardPoll implements ShardScanner.Listener {

    private static final int EVENTS_MAX = 2_048;
    private static final int BYTES_MAX = 1 << 20;
    private static final int WAIT_MILLIS_MAX = 5_000;

    private final ShardReplica replica;
    private final ScanShardRequest request;
    private final ReaderPool readers;
    private final Requester requester;
    private final Loop loop;
    private final ShardScanner scanner;
    private final ChannelPattern pattern;
    private final int bytesMax;
    private final CompletableFuture<ScanShardResponse> result = new CompletableFuture<>();

    /** Whether messages were appended since the last scan began. Set by the apply thread. */
    private final AtomicBoolean appended = new AtomicBoolean();

    private ShardPosition from;
    private boolean scanning;
    private boolean waitIsOver;
    private ShardScanner.@Nullable Watch watch;
    private Loop.@Nullable Timer timer;

    private ShardPoll(ShardReplica replica, ScanShardRequest request, ReaderPool readers, Loop loop) {
        this.replica = replica;
        this.request = request;
        this.readers = readers;
        this.requester = new Requester(request.getShare(), Context.ROOT);
        this.loop = loop;
        this.scanner = replica.scanner();
        this.pattern = ChannelPattern.parseInNamespace(request.getPattern());
        this.bytesMax = Math.max(1, Math.min(request.getBytesMax(), BYTES_MAX));
        this.from = ScanWire.position(request.getAfter());
        this.waitIsOver = request.getWaitMs() <= 0;
    }

    /** Runs a request. The result fails with a {@link ReplicationException}. Any thread may call it. */
    public static CompletableFuture<ScanShardResponse> run(
            ShardReplica replica, ScanShardRequest request, ReaderPool readers, Loop loop) {
        try {
            ShardPoll poll = new ShardPoll(replica, request, readers, loop);
            return request.hasAfter() ? poll.start() : poll.locate();
        } catch (ReplicationException stopped) {
            return CompletableFuture.failedFuture(stopped);
        } catch (IllegalArgumentException invalid) {
            return CompletableFuture.failedFuture(
                    new ReplicationException(Reason.REASON_INVALID_CHANNEL, String.valueOf(invalid.getMessage())));
        }
    }

    private CompletableFuture<ScanShardResponse> locate() {
        // Makes the shard keep its next entries in memory: they may come before the subscription's first poll.
        scanner.scanRecent(pattern, scanner.end(), 1, 1);
        return replica.confirmRead()
                .thenCompose(confirmed -> request.hasSinceMs()
                        ? readers.read(requester, () -> scanner.seek(request.getSinceMs()))
                        : CompletableFuture.completedFuture(scanner.end()))
                .thenApply(position -> ScanShardResponse.newBuilder()
                        .setThrough(ScanWire.position(position))
                        .setLastShardSerial(scanner.end().shardSerial())
                        .build());
    }

    /** A position that this replica knows needs no leader. For any other, the replica may just be lagging. */
    private CompletableFuture<ScanShardResponse> start() {
        ShardPosition end = scanner.end();
        boolean known = from.epoch() == end.epoch() && from.shardSerial() <= end.shardSerial();
        if (known && request.getConfirm()) {
            StartConfirmation.await(replica.confirmRead(), loop, () -> guarded(this::begin));
        } else {
            whenDone(known ? CompletableFuture.completedFuture(null) : replica.confirmRead(), this::begin);
        }
        return result;
    }

    private void begin() {
        ShardPosition end = scanner.end();
        if (from.epoch() == end.epoch() && from.shardSerial() > end.shardSerial()) {
            throw new ReplicationException(
                    Reason.REASON_FUTURE_POSITION,
                    Checks.text(
                            "serial of shard " + replica.shard(), from.shardSerial(), "at most " + end.shardSerial()));
        }
        if (!waitIsOver) {
            watch = scanner.watch(pattern, this);
        }
        scan();
    }

    private void scan() {
        scanning = true;
        appended.set(false);
        ShardPosition start = from;
        Optional<ScanPage> inMemory = request.getCatchingUp()
                ? scanner.scanRecent(pattern, start, EVENTS_MAX, bytesMax)
                : scanner.scanLive(pattern, start, EVENTS_MAX, bytesMax);
        CompletableFuture<ScanShardResponse> page = inMemory.map(
                        recent -> CompletableFuture.completedFuture(ScanWire.response(recent)))
                .orElseGet(() -> readers.read(
                        requester, () -> ScanWire.response(scanner.scan(pattern, start, EVENTS_MAX, bytesMax))));
        if (page.isDone() && !page.isCompletedExceptionally()) {
            scanned(page.join());
        } else {
            whenDone(page, () -> scanned(page.join()));
        }
    }

    private void scanned(ScanShardResponse page) {
        scanning = false;
        boolean nothing = page.getEvents().isEmpty() && page.getThrough().getShardSerial() >= page.getLastShardSerial();
        if (nothing && replica.isBehind()) {
            lost();
        } else if (request.getSmall() && page.getEvents().size() > 2 * bytesMax) {
            finish(ScanShardResponse.newBuilder()
                    .setThrough(ScanWire.position(from))
                    .setLastShardSerial(page.getLastShardSerial())
                    .build());
        } else if (!nothing || waitIsOver) {
            finish(page);
        } else {
            from = ScanWire.position(page.getThrough());
            await();
        }
    }

    private void await() {
        if (timer == null) {
            // The last scan moves the position past messages that did not match.
            timer = loop.schedule(Math.min(request.getWaitMs(), WAIT_MILLIS_MAX), () -> {
                waitIsOver = true;
                guarded(this::scanIfIdle);
            });
        }
        if (appended.get()) {
            loop.execute(() -> guarded(this::scanIfIdle));
        }
    }

    private void scanIfIdle() {
        if (!scanning) {
            scan();
        }
    }

    @Override
    public void appended() {
        if (!appended.getAndSet(true)) {
            loop.execute(() -> guarded(this::scanIfIdle));
        }
    }

    @Override
    public void lost() {
        loop.execute(() -> fail(new ReplicationException(
                Reason.REASON_NO_REPLICA, "shard " + replica.shard() + ": this replica has stopped or is lagging")));
    }

    private void whenDone(CompletableFuture<?> step, Runnable next) {
        step.whenComplete(
                (value, failure) -> loop.execute(failure == null ? () -> guarded(next) : () -> fail(failure)));
    }

    private void guarded(Runnable step) {
        try {
            if (!result.isDone()) {
                step.run();
            }
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    private void finish(ScanShardResponse response) {
        release();
        result.complete(response);
    }

    private void fail(Throwable failure) {
        release();
        result.completeExceptionally(failure);
    }

    private void release() {
        if (watch != null) {
            watch.close();
        }
        if (timer != null) {
            timer.cancel();
        }
    }
}
