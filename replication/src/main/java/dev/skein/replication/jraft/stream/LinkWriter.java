package dev.skein.replication.jraft.stream;

import com.google.protobuf.ByteString;
import dev.skein.core.SendWindow;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.LinkFrames;
import io.grpc.stub.CallStreamObserver;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The only writer of one stream's frames. Whatever waits is sent in one message as soon as the stream is ready; a heartbeat on
 * an idle stream waits a moment for others. It writes on the connection's event loop. The hello is sent before the writer starts.
 */
final class LinkWriter {

    /** The call id of the window's probes. They are pings, so every release answers them. */
    static final long PROBE_CALL = Long.MAX_VALUE;

    private static final LinkFrame PROBE = new RaftMessage(LinkFrame.Kind.PING, "", ByteString.EMPTY).frame(PROBE_CALL);

    private final CallStreamObserver<LinkFrames> stream;
    private final FrameQueue queue =
            new FrameQueue(LinkLimits.CONTROL_QUEUE_BYTES_MAX, LinkLimits.DATA_QUEUE_BYTES_MAX);
    private final LinkSetup setup;
    private final long heartbeatHoldNanos;
    private final LinkMetrics.Peer metrics;
    private final Consumer<Throwable> onFailure;
    private final SerialTask drain;
    private final AtomicBoolean holding = new AtomicBoolean();

    /** Null for responses, which the caller paces by its requests. */
    private volatile @Nullable SendWindow window;

    private volatile boolean splits;

    LinkWriter(
            CallStreamObserver<LinkFrames> stream,
            Executor eventLoop,
            LinkSetup setup,
            long heartbeatHoldNanos,
            LinkMetrics.Peer metrics,
            Consumer<Throwable> onFailure) {
        this.stream = stream;
        this.setup = setup;
        this.heartbeatHoldNanos = heartbeatHoldNanos;
        this.metrics = metrics;
        this.onFailure = onFailure;
        this.drain = new SerialTask(eventLoop, this::drain);
    }

    /** Paces appends by a window. Call it before the first frame is queued. */
    void pace(SendWindow by, boolean peerJoinsFragments) {
        splits = peerJoinsFragments;
        window = by;
    }

    /** Queues a frame; false when the queue is full. */
    boolean send(LinkFrame frame) {
        if (!queue.offer(frame)) {
            return false;
        }
        if (frame.getKind() == LinkFrame.Kind.HEARTBEAT || frame.getKind() == LinkFrame.Kind.SLEEP) {
            hold();
        } else {
            drain.signal();
        }
        return true;
    }

    void push(CommitPush push) {
        queue.push(push);
        if (push.urgent()) {
            drain.signal();
        }
    }

    /** Sends held heartbeats now. */
    void flush() {
        if (holding.get()) {
            drain.signal();
        }
    }

    /** The stream can take more. */
    void ready() {
        drain.signal();
    }

    long queuedBytes() {
        return queue.bytes();
    }

    private void hold() {
        if (heartbeatHoldNanos == 0) {
            drain.signal();
        } else if (holding.compareAndSet(false, true)) {
            try {
                setup.threads().timer.schedule(this::release, heartbeatHoldNanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                holding.set(false);
            }
        }
    }

    private void release() {
        holding.set(false);
        drain.signal();
    }

    private LinkFrames.Builder next() {
        SendWindow pace = window;
        long now = setup.time().nanoTime();
        FrameQueue.Batch batch =
                queue.poll(LinkLimits.MESSAGE_BYTES, pace == null ? Integer.MAX_VALUE : pace.room(now), splits);
        LinkFrames.Builder message =
                LinkFrames.newBuilder().addAllFrames(batch.frames()).setFragment(batch.fragment());
        if (pace != null && pace.send(batch.dataBytes(), batch.firstDataCall(), now)) {
            message.addFrames(PROBE);
        }
        return message;
    }

    private void drain() {
        try {
            while (stream.isReady()) {
                LinkFrames.Builder next = next();
                if (next.getFramesCount() == 0 && next.getFragment().isEmpty()) {
                    return;
                }
                setup.latency().own().ifPresent(next::setLatency);
                LinkFrames message = next.setReluctant(!setup.disk().wantsLeadership())
                        .setStarting(setup.starting().get())
                        .addAllUnheard(setup.unheard().get())
                        .setAnswerMillis((int) setup.answerTimes().typicalMillis())
                        .build();
                stream.onNext(message);
                metrics.sent(message.getFramesCount(), message.getSerializedSize());
            }
        } catch (RuntimeException e) {
            onFailure.accept(e);
        }
    }
}
