package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.skein.core.ByteBudget;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.Beat;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.LinkFrames;
import dev.skein.proto.replication.v1.LinkHello;
import dev.skein.replication.jraft.RaftPeers;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Another node's stream to this one: its requests come in, our responses go out. gRPC calls it serially. */
public final class InboundLink implements StreamObserver<LinkFrames> {

    private static final Logger log = LoggerFactory.getLogger(InboundLink.class);

    private final LinkSetup setup;
    private final ServerCallStreamObserver<LinkFrames> responses;
    private final BiConsumer<InboundLink, LinkFrame> requests;
    private final InboundLinks links;
    private final ByteBudget budget = new ByteBudget(LinkLimits.INBOUND_BYTES_MAX);
    private final Beats beats = new Beats();
    /** The beginning of a frame that a later message completes. */
    private ByteString fragments = ByteString.EMPTY;

    private volatile Executor eventLoop;
    private volatile boolean closed;
    private volatile @Nullable PeerId peer;
    private volatile @Nullable LinkWriter writer;
    private volatile @Nullable FailureDetector detector;
    private volatile LinkMetrics.@Nullable Peer metrics;

    public InboundLink(
            LinkSetup setup,
            ServerCallStreamObserver<LinkFrames> responses,
            BiConsumer<InboundLink, LinkFrame> requests,
            InboundLinks links) {
        this.setup = setup;
        this.responses = responses;
        this.requests = requests;
        this.links = links;
        this.eventLoop = setup.environment().eventLoop().get();
        responses.setOnReadyHandler(this::ready);
        responses.setOnCancelHandler(this::endedByPeer);
    }

    private void ready() {
        LinkWriter current = writer;
        if (current != null) {
            current.ready();
        }
    }

    /** The Raft identity of the node at the other end. */
    public PeerId peer() {
        return Objects.requireNonNull(peer, "known after the hello");
    }

    @Override
    public void onNext(LinkFrames message) {
        if (closed) {
            return;
        }
        if (peer == null ? !greet(message.getHello()) : closeIfFenced(peer())) {
            return;
        }
        long now = setup.time().nanoTime();
        detector().received(now);
        detector()
                .reported(
                        now,
                        !message.getUnheardList().contains(setup.config().self().value()));
        setup.answerTimes().told(RaftPeers.node(peer()), message.getAnswerMillis());
        metrics().received(message.getFramesCount(), message.getSerializedSize());
        message.getFramesList().forEach(frame -> handle(frame.getAfterFragments() ? joined(frame) : frame));
        fragments = fragments.concat(message.getFragment());
        if (fragments.size() > Limits.GRPC_MESSAGE_BYTES_MAX) {
            close(Status.RESOURCE_EXHAUSTED.withDescription(
                    Checks.text("bytes of fragments", fragments.size(), "at most " + Limits.GRPC_MESSAGE_BYTES_MAX)));
        }
    }

    private LinkFrame joined(LinkFrame last) {
        LinkFrame whole =
                last.toBuilder().setBody(fragments.concat(last.getBody())).build();
        fragments = ByteString.EMPTY;
        return whole;
    }

    private boolean closeIfFenced(PeerId sender) {
        boolean fenced =
                setup.fence().get().excludes(RaftPeers.node(sender).value(), RaftPeers.storageIncarnation(sender));
        if (fenced) {
            close(Status.FAILED_PRECONDITION.withDescription(LinkFence.REFUSAL));
        }
        return fenced;
    }

    private boolean greet(LinkHello hello) {
        NodeId node;
        PeerId greeted;
        try {
            node = check(hello);
            greeted = RaftPeers.peer(node, Math.toIntExact(hello.getStorageIncarnation()));
        } catch (IllegalArgumentException | ArithmeticException e) {
            log.warn("link refused: {}", e.getMessage());
            close(Status.FAILED_PRECONDITION.withDescription(e.getMessage()));
            return false;
        }
        if (closeIfFenced(greeted)) {
            return false;
        }
        if (!setup.fence().get().admits(hello)) {
            close(Status.FAILED_PRECONDITION.withDescription("this is not the storage that was called"));
            return false;
        }
        metrics = setup.metrics().peer(node);
        eventLoop = setup.environment().eventLoop().get();
        peer = greeted;
        detector = links.replace(node, this);
        if (detector == null) {
            close(Status.RESOURCE_EXHAUSTED.withDescription("too many links"));
            return false;
        }
        responses.onNext(
                LinkFrames.newBuilder().setHello(OutgoingStream.hello(setup)).build());
        writer = new LinkWriter(responses, eventLoop, setup, 0, metrics(), this::broken);
        return true;
    }

    private NodeId check(LinkHello hello) {
        String cluster = setup.config().clusterId();
        OutgoingStream.checkVersions(hello);
        Checks.check(
                cluster.equals(hello.getClusterId()), "clusterId of " + hello.getNode(), hello.getClusterId(), cluster);
        NodeId node = new NodeId(hello.getNode());
        Checks.check(!node.equals(setup.config().self()), "node", node, "another node than this one");
        return node;
    }

    private void handle(LinkFrame frame) {
        switch (frame.getKind()) {
            case PING -> reply(frame, RaftResponses.error(RaftError.SUCCESS, ""));
            case BEAT -> beat(frame);
            case SLEEP -> sleep(frame);
            case WAKE -> beats.end(frame.getCallId());
            default -> dispatch(frame);
        }
    }

    private void beat(LinkFrame frame) {
        detector().beat(setup.time().nanoTime(), promisedNanos(frame));
        boolean fit = setup.disk().takesRequests();
        if (fit) {
            beats.record(System.nanoTime());
        }
        reply(frame, RaftResponses.error(fit ? RaftError.SUCCESS : RaftError.EBUSY, ""));
    }

    private static long promisedNanos(LinkFrame beat) {
        try {
            return TimeUnit.MILLISECONDS.toNanos(
                    Integer.toUnsignedLong(Beat.parseFrom(beat.getBody()).getNextMillis()));
        } catch (InvalidProtocolBufferException promisesNothing) {
            return 0;
        }
    }

    /** Registers the sleep before its handler runs, so that a WAKE cannot overtake it. */
    private void sleep(LinkFrame frame) {
        if (beats.sleeping() >= LinkLimits.CALLS_MAX) {
            busy(frame);
            return;
        }
        beats.begin(frame.getCallId(), () -> {});
        dispatch(frame);
    }

    /** The sleep that a frame has begun; null once it has ended. */
    public @Nullable Sleep sleepOf(LinkFrame frame) {
        return beats.find(frame.getCallId());
    }

    void tick() {
        beats.check();
    }

    private void dispatch(LinkFrame frame) {
        if (!budget.take(cost(frame))) {
            busy(frame);
            return;
        }
        try {
            requests.accept(this, frame);
        } catch (RejectedExecutionException e) {
            release(frame);
            busy(frame);
        }
    }

    private void busy(LinkFrame frame) {
        refused();
        reply(frame, RaftResponses.error(RaftError.EBUSY, "too many pending requests"));
    }

    /** Answers a request, from any thread; a push has no answer. */
    public void reply(LinkFrame request, Message response) {
        if (request.getKind() == LinkFrame.Kind.SLEEP) {
            beats.end(request.getCallId());
        }
        LinkWriter current = writer;
        if (request.getCallId() == 0 || current == null || closed) {
            return;
        }
        if (!current.send(RaftResponses.frame(request.getCallId(), response))) {
            // A peer that takes no responses: without its answer a call would only time out, so make that visible.
            broken(Status.RESOURCE_EXHAUSTED
                    .withDescription("responses pile up")
                    .asRuntimeException());
        }
    }

    /** A request left the waiting room. */
    public void release(LinkFrame request) {
        budget.giveBack(cost(request));
    }

    private static long cost(LinkFrame request) {
        return (long) request.getBody().size() + LinkLimits.FRAME_OVERHEAD_BYTES;
    }

    public void refused() {
        metrics().requestRefused();
    }

    private LinkMetrics.Peer metrics() {
        return Objects.requireNonNull(metrics, "known after the hello");
    }

    private FailureDetector detector() {
        return Objects.requireNonNull(detector, "known after the hello");
    }

    private void broken(Throwable cause) {
        close(Status.fromThrowable(cause));
    }

    void close(Status status) {
        if (!closed) {
            closed();
            onWriter(() -> responses.onError(status.asRuntimeException()));
        }
    }

    /** Only the writer's thread sends, so this can't collide with a message. */
    private void onWriter(Runnable last) {
        try {
            eventLoop.execute(() -> {
                try {
                    last.run();
                } catch (RuntimeException e) {
                    log.debug("link was already closed", e);
                }
            });
        } catch (RejectedExecutionException e) {
            // The links are closed; the gRPC server ends what is left.
        }
    }

    private void endedByPeer() {
        FailureDetector ofPeer = detector;
        if (ofPeer != null) {
            links.broke(this, ofPeer);
        }
        closed();
    }

    private void closed() {
        closed = true;
        links.remove(this);
        beats.close();
    }

    @Override
    public void onError(Throwable cause) {
        endedByPeer();
    }

    @Override
    public void onCompleted() {
        closed();
        onWriter(responses::onCompleted);
    }
}
