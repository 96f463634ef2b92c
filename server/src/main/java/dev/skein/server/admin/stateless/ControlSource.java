package dev.skein.server.admin.stateless;

import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.ControlFrame;
import dev.skein.proto.node.v1.GatewaysGrpc;
import dev.skein.proto.node.v1.WatchControlRequest;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.server.admin.RevocationHold;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.NodeContext;
import dev.skein.wire.Errors;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gateway's stream of control states from one storage node at a time. It changes to another node when the stream
 * fails or falls silent, or when the node has no control leader or an older state. Owned by the housekeeping thread.
 */
final class ControlSource implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ControlSource.class);

    private static final long TURN_MILLIS = 100;
    /** Three heartbeats and a slow round trip. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(3_500);

    /** Between busy machines a new connection may take longer, and starting again each time would never end. */
    private static final int PATIENCE_DOUBLINGS_MAX = 2;

    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Receives what the stream brings, on the housekeeping thread. */
    interface Receiver {

        /** Returns false if the state is older than the one that the gateway has. */
        boolean offer(ControlState state);

        /** The state that the gateway has. */
        ControlState known();

        void refused(Error error);
    }

    private final NodeContext context;
    private final Supplier<List<String>> candidates;
    private final Receiver receiver;
    private final House house;
    private final Deque<String> untried = new ArrayDeque<>();
    private @Nullable Stream stream;
    private boolean everConnected;
    private int timeouts;
    private long loggedNanos;

    private volatile @Nullable ManagedChannel connected;
    private volatile Optional<BalancerStatus> balancer = Optional.empty();
    private volatile long contactNanos;
    private volatile long confirmedNanos;
    private boolean closed;

    /** @param candidates peer addresses of storage nodes, best first */
    ControlSource(NodeContext context, Supplier<List<String>> candidates, Receiver receiver, House house) {
        this.context = context;
        this.candidates = candidates;
        this.receiver = receiver;
        this.house = house;
        contactNanos = context.time().nanoTime();
        confirmedNanos = contactNanos;
        loggedNanos = contactNanos - LOG_NANOS;
    }

    void start() {
        house.every(TURN_MILLIS, this::turn);
    }

    /** The channel to the storage node that responded last. Any thread. */
    Optional<Channel> channel() {
        return Optional.ofNullable(connected);
    }

    /** The balancer's status in the last heartbeat that had one. Any thread. */
    Optional<BalancerStatus> balancer() {
        return balancer;
    }

    /** Time since a storage node sent something after a state that this node has applied. Any thread. */
    Duration silence() {
        return Duration.ofNanos(context.time().nanoTime() - contactNanos);
    }

    /** Time since a storage node with a control leader confirmed the state. Any thread. */
    Duration age() {
        return Duration.ofNanos(context.time().nanoTime() - confirmedNanos);
    }

    @Override
    public synchronized void close() {
        closed = true;
        drop();
        ManagedChannel last = connected;
        if (last != null) {
            last.shutdownNow();
        }
    }

    private void dropIfSilent() {
        long patience = PATIENCE_NANOS << timeouts;
        if (stream != null && context.time().nanoTime() - stream.usefulNanos > patience) {
            timeouts = Math.min(timeouts + 1, PATIENCE_DOUBLINGS_MAX);
            warn(stream.address, "it has not confirmed the state in time");
            drop();
        }
    }

    private synchronized void turn() {
        dropIfSilent();
        if (untried.isEmpty() && stream == null) {
            untried.addAll(candidates.get());
        }
        if (stream == null && !closed && !untried.isEmpty()) {
            stream = new Stream(untried.remove());
            stream.open();
        }
    }

    private void drop() {
        if (stream != null) {
            stream.call.cancel(null);
            if (!stream.channel.equals(connected)) {
                stream.channel.shutdownNow();
            }
            stream = null;
        }
    }

    private void warn(String address, String problem) {
        long now = context.time().nanoTime();
        if (now - loggedNanos >= LOG_NANOS) {
            loggedNanos = now;
            log.warn("cannot follow the control state at {}: {}; trying other storage nodes", address, problem);
        }
    }

    private synchronized void received(Stream from, ControlFrame frame) {
        // After a pause of this process, what waits in the socket is old.
        dropIfSilent();
        if (!from.equals(stream)) {
            return;
        }
        long now = context.time().nanoTime();
        if (frame.getHeartbeat().hasBalancer()) {
            balancer = Optional.of(frame.getHeartbeat().getBalancer());
        }
        if (frame.getHeartbeat().getHasLeader() && from.upToDate) {
            confirmedNanos = now;
            from.usefulNanos = now;
            timeouts = 0;
            untried.clear();
        } else if (frame.hasNamespace() || frame.hasRevocations()) {
            from.usefulNanos = now;
        }
        from.frames
                .decode(frame)
                .ifPresent(state -> updated(from, state, frame.getUpdate().getNode()));
        if (from.upToDate) {
            contactNanos = now;
        }
    }

    private void updated(Stream from, ControlState state, String sender) {
        ManagedChannel previous = connected;
        if (!from.channel.equals(previous)) {
            log.info("following the control state at {} ({})", sender, from.address);
            connected = from.channel;
            from.usefulNanos = context.time().nanoTime();
            if (previous != null) {
                // Admin calls that are being relayed may finish.
                previous.shutdown();
            }
        }
        from.upToDate = receiver.offer(state);
        if (!everConnected && isNeedlesslyFar(state, sender)) {
            untried.clear();
            drop();
        }
        everConnected = true;
    }

    /** The first source is a seed, which may be in any region. */
    private boolean isNeedlesslyFar(ControlState state, String sender) {
        List<String> near = state.getNodesList().stream()
                .filter(node -> node.getRegion().equals(context.self().region()))
                .map(NodeRecord::getNode)
                .toList();
        return !near.isEmpty() && !near.contains(sender);
    }

    private synchronized void failed(Stream from, Throwable failure) {
        if (!from.equals(stream)) {
            return;
        }
        Error error = Errors.fromThrowable(failure);
        warn(from.address, error == null ? String.valueOf(failure.getMessage()) : error.getText());
        drop();
        if (error != null) {
            receiver.refused(error);
        }
    }

    private final class Stream implements StreamObserver<ControlFrame> {

        private final String address;
        private final ManagedChannel channel;
        private final Context.CancellableContext call = Context.ROOT.withCancellation();
        private final RevocationFrames revocations = RevocationFrames.receiving(receiver.known());
        private final ControlFrames frames = new ControlFrames(revocations);
        private long usefulNanos = context.time().nanoTime();
        private boolean upToDate;

        Stream(String address) {
            this.address = address;
            this.channel = context.channels().apply(address);
        }

        void open() {
            WatchControlRequest request = WatchControlRequest.newBuilder()
                    .setClusterId(context.clusterId())
                    .setNode(context.id().value())
                    .setRegion(context.self().region())
                    .setAccessControl(context.config().node().access().isPresent())
                    .setUnlimitedTokens(
                            RevocationHold.isNeededBy(context.config().node()))
                    .addAllRevocationStamps(revocations.stamps())
                    .build();
            call.run(
                    () -> GatewaysGrpc.newStub(channel).withExecutor(this::post).watchControl(request, this));
        }

        private void post(Runnable callback) {
            try {
                house.timed().execute(callback);
            } catch (RejectedExecutionException stopping) {
                // The node has stopped, and the channel is closed.
            }
        }

        @Override
        public void onNext(ControlFrame frame) {
            received(this, frame);
        }

        @Override
        public void onError(Throwable failure) {
            failed(this, failure);
        }

        @Override
        public void onCompleted() {
            failed(this, new IllegalStateException("the stream has ended"));
        }
    }
}
