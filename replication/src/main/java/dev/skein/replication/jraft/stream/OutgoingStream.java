package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.core.SendWindow;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.LinkFrames;
import dev.skein.proto.replication.v1.LinkHello;
import dev.skein.proto.replication.v1.NodeLatency;
import dev.skein.proto.replication.v1.RaftLinkGrpc;
import dev.skein.wire.ByteProgress;
import dev.skein.wire.SocketBytes;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a stream to a peer, from connecting to its end. It is never reused: the channel is shut down with it, because a
 * channel that went silent may take far longer to notice than a new one needs to connect.
 */
public final class OutgoingStream implements ClientResponseObserver<LinkFrames, LinkFrames> {

    public static final int VERSION = 1;

    private static final InvokeCallback IGNORE = new InvokeCallback() {
        @Override
        public void complete(@Nullable Object result, @Nullable Throwable failure) {}

        @Override
        public Executor executor() {
            return Runnable::run;
        }
    };

    /** What becomes of the stream, at most once each, and what it brings; called from any thread. */
    interface Owner {
        void opened(OutgoingStream stream, LinkHello hello);

        void ended(OutgoingStream stream, Throwable cause);

        /** Something has arrived from the peer. */
        void received(long nowNanos);

        /** The peer has responded in time, so the link works in both directions. */
        void heard(long nowNanos);

        /** The peer said of whom it hears nothing. */
        void said(long nowNanos, List<String> unheard);
    }

    private final NodeId peer;
    private final long patienceMillis;
    private final LinkConfig config;
    private final ManagedChannel channel;
    private final TimeSource time;
    private final LinkSetup setup;
    private final Supplier<Executor> eventLoops;
    private final LinkMetrics.Peer metrics;
    private final Owner owner;
    private final PendingCalls calls;
    private final ByteProgress arriving;
    private final SendWindow window = new SendWindow();
    private final Beats beats = new Beats();
    private final BeatSender beatSender;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final long startedNanos;
    private long peerIncarnation;
    private volatile boolean open;
    private volatile boolean peerSleeps;
    private volatile long heardNanos;
    private volatile long reachedNanos;
    private volatile long pingedNanos;
    private volatile boolean reluctant;
    private volatile boolean starting;
    private volatile @Nullable NodeLatency latency;
    private volatile @Nullable ClientCallStreamObserver<LinkFrames> requests;
    private volatile @Nullable LinkWriter writer;
    private volatile @Nullable Executor eventLoop;

    /** @param patienceMillis from starting to connect to the peer's hello */
    OutgoingStream(
            NodeId peer,
            ManagedChannel channel,
            LinkSetup setup,
            LinkMetrics.Peer metrics,
            Owner owner,
            long patienceMillis) {
        this.peer = peer;
        this.patienceMillis = patienceMillis;
        this.config = setup.config();
        this.channel = channel;
        this.time = setup.time();
        this.setup = setup;
        this.eventLoops = setup.environment().eventLoop();
        this.metrics = metrics;
        this.owner = owner;
        this.calls = new PendingCalls(peer.value(), setup.threads().control, setup.answerTimes());
        this.arriving = new ByteProgress(SocketBytes.counter(channel));
        this.beatSender = new BeatSender(setup.threads().timer, setup.disk(), beats, this::probe);
        this.startedNanos = time.nanoTime();
        this.heardNanos = startedNanos;
        this.reachedNanos = startedNanos;
    }

    /** Starts to connect; the owner hears of the outcome. */
    void start() {
        try {
            RaftLinkGrpc.newStub(channel)
                    .withMaxInboundMessageSize(Limits.GRPC_MESSAGE_BYTES_MAX)
                    .withExecutor(Runnable::run)
                    .link(this)
                    .onNext(LinkFrames.newBuilder().setHello(callersHello()).build());
        } catch (RuntimeException e) {
            end(e);
        }
    }

    /** Throws {@link IllegalArgumentException} unless the other end speaks a version that this one speaks. */
    static void checkVersions(LinkHello hello) {
        Checks.check(hello.getVersion() == VERSION, "link version", hello.getVersion(), String.valueOf(VERSION));
    }

    private LinkHello callersHello() {
        LinkHello.Builder hello = hello(setup).toBuilder();
        setup.fence().get().describeCallee(peer, hello);
        return hello.build();
    }

    static LinkHello hello(LinkSetup setup) {
        LinkConfig config = setup.config();
        return LinkHello.newBuilder()
                .setVersion(VERSION)
                .setSleeps(true)
                .setJoinsFragments(true)
                .setProcessId(setup.processId())
                .setClusterId(config.clusterId())
                .setNode(config.self().value())
                .setStorageIncarnation(config.storageIncarnation())
                .build();
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<LinkFrames> stream) {
        requests = stream;
        stream.setOnReadyHandler(this::ready);
    }

    private void ready() {
        LinkWriter current = writer;
        if (current != null) {
            current.ready();
        }
    }

    /** Queues a request; the callback runs exactly once unless this throws. */
    void call(RaftMessage message, InvokeCallback callback, long timeoutMs) throws RemotingException {
        long deadline = time.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        long id = calls.add(message.kind(), callback, deadline);
        LinkWriter current = writer;
        if ((current == null || !current.send(message.frame(id))) && calls.withdraw(id)) {
            throw new RemotingException("send queue to " + peer + " is full");
        }
    }

    /** Whether the peer's release lets groups sleep. */
    public boolean allowsSleep() {
        return peerSleeps;
    }

    /** Sends a periodic heartbeat whose response the follower holds while it sleeps. Otherwise like {@link #call}. */
    public Sleep sleep(RaftMessage heartbeat, InvokeCallback callback, int intervalMillis) throws RemotingException {
        long id = calls.add(LinkFrame.Kind.SLEEP, callback, 0);
        Sleep sleep = beats.begin(id, () -> {
            if (calls.isSleeping(id)) {
                sendOrEnd(new RaftMessage(LinkFrame.Kind.WAKE, "", ByteString.EMPTY).frame(id));
            }
        });
        sendOrEnd(new RaftMessage(LinkFrame.Kind.SLEEP, heartbeat.group(), heartbeat.body()).frame(id));
        beatSender.sendEvery(TimeUnit.MILLISECONDS.toNanos(intervalMillis));
        return sleep;
    }

    /** Sends beats at least this often during the next election timeout, so that the peer notices a failure early. */
    public void beatEvery(int intervalMillis, int electionTimeoutMillis) {
        if (peerSleeps) {
            beatSender.sendEvery(
                    TimeUnit.MILLISECONDS.toNanos(intervalMillis),
                    TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis));
        }
    }

    /** Both ends must agree on who sleeps, so these frames are never dropped from a stream that goes on. */
    private void sendOrEnd(LinkFrame frame) {
        LinkWriter current = writer;
        if (current == null || !current.send(frame)) {
            end(new RemotingException("send queue to " + peer + " is full"));
        }
    }

    /** Queues a frame that has no answer; lost when the queue is full. */
    void tell(LinkFrame frame) {
        LinkWriter current = writer;
        if (current != null) {
            current.send(frame);
        }
    }

    /** Sends held heartbeats now. */
    public void flush() {
        LinkWriter current = writer;
        if (current != null) {
            current.flush();
        }
    }

    void push(CommitPush push) {
        LinkWriter current = writer;
        if (current != null) {
            current.push(push);
        }
    }

    @Override
    public void onNext(LinkFrames message) {
        if (!open) {
            peerIncarnation = message.getHello().getStorageIncarnation();
        }
        if (setup.fence().get().excludes(peer.value(), peerIncarnation)) {
            end(new RemotingException(peer + " was fenced by a forced recovery"));
            return;
        }
        heard();
        boolean timely = !open;
        if (!open) {
            open(message);
        }
        reluctant = message.getReluctant();
        starting = message.getStarting();
        owner.said(heardNanos, message.getUnheardList());
        if (message.hasLatency()) {
            latency = message.getLatency();
        }
        metrics.received(message.getFramesCount(), message.getSerializedSize());
        for (LinkFrame frame : message.getFramesList()) {
            if (frame.getCallId() == LinkWriter.PROBE_CALL) {
                window.acknowledge(heardNanos).ifPresent(calls::advanced);
                ready();
            }
            timely |= calls.answer(frame);
            beats.end(frame.getCallId());
        }
        if (timely) {
            reachedNanos = heardNanos;
            owner.heard(reachedNanos);
        } else {
            calls.takeLateProofNanos().ifPresent(owner::heard);
        }
    }

    private void open(LinkFrames message) {
        LinkHello hello = message.getHello();
        try {
            checkVersions(hello);
            Checks.check(peer.value().equals(hello.getNode()), "node at the other end", hello.getNode(), peer.value());
            Checks.check(
                    config.clusterId().equals(hello.getClusterId()),
                    "clusterId of " + peer,
                    hello.getClusterId(),
                    config.clusterId());
        } catch (IllegalArgumentException e) {
            end(e);
            return;
        }
        Executor loop = eventLoops.get();
        eventLoop = loop;
        LinkWriter paced = new LinkWriter(
                Objects.requireNonNull(requests),
                loop,
                setup,
                config.heartbeatHold().toNanos(),
                metrics,
                this::end);
        paced.pace(window, hello.getJoinsFragments());
        writer = paced;
        peerSleeps = hello.getSleeps();
        open = true;
        owner.opened(this, hello);
    }

    /** Expires calls, asks a silent peer for a sign of life, gives up on one that stays silent. */
    void tick(long nowNanos, boolean stalled) {
        if (stalled) {
            heardNanos = nowNanos;
        }
        if (arriving.take()) {
            heard();
        }
        calls.expire(nowNanos);
        beats.check();
        long silence = nowNanos - heardNanos;
        if (!open && nowNanos - startedNanos > TimeUnit.MILLISECONDS.toNanos(patienceMillis)) {
            end(new RemotingException("no hello from " + peer + " within " + patienceMillis + " ms"));
        } else if (open && silence > config.silenceMax().toNanos()) {
            end(new RemotingException("nothing received from " + peer + " for " + config.silenceMax()));
        } else if (open && nowNanos - reachedNanos > config.pingInterval().toNanos()) {
            ping(nowNanos);
        }
    }

    private void ping(long nowNanos) {
        if (nowNanos - pingedNanos < config.pingInterval().toNanos()) {
            return;
        }
        pingedNanos = nowNanos;
        probe(new RaftMessage(LinkFrame.Kind.PING, "", ByteString.EMPTY), IGNORE);
    }

    private void probe(RaftMessage message, InvokeCallback callback) {
        try {
            call(message, callback, config.silenceMax().toMillis());
        } catch (RemotingException e) {
            // The queue is full: silence will end the stream.
        }
    }

    @Override
    public void onError(Throwable cause) {
        if (LinkFence.REFUSAL.equals(Status.fromThrowable(cause).getDescription())) {
            setup.fence().get().refusedBy(peer);
        }
        end(cause);
    }

    @Override
    public void onCompleted() {
        end(new RemotingException("closed by " + peer));
    }

    /** Ends the stream once: fails what is in flight, shuts the channel, tells the owner. */
    void end(Throwable cause) {
        if (!ended.compareAndSet(false, true)) {
            return;
        }
        calls.end(new RemotingException("link to " + peer + " is down: " + cause.getMessage(), cause));
        beats.close();
        ClientCallStreamObserver<LinkFrames> stream = requests;
        // gRPC throws if a call is cancelled while another thread starts it. Closing the channel ends that one.
        if (stream != null && open) {
            stream.cancel("link ended", cause);
        }
        channel.shutdownNow();
        owner.ended(this, cause);
    }

    private void heard() {
        arriving.reset();
        heardNanos = time.nanoTime();
        owner.received(heardNanos);
    }

    /** Whether the peer said last that it wants no leadership. */
    boolean isReluctant() {
        return reluctant;
    }

    boolean isStarting() {
        return starting;
    }

    Optional<NodeLatency> latency() {
        return Optional.ofNullable(latency);
    }

    OptionalLong takeRoundTripNanos() {
        return calls.takeRoundTripNanos();
    }

    /** The event loop that writes this stream; null until it is open. */
    public @Nullable Executor eventLoop() {
        return eventLoop;
    }

    public ManagedChannel channel() {
        return channel;
    }

    long queuedBytes() {
        LinkWriter current = writer;
        return current == null ? 0 : current.queuedBytes();
    }
}
