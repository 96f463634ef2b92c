package dev.skein.server.messaging.fanout;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelPattern;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.ScanShardRequest;
import dev.skein.proto.node.v1.ScanShardResponse;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.ChannelHash;
import dev.skein.wire.PatternToken;
import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Delivers the channels of a pattern by polling the nearest replica of each shard. Its state is one position per shard.
 * Owned by one loop.
 *
 * <p>A shard has at most one poll in flight, and none begins while the transport is not ready. A shard that is up to
 * date waits in a long poll whose response is small. A shard with a backlog reads full pages, and only a few do so at a
 * time, in turn. This bounds what a slow client holds, and an unavailable shard delays no other.
 */
public final class PatternSubscription {

    private static final int PAGES_IN_FLIGHT_MAX = 2;

    /** The long polls of all shards share this, down to {@link #POLL_BYTES_MIN} each. */
    private static final int POLL_BYTES_TOTAL = 1 << 20;

    private static final int POLL_BYTES_MIN = 1 << 10;
    private static final int POLL_BYTES_MAX = 256 << 10;

    /** Also how often the position passes messages that do not match. */
    private static final int WAIT_MILLIS = 1_000;

    private static final long RETRY_MILLIS = 100;
    private static final long UNKNOWN = -1;

    private final PatternSubscriptions node;
    private final ChannelPattern pattern;
    private final NamespaceFacts namespace;
    private final Loop loop;
    private final PatternOutlet outlet;
    private final Context.CancellableContext lifetime = Context.ROOT.withCancellation();
    private final PatternPosition[] positions;
    private final List<Shard> shards;
    private final int pollBytes;
    private final PageSize pageSize = new PageSize();
    private final ArrayDeque<Shard> toPoll = new ArrayDeque<>();
    private final ArrayDeque<Shard> toPage = new ArrayDeque<>();

    private int locating;
    private int catchingUp;
    private int pagesInFlight;
    private boolean closed;

    PatternSubscription(
            PatternSubscriptions node,
            ChannelPattern pattern,
            NamespaceFacts namespace,
            Loop loop,
            PatternOutlet outlet) {
        this.node = node;
        this.pattern = pattern;
        this.namespace = namespace;
        this.loop = loop;
        this.outlet = outlet;
        positions = new PatternPosition[namespace.shards()];
        Arrays.fill(positions, PatternPosition.getDefaultInstance());
        IntStream numbers = pattern.isPrefix()
                ? IntStream.range(0, namespace.shards())
                : IntStream.of(ChannelHash.shardOf(pattern.prefix(), namespace.shards()));
        shards = numbers.mapToObj(number -> new Shard(new ShardId(namespace.name(), number)))
                .toList();
        pollBytes = Math.max(POLL_BYTES_MIN, Math.min(POLL_BYTES_MAX, POLL_BYTES_TOTAL / shards.size()));
        catchingUp = shards.size();
    }

    int shardsFollowed() {
        return shards.size();
    }

    /** @param resumed the positions of the request's token; empty if it has none */
    void start(SubscribePatternRequest request, List<PatternPosition> resumed) {
        if (closed) {
            return;
        }
        if (!resumed.isEmpty()) {
            Arrays.setAll(positions, resumed::get);
            started();
            return;
        }
        locating = shards.size();
        for (Shard shard : shards) {
            ScanShardRequest.Builder locate = request(shard);
            if (request.getEarliest() || request.hasSinceMs()) {
                // The field is unsigned on the wire.
                locate.setSinceMs(request.getSinceMs() < 0 ? Long.MAX_VALUE : request.getSinceMs());
            }
            call(shard, locate, found -> located(shard, found), this::end);
        }
    }

    private void located(Shard shard, ScanShardResponse found) {
        positions[shard.id.number()] = found.getThrough();
        shard.lastAtStart = found.getLastShardSerial();
        if (--locating == 0) {
            started();
        }
    }

    private void started() {
        outlet.started(positions.length);
        toPoll.addAll(shards);
        go();
    }

    /** Continues after the transport has become ready. */
    public void go() {
        if (outlet.isReady()) {
            pageSize.taken(node.time.nanoTime());
        }
        while (!closed && !toPoll.isEmpty() && outlet.isReady()) {
            poll(toPoll.remove());
        }
        while (!closed && !toPage.isEmpty() && pagesInFlight < PAGES_IN_FLIGHT_MAX && outlet.isReady()) {
            page(toPage.remove());
        }
    }

    /** Whether a shard waits for its turn. */
    public boolean isHeldUp() {
        return !toPoll.isEmpty() || !toPage.isEmpty();
    }

    private void poll(Shard shard) {
        ScanShardRequest.Builder request = request(shard)
                .setAfter(positions[shard.id.number()])
                .setBytesMax(Math.min(pollBytes, pageSize.bytes()))
                .setSmall(true)
                .setConfirm(shard.lastAtStart == UNKNOWN)
                .setWaitMs(shard.caughtUp ? WAIT_MILLIS : 0);
        call(shard, request, page -> received(shard, page), error -> failed(shard, error));
    }

    private void page(Shard shard) {
        pagesInFlight++;
        call(
                shard,
                request(shard).setAfter(positions[shard.id.number()]).setBytesMax(pageSize.bytes()),
                page -> {
                    pagesInFlight--;
                    received(shard, page);
                },
                error -> {
                    pagesInFlight--;
                    failed(shard, error);
                });
    }

    private void received(Shard shard, ScanShardResponse page) {
        PatternPosition before = positions[shard.id.number()];
        PatternPosition through = page.getThrough();
        positions[shard.id.number()] = through;
        if (through.getShardSerial() != before.getShardSerial() || through.getEpoch() != before.getEpoch()) {
            node.metrics.delivered(shard.id, page.getMessages());
            pageSize.sent(page.getEvents().size(), node.time.nanoTime());
            outlet.events(shard.id.number(), page.getEvents(), through);
        }
        if (shard.lastAtStart == UNKNOWN) {
            shard.lastAtStart = page.getLastShardSerial();
        }
        boolean atEnd = through.getShardSerial() >= page.getLastShardSerial();
        if (!shard.caughtUp && (atEnd || through.getShardSerial() >= shard.lastAtStart)) {
            shard.caughtUp = true;
            if (--catchingUp == 0) {
                outlet.caughtUp();
            }
        }
        (atEnd ? toPoll : toPage).add(shard);
        go();
    }

    private void failed(Shard shard, Error error) {
        if (PeerErrors.isFinal(error)) {
            end(error);
            return;
        }
        loop.schedule(RETRY_MILLIS, () -> {
            toPoll.add(shard);
            go();
        });
        go();
    }

    private ScanShardRequest.Builder request(Shard shard) {
        long reached = positions[shard.id.number()].getShardSerial();
        return ScanShardRequest.newBuilder()
                .setShard(shard.id.number())
                .setShare(outlet.share())
                .setPattern(pattern.toString())
                .setCatchingUp(shard.lastAtStart == UNKNOWN || reached < shard.lastAtStart);
    }

    private void call(
            Shard shard,
            ScanShardRequest.Builder request,
            Consumer<ScanShardResponse> onPage,
            Consumer<Error> onError) {
        node.reads
                .onBehalfOf(new Requester(outlet.share(), lifetime))
                .scan(shard.id, request.build(), loop)
                .whenComplete((page, failure) -> loop.execute(() -> {
                    endIfDeleted();
                    if (!closed && failure == null) {
                        onPage.accept(page);
                    } else if (!closed) {
                        onError.accept(PeerErrors.ofRead(failure));
                    }
                }));
    }

    /** Ends the subscription if its namespace was deleted. */
    public void endIfDeleted() {
        if (!closed && !node.shards.exists(namespace.name(), namespace.epoch())) {
            end(ShardMap.deleted(namespace.name()));
        }
    }

    /** Resumes after everything that the outlet was given. */
    public ByteString token() {
        return new PatternToken(node.clusterId, pattern.toString(), Arrays.asList(positions)).encode();
    }

    private void end(Error error) {
        close();
        outlet.ended(error);
    }

    /** Stops without telling the outlet. Local polls in flight end by themselves within their wait. */
    public void close() {
        if (!closed) {
            closed = true;
            lifetime.cancel(null);
            node.closed(this, outlet.share());
        }
    }

    private static final class Shard {

        private final ShardId id;

        /** The shard's last serial in the first response. */
        private long lastAtStart = UNKNOWN;

        private boolean caughtUp;

        Shard(ShardId id) {
            this.id = id;
        }
    }
}
