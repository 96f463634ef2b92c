package dev.skein.server.consumer.link;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ArrivedLeases;
import dev.skein.proto.node.v1.AttachWorker;
import dev.skein.proto.node.v1.EndLease;
import dev.skein.proto.node.v1.ExtendLease;
import dev.skein.proto.node.v1.LeasesGrpc;
import dev.skein.proto.node.v1.WorkerCommand;
import dev.skein.proto.node.v1.WorkerCommands;
import dev.skein.proto.node.v1.WorkerEvent;
import dev.skein.proto.node.v1.WorkerEvents;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.ShardWorker;
import dev.skein.replication.consumer.WorkerListener;
import dev.skein.server.peer.locate.RoundTrips;
import dev.skein.server.peer.locate.WatchedStream;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import dev.skein.wire.StreamFreshness;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One Attach stream to another node. It ends when the node is silent or no attachment is left, and is not used again.
 * Thread-safe: the stream is written on its loop, and listeners are called under the link's lock.
 *
 * <p>Leases that arrive after a stall wait until the link has caught up, because they may have ended meanwhile.
 * Events that end a lease or remove its messages overtake them, so that the listener knows before it acts.
 */
final class LeaderLink extends WatchedStream<WorkerCommands, WorkerEvents> {
    private final NodeId node;
    private final Loop loop;
    private final TimeSource time;
    private final StreamFreshness freshness;
    private final FrameBuffer<WorkerCommand> commands;
    private final Map<Long, WorkerListener> listeners = new HashMap<>();

    /** By attachment: leases that wait, and the events behind them. The {@code arrived} window limits them. */
    private final Map<Long, List<WorkerEvent>> held = new LinkedHashMap<>();

    private long lastAttachment;
    private volatile boolean closed;

    LeaderLink(NodeId node, ManagedChannel channel, Loop loop, TimeSource time, RoundTrips roundTrips) {
        this(node, events -> open(channel, events), loop, time, roundTrips);
    }

    LeaderLink(
            NodeId node,
            Function<LeaderLink, StreamObserver<WorkerCommands>> call,
            Loop loop,
            TimeSource time,
            RoundTrips roundTrips) {
        super(loop, time, roundTrips.silenceNanosMax(node));
        this.node = node;
        this.loop = loop;
        this.time = time;
        this.freshness = new StreamFreshness(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS), time.nanoTime());
        this.commands = new FrameBuffer<>(loop, this::write);
        loop.execute(() -> {
            resetSilence();
            start(events -> call.apply(this));
            watch();
        });
    }

    private static StreamObserver<WorkerCommands> open(ManagedChannel channel, LeaderLink link) {
        channel.resetConnectBackoff();
        link.countBytesOf(channel);
        return LeasesGrpc.newStub(channel).attach(link);
    }

    /** Empty if the link has ended. */
    synchronized Optional<ShardWorker> attach(AttachWorker request, WorkerListener listener) {
        if (closed) {
            return Optional.empty();
        }
        RemoteWorker worker = new RemoteWorker(++lastAttachment);
        listeners.put(worker.attachment, listener);
        worker.send(WorkerCommand.newBuilder().setAttach(request));
        return Optional.of(worker);
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    protected synchronized void received(WorkerEvents frame) {
        if (frame.getEventsCount() == 0) {
            freshness.answered(time.nanoTime());
        }
        frame.getEventsList().forEach(this::holdOrPass);
        if (freshness.isFresh(time.nanoTime())) {
            held.values().forEach(events -> events.forEach(this::pass));
            held.clear();
        } else if (freshness.needsPing(time.nanoTime())) {
            ping();
        }
    }

    private void holdOrPass(WorkerEvent event) {
        long id = event.getAttachment();
        if (event.hasEnded() && held.containsKey(id)) {
            held.remove(id).stream().filter(earlier -> !earlier.hasLeased()).forEach(this::pass);
        }
        boolean overtakes = event.hasExpired() || event.hasRemoved();
        if (event.hasLeased() || (held.containsKey(id) && !overtakes)) {
            held.computeIfAbsent(id, key -> new ArrayList<>()).add(event);
        } else {
            pass(event);
        }
    }

    private void pass(WorkerEvent event) {
        long id = event.getAttachment();
        WorkerListener listener = event.hasEnded() ? listeners.remove(id) : listeners.get(id);
        if (listener != null) {
            tell(listener, event);
        }
    }

    private synchronized void ping() {
        freshness.pinged(time.nanoTime());
        loop.execute(() -> write(List.of()));
    }

    @Override
    protected synchronized void ended() {
        closed = true;
        Error lost = Errors.of(Reason.REASON_NOT_LEADER, "the connection to node " + node + " was lost");
        listeners.values().forEach(listener -> listener.ended(Optional.of(lost)));
        listeners.clear();
        held.clear();
    }

    @Override
    protected void tick() {
        if (endIfUseless()) {
            cancel();
        } else {
            ping();
            watch();
        }
    }

    private synchronized boolean endIfUseless() {
        if (listeners.isEmpty() || isSilent()) {
            ended();
        }
        return closed;
    }

    private void write(List<WorkerCommand> frame) {
        if (!closed) {
            send(WorkerCommands.newBuilder().addAllCommands(frame).build());
        }
    }

    private static void tell(WorkerListener listener, WorkerEvent event) {
        switch (event.getEventCase()) {
            case ATTACHED -> listener.attached();
            case LEASED ->
                listener.leased(event.getLeased().getLeasesList().stream()
                        .map(LeaseCodec::decode)
                        .toList());
            case ACKNOWLEDGED ->
                listener.acknowledged(new AckResult(
                        LeaseCodec.decode(event.getAcknowledged().getConfirmed()),
                        LeaseCodec.decode(event.getAcknowledged().getFenced())));
            case EXPIRED -> listener.expired(event.getExpired().getLeasesList());
            case REMOVED ->
                listener.removed(
                        event.getRemoved().getLease(), event.getRemoved().getSerialsList());
            case CREDIT_RETURNED -> listener.creditReturned(event.getCreditReturned());
            case STARVED -> listener.starved();
            case ENDED ->
                listener.ended(
                        Optional.of(event.getEnded()).filter(error -> error.getReason() != Reason.REASON_UNSPECIFIED));
            case EVENT_NOT_SET -> {}
        }
    }

    private final class RemoteWorker implements ShardWorker {
        private final long attachment;

        RemoteWorker(long attachment) {
            this.attachment = attachment;
        }

        @Override
        public void credit(int messages) {
            send(WorkerCommand.newBuilder().setCredit(messages));
        }

        @Override
        public void recallCredit(int messages) {
            send(WorkerCommand.newBuilder().setRecallCredit(messages));
        }

        @Override
        public void acknowledge(List<Ack> acks) {
            send(WorkerCommand.newBuilder().setAcknowledge(LeaseCodec.encode(acks)));
        }

        @Override
        public void reject(long lease, Duration delay, String reason) {
            send(WorkerCommand.newBuilder()
                    .setReject(EndLease.newBuilder()
                            .setLease(lease)
                            .setDelayMs(delay.toMillis())
                            .setReason(reason)));
        }

        @Override
        public void release(long lease, Duration delay) {
            send(WorkerCommand.newBuilder().setRelease(lease).setReleaseDelayMs(delay.toMillis()));
        }

        @Override
        public void retryWaiting() {
            send(WorkerCommand.newBuilder().setRetryWaiting(true));
        }

        @Override
        public void leaseAtLeast(Duration lease) {
            send(WorkerCommand.newBuilder().setLeaseMinMs(lease.toMillis()));
        }

        @Override
        public void arrived(long lease, long bytesLimit) {
            send(WorkerCommand.newBuilder()
                    .setArrived(ArrivedLeases.newBuilder().setThrough(lease).setBytesLimit(bytesLimit)));
        }

        @Override
        public void extend(long lease, Duration duration) {
            send(WorkerCommand.newBuilder()
                    .setExtend(ExtendLease.newBuilder().setLease(lease).setDurationMs(duration.toMillis())));
        }

        @Override
        public void close(boolean failed) {
            send(WorkerCommand.newBuilder().setDetach(failed));
        }

        private void send(WorkerCommand.Builder command) {
            commands.add(command.setAttachment(attachment).build());
        }
    }
}
