package dev.skein.server.messaging.publish;

import com.google.common.util.concurrent.MoreExecutors;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ForwardFrame;
import dev.skein.proto.node.v1.ForwardResult;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.replication.LeaderStages;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.PublishRetries;
import dev.skein.server.peer.locate.RoundTrips;
import dev.skein.server.peer.locate.WatchedStream;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import io.grpc.ManagedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One long-lived stream of publishes to another node, shared by all sessions of this one. Thread-safe.
 *
 * <p>A new stream begins with an empty frame. Until its answer has come the frames wait here, so that a node that can't be
 * reached costs "nothing was proposed" and not "unknown". While calls are unanswered an empty frame goes out each interval; a
 * peer that says nothing for three of them is given up, because a silent network keeps a stream open for minutes.
 *
 * <p>Callbacks run outside the lock, on the event loop or on the caller's thread: they must not do more than queue.
 */
final class ForwardLink {

    /** Unanswered calls and their bytes. Reached: OVERLOADED. */
    private static final int CALLS_MAX = 16_384;

    private static final long BYTES_MAX = 32L << 20;

    /** Small sections still get in when large ones have filled the link. */
    private static final long SMALL_RESERVE_BYTES = 1L << 20;

    /** What a frame counts besides its section. */
    private static final int FRAME_OVERHEAD_BYTES = 64;

    /** An idle stream may be silent for this long: several calls of {@link #keepWarm}. */
    private static final long WARM_SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** Between two attempts to open a stream. */
    private static final long REOPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Connections of which nothing was heard until the next one may take as long as possible. */
    private static final int PATIENCE_DOUBLINGS_MAX = 3;

    /** After so long without a slow response, the timeout is the usual one again. */
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final long HELLO_CALL = 0;

    private static final Logger LOG = LoggerFactory.getLogger(ForwardLink.class);

    private final NodeId peer;
    private final ForwardFrame hello;
    private final ManagedChannel channel;
    private final Loop loop;
    private final TimeSource time;
    private final RoundTrips roundTrips;
    private final PublishRetries retries = new PublishRetries();

    // Everything below is guarded by `this`.
    private final Map<Long, Call> calls = new LinkedHashMap<>();
    private @Nullable Stream stream;
    private long lastCall;
    private long bytes;

    private long brokenNanos;
    private boolean wasBroken;

    /** When the connection under way began, and how many before it were given up without a word. */
    private long connectingNanos;

    private int connectionsInVain;

    /** Open streams that were given up recently. Each doubles the timeout of the next. */
    private int silentStreams;

    private long slowNanos;

    private boolean closed;

    ForwardLink(
            NodeId peer, String ownRegion, ManagedChannel channel, Loop loop, TimeSource time, RoundTrips roundTrips) {
        this.roundTrips = roundTrips;
        this.peer = peer;
        this.hello = ForwardFrame.newBuilder()
                .setCallId(HELLO_CALL)
                .setRegion(ownRegion)
                .build();
        this.channel = channel;
        this.loop = loop;
        this.time = time;
        this.connectingNanos = time.nanoTime();
    }

    boolean uses(ManagedChannel other) {
        return channel == other;
    }

    void propose(ShardId shard, Sender sender, SectionView section, Consumer<PublishOutcome> whenDone) {
        ForwardFrame.Builder frame =
                ForwardFrame.newBuilder().setGroup(shard.group()).setSection(section.bytes());
        retries.send(section, isBackedUp(), whenDone, answer -> call(frame, sender, answer));
    }

    private synchronized boolean isBackedUp() {
        return stream != null && stream.queue.isBackedUp();
    }

    /** Asks whether the node leads the shard: accepted without receipts, or refused with a hint. */
    void inquire(ShardId shard, Consumer<PublishOutcome> whenDone) {
        call(ForwardFrame.newBuilder().setGroup(shard.group()), new Sender(), whenDone);
    }

    /**
     * Keeps a stream open, so that the first publish after a failover needn't wait for a connection, and finds a stream that has
     * silently died. Called now and then.
     */
    void keepWarm() {
        Stream silent = null;
        synchronized (this) {
            Stream present = stream;
            if (closed || present == null && !open()) {
                return;
            }
            if (present != null && calls.isEmpty()) {
                boolean unanswered = present.silenceNanos() > WARM_SILENCE_NANOS_MAX;
                silent = unanswered ? present : null;
                present.sayHello();
            }
        }
        if (silent != null) {
            giveUp(silent);
        }
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        broken(null);
    }

    private void call(ForwardFrame.Builder frame, Sender sender, Consumer<PublishOutcome> whenDone) {
        Error refusal = tryCall(frame, sender, whenDone);
        if (refusal != null) {
            whenDone.accept(new PublishOutcome.Refused(refusal));
        }
    }

    private synchronized @Nullable Error tryCall(
            ForwardFrame.Builder frame, Sender sender, Consumer<PublishOutcome> whenDone) {
        int size = frame.getSection().size() + FRAME_OVERHEAD_BYTES;
        long bytesMax = BYTES_MAX + (size <= ForwardLines.SMALL_BYTES_MAX ? SMALL_RESERVE_BYTES : 0);
        if (calls.size() >= CALLS_MAX || bytes + size > bytesMax) {
            return Errors.overloaded(
                    "node " + peer + ": " + calls.size() + " forwarded requests in flight; retry later");
        }
        if (closed || stream == null && !open()) {
            return Errors.of(
                    Reason.REASON_NO_LEADER, "node: " + peer + " (expected: a reachable node that accepts publishes)");
        }
        Stream present = Objects.requireNonNull(stream);
        Call call = new Call(++lastCall, size, time.nanoTime(), whenDone);
        if (calls.isEmpty()) {
            present.resetSilence();
        }
        calls.put(lastCall, call);
        bytes += size;
        present.queue.add(frame.setCallId(lastCall).build(), sender, time.nanoTime());
        present.watch();
        return null;
    }

    private boolean open() {
        if (wasBroken && time.nanoTime() - brokenNanos < REOPEN_NANOS) {
            return false;
        }
        Stream fresh = new Stream();
        stream = fresh;

        channel.resetConnectBackoff();
        fresh.start(NodeServiceGrpc.newStub(channel).withExecutor(MoreExecutors.directExecutor())::forward);
        if (stream == fresh) {
            fresh.sayHello();
        }
        // It may have broken at once, on this thread.
        return stream == fresh;
    }

    private void heard(Stream from, ForwardResult result) {
        Call call;
        synchronized (this) {
            if (from != stream) {
                return;
            }

            if (result.getCallId() == HELLO_CALL) {
                from.echoed();
                establish(from, result);
                return;
            }
            if (result.getCallId() == ForwardQueue.PROBE_CALL) {
                from.queue.acknowledge(time.nanoTime());
                return;
            }
            call = calls.remove(result.getCallId());
            bytes -= call == null ? 0 : call.size;
            if (call != null && silentStreams > 0) {
                answeredAfterSilence(call);
            }
        }
        if (call != null) {
            call.whenDone.accept(
                    result.hasError()
                            ? new PublishOutcome.Refused(result.getError())
                            : new PublishOutcome.Accepted(
                                    result.getRunsList(), LeaderStages.of(result.getStageMicrosList())));
        }
    }

    /** A queue that pages fill runs empty now and then, so one quick response proves little. */
    private void answeredAfterSilence(Call call) {
        long now = time.nanoTime();
        if (now - call.startNanos >= WatchedStream.SILENCE_NANOS_MAX / 2) {
            slowNanos = now;
        } else if (now - slowNanos >= RECOVERY_NANOS) {
            silentStreams = 0;
        }
    }

    private void establish(Stream opened, ForwardResult echo) {
        if (!opened.queue.isOpen()) {
            wasBroken = false;
            connectionsInVain = 0;
            opened.queue.open(echo.getJoinsFragments(), time.nanoTime());
        }
    }

    /** Ends the stream and answers everything unanswered. */
    private void broken(@Nullable Stream which) {
        List<Call> unanswered;
        Stream present;
        Set<Long> unsent;
        synchronized (this) {
            present = stream;
            if (which != null && which != present) {
                return;
            }
            unsent = present == null ? Set.of() : present.queue.close();
            stream = null;
            wasBroken = true;
            brokenNanos = time.nanoTime();
            unanswered = new ArrayList<>(calls.values());
            calls.clear();
            bytes = 0;
            if (present != null) {
                present.cancel();
            }
        }
        if (which != null && present != null && present.queue.isOpen()) {
            LOG.info("the stream of publishes to node {} broke with {} requests in flight", peer, unanswered.size());
        }
        unanswered.forEach(call -> call.whenDone.accept(NodeProposals.refused(
                unsent.contains(call.id) ? Reason.REASON_NO_LEADER : Reason.REASON_OUTCOME_UNKNOWN,
                "the stream to node " + peer + " broke")));
    }

    /**
     * The connection under a silent stream is as good as dead: the next stream shall get a new one. But one that is only being made may take longer than a
     * call waits, between busy machines or over a lossy way, and beginning anew each time it would never be there.
     */
    private void giveUp(Stream silent) {
        boolean dead;
        synchronized (this) {
            long now = time.nanoTime();
            int doublings = Math.min(connectionsInVain, PATIENCE_DOUBLINGS_MAX);
            dead = silent.queue.isOpen() || now - connectingNanos > WatchedStream.SILENCE_NANOS_MAX << doublings;
            if (dead) {
                connectionsInVain += silent.queue.isOpen() ? 0 : 1;
                connectingNanos = now;
                slowNanos = now;
                silentStreams = Math.min(PATIENCE_DOUBLINGS_MAX, silentStreams + (silent.queue.isOpen() ? 1 : 0));
            }
        }
        if (dead) {
            channel.enterIdle();
            broken(silent);
        } else {
            refuseWaiting(silent);
        }
    }

    /** The stream stays, because its hello may only be waiting in a long queue. */
    private void refuseWaiting(Stream opening) {
        List<Call> waiting;
        synchronized (this) {
            if (opening != stream || opening.queue.isOpen()) {
                opening.watch();
                return;
            }
            opening.queue.close();
            waiting = List.copyOf(calls.values());
            calls.clear();
            bytes = 0;
        }
        waiting.forEach(call -> call.whenDone.accept(
                NodeProposals.refused(Reason.REASON_NO_LEADER, "node " + peer + " has not responded yet")));
    }

    /** Clients that reconnect or retry in a loop would otherwise fill the link's queue. */
    private void dropAbandoned(Stream of) {
        List<Call> dropped;
        synchronized (this) {
            dropped = of.queue.dropAbandoned(time.nanoTime()).stream()
                    .map(id -> Objects.requireNonNull(calls.remove(id)))
                    .toList();
            bytes -= dropped.stream().mapToLong(Call::size).sum();
        }
        // The client's retry in a new session may be waiting for this copy.
        dropped.forEach(call -> call.whenDone.accept(NodeProposals.refused(
                Reason.REASON_OUTCOME_UNKNOWN, "the link to the leader was too busy to forward it in time")));
    }

    private void check(Stream watched) {
        synchronized (this) {
            if (watched != stream || calls.isEmpty()) {
                return;
            }
            int doublings = watched.queue.isOpen() ? silentStreams : 0;
            if (watched.silenceNanos() <= WatchedStream.SILENCE_NANOS_MAX << doublings
                    || (watched.queue.isUploading()
                            && watched.silenceNanos() < watched.queue.uploadSilenceNanosMax())) {
                if (watched.queue.isOpen()) {
                    watched.sayHello();
                }
                watched.watch();
                return;
            }
        }
        giveUp(watched);
    }

    /** An unanswered frame. */
    private record Call(long id, int size, long startNanos, Consumer<PublishOutcome> whenDone) {}

    /** One life of the stream. */
    private final class Stream extends WatchedStream<ForwardFrame, ForwardResult> {
        private final ForwardQueue queue = new ForwardQueue(hello, this::transmit);

        /** When each unanswered echo left. */
        private final Queue<Long> echoNanos = new ArrayDeque<>();

        Stream() {
            super(loop, time);
        }

        @Override
        protected void received(ForwardResult response) {
            heard(this, response);
        }

        @Override
        protected void ended() {
            broken(this);
        }

        @Override
        protected void tick() {
            dropAbandoned(this);
            check(this);
        }

        void sayHello() {
            transmit(hello);
        }

        private void transmit(ForwardFrame frame) {
            if (frame.getCallId() == HELLO_CALL) {
                echoNanos.add(time.nanoTime());
            }
            send(frame);
        }

        void echoed() {
            Long sentNanos = echoNanos.poll();
            if (sentNanos != null) {
                roundTrips.measured(peer, time.nanoTime() - sentNanos);
            }
        }
    }
}
