package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import dev.skein.core.Backoff;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.LinkHello;
import dev.skein.proto.replication.v1.NodeLatency;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one peer: keeps a stream up for as long as some group wants it. Callers hold Raft locks, so nothing here waits;
 * connecting runs on a control thread.
 */
public final class PeerLink implements OutgoingStream.Owner {

    private static final Logger log = LoggerFactory.getLogger(PeerLink.class);

    /** A peer that no group has asked for during this time is not connected to again. */
    private static final long WANTED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeId peer;
    private final LinkSetup setup;
    private final LinkMetrics.Peer metrics;
    private final BiConsumer<NodeId, Integer> onUp;
    private final Runnable onDown;
    private final Backoff backoff;
    private final FailureDetector detector;
    private final Hearing hearing;

    /** Thrown many times a second by groups that try again, so it has no stack. */
    private final RemotingException down;

    /** Guards the transitions; never held while calling out. */
    private final Object lock = new Object();

    private boolean closed;
    private boolean submitted;
    private boolean reported;
    private volatile @Nullable OutgoingStream connecting;
    private volatile @Nullable OutgoingStream up;
    private volatile long wantedNanos;
    private volatile long tickedNanos;
    private volatile long processId;

    /** Owned by the timer. */
    private OptionalLong roundTripNanos = OptionalLong.empty();

    public PeerLink(NodeId peer, LinkSetup setup, BiConsumer<NodeId, Integer> onUp, Runnable onDown) {
        this.peer = peer;
        this.setup = setup;
        this.onUp = onUp;
        this.onDown = onDown;
        this.metrics = setup.metrics().peer(peer);
        this.down = new RemotingException("link to " + peer + " is down", null, false, false);
        this.backoff = Backoff.withEqualJitter(
                Duration.ofMillis(50),
                Duration.ofSeconds(1),
                setup.environment().random());
        this.wantedNanos = setup.time().nanoTime();
        this.tickedNanos = wantedNanos;
        this.hearing = new Hearing(wantedNanos);
        this.detector = new FailureDetector(wantedNanos);
        metrics.gauges(() -> isUp() ? 1 : 0, this::queuedBytes);
    }

    public boolean isUp() {
        return up != null;
    }

    /** Whether the peer wants no leadership handed to it. */
    public boolean isReluctant() {
        OutgoingStream stream = up;
        return stream != null && stream.isReluctant();
    }

    /** Whether the peer does not serve clients yet. */
    public boolean isStarting() {
        OutgoingStream stream = up;
        return stream != null && stream.isStarting();
    }

    /** Changes when the peer restarts; 0 if its release does not tell. */
    public long processId() {
        return processId;
    }

    /** What the peer reported last on the stream that is up. */
    public Optional<NodeLatency> latency() {
        return stream().flatMap(OutgoingStream::latency);
    }

    /** The shortest round trip since the last call, or else the last result; empty for an unreachable peer. */
    OptionalLong sampleRoundTripNanos(long nowNanos) {
        OutgoingStream stream = up;
        if (stream == null || hearing.isLost(nowNanos)) {
            roundTripNanos = OptionalLong.empty();
        } else {
            stream.takeRoundTripNanos().ifPresent(nanos -> roundTripNanos = OptionalLong.of(nanos));
        }
        return roundTripNanos;
    }

    public Hearing hearing() {
        return hearing;
    }

    public FailureDetector detector() {
        return detector;
    }

    /** Whether some group has asked for the link lately. */
    public boolean isWanted(long nowNanos) {
        return nowNanos - wantedNanos < WANTED_NANOS;
    }

    /** Whether nothing is heard of a peer that somebody wants to hear. */
    public boolean isUnheard(long nowNanos) {
        return isWanted(nowNanos) && hearing.isUnheard(nowNanos);
    }

    /** Asks for the link; starts to connect in the background if nothing does yet. */
    public void want() {
        wantedNanos = setup.time().nanoTime();
        if (up == null && connecting == null && claim()) {
            submit(0);
        }
    }

    /** True for the one caller that has to submit the next attempt; a pause that is running counts as submitted. */
    private boolean claim() {
        synchronized (lock) {
            boolean free = !closed && !submitted && up == null && connecting == null;
            submitted |= free;
            return free;
        }
    }

    /**
     * Sends a request; the callback runs exactly once unless this throws.
     *
     * @throws RemotingException at once when the link is down or full
     */
    public void invoke(RaftMessage message, InvokeCallback callback, long timeoutMs) throws RemotingException {
        OutgoingStream stream = up;
        if (stream == null) {
            want();
            metrics.invocationFailed();
            throw down;
        }
        wantedNanos = setup.time().nanoTime();
        try {
            stream.call(message, callback, timeoutMs);
        } catch (RemotingException e) {
            metrics.invocationFailed();
            throw e;
        }
    }

    /** Tells the peer of a commit; lost when the link is down, since the next append or heartbeat tells it anyway. */
    public void push(CommitPush push) {
        stream().ifPresent(stream -> stream.push(push));
    }

    /** Sends a frame that has no answer; lost when the link is down. */
    public void tell(LinkFrame frame) {
        stream().ifPresent(stream -> stream.tell(frame));
    }

    /** The stream that is up. */
    public Optional<OutgoingStream> stream() {
        return Optional.ofNullable(up);
    }

    public void tick(long nowNanos, boolean stalled) {
        if (stalled) {
            hearing.stalled(tickedNanos, nowNanos);
            detector.received(nowNanos);
        }
        tickedNanos = nowNanos;
        OutgoingStream stream = up != null ? up : connecting;
        if (stream != null) {
            stream.tick(nowNanos, stalled);
        }
    }

    private void submit(long delayMillis) {
        try {
            setup.threads()
                    .timer
                    .schedule(() -> setup.threads().control.execute(this::connect), delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // Closed.
        }
    }

    private void connect() {
        long patience;
        synchronized (lock) {
            patience = patienceMillis(setup.config().connectTimeout().toMillis(), backoff.failures());
        }
        OutgoingStream stream = newStream(patience);
        boolean refused;
        long pause = -1;
        synchronized (lock) {
            submitted = false;
            refused = closed;
            connecting = closed ? null : stream;
            if (stream == null) {
                pause = pause();
            }
        }
        if (refused && stream != null) {
            stream.end(new RemotingException("the links are closed"));
        } else if (stream != null) {
            stream.start();
        } else if (pause >= 0) {
            submit(pause);
        }
    }

    /** Under the lock: claims the next attempt and says how long to wait for it; negative when nobody wants it. */
    private long pause() {
        boolean wanted = setup.time().nanoTime() - wantedNanos < WANTED_NANOS;
        if (closed || !wanted) {
            return -1;
        }
        submitted = true;
        return backoff.next().toMillis();
    }

    private @Nullable OutgoingStream newStream(long patienceMillis) {
        Optional<String> address = setup.environment().directory().apply(peer);
        // A group may still name an earlier storage of this very node: there is nobody to connect to.
        if (address.isEmpty() || peer.equals(setup.config().self())) {
            return null;
        }
        try {
            ManagedChannel channel = setup.environment().channels().apply(address.get());
            return new OutgoingStream(peer, channel, setup, metrics, this, patienceMillis);
        } catch (RuntimeException e) {
            log.warn("no channel to {} at {}", peer, address.get(), e);
            return null;
        }
    }

    @Override
    public void opened(OutgoingStream stream, LinkHello hello) {
        synchronized (lock) {
            if (closed || connecting != stream) {
                return;
            }
            connecting = null;
            processId = hello.getProcessId();
            up = stream;
            detector.outbound(true);
            reported = false;
            backoff.reset();
        }
        log.info("link to {} is up", peer);
        onUp.accept(peer, (int) hello.getStorageIncarnation());
    }

    @Override
    public void ended(OutgoingStream stream, Throwable cause) {
        boolean report;
        long pause;
        synchronized (lock) {
            if (closed || (up != stream && connecting != stream)) {
                return;
            }
            report = !reported;
            reported = true;
            up = null;
            detector.outbound(false);
            connecting = null;
            pause = pause();
        }
        if (report) {
            log.info("link to {} is down: {}", peer, cause.getMessage());
            onDown.run();
        }
        if (pause >= 0) {
            submit(pause);
        }
    }

    @Override
    public void heard(long nowNanos) {
        hearing.heard(nowNanos);
    }

    @Override
    public void received(long nowNanos) {
        hearing.received(nowNanos);
        detector.received(nowNanos);
    }

    @Override
    public void said(long nowNanos, List<String> unheard) {
        hearing.said(nowNanos, unheard);
    }

    public long queuedBytes() {
        OutgoingStream stream = up;
        return stream == null ? 0 : stream.queuedBytes();
    }

    public void close() {
        OutgoingStream stream;
        synchronized (lock) {
            closed = true;
            stream = up != null ? up : connecting;
            up = null;
            connecting = null;
        }
        if (stream != null) {
            stream.end(new RemotingException("the links are closed"));
        }
    }

    /**
     * The timeout of the next attempt to connect: half as much again after each failure, at most 2.5 times the first.
     * Connecting is slow when all nodes start at once, and giving up early only adds attempts.
     */
    static long patienceMillis(long first, int failures) {
        return first + first / 2 * Math.min(failures, 3);
    }
}
