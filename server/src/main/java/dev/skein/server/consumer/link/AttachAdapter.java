package dev.skein.server.consumer.link;

import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.AttachWorker;
import dev.skein.proto.node.v1.EndLease;
import dev.skein.proto.node.v1.ExpiredLeases;
import dev.skein.proto.node.v1.GrantedLeases;
import dev.skein.proto.node.v1.LeaseAckResult;
import dev.skein.proto.node.v1.RemovedMessages;
import dev.skein.proto.node.v1.WorkerCommand;
import dev.skein.proto.node.v1.WorkerCommands;
import dev.skein.proto.node.v1.WorkerEvent;
import dev.skein.proto.node.v1.WorkerEvents;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.ShardWorker;
import dev.skein.replication.consumer.WorkerListener;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The leader's end of one Attach stream. Owned by its loop. */
final class AttachAdapter implements StreamObserver<WorkerCommands> {
    private static final long TICK_MILLIS = 500;

    /**
     * Ticks without a frame after which the caller counts as lost. Counting ticks keeps a pause of this process from
     * being blamed on the caller.
     */
    private static final int SILENT_TICKS_MAX = 6;

    private final LocalShards local;
    private final Loop loop;
    private final ServerCallStreamObserver<WorkerEvents> out;
    private final FrameBuffer<WorkerEvent> events;
    private final Map<Long, ShardWorker> workers = new HashMap<>();
    private int silentTicks;
    private boolean ended;

    private AttachAdapter(LocalShards local, Loop loop, ServerCallStreamObserver<WorkerEvents> out) {
        this.local = local;
        this.loop = loop;
        this.out = out;
        this.events = new FrameBuffer<>(loop, this::write);
    }

    static AttachAdapter open(LocalShards local, Loop loop, ServerCallStreamObserver<WorkerEvents> out) {
        AttachAdapter adapter = new AttachAdapter(local, loop, out);
        out.setOnCancelHandler(adapter::onCompleted);
        loop.schedule(TICK_MILLIS, adapter::tick);
        return adapter;
    }

    @Override
    public void onNext(WorkerCommands frame) {
        loop.execute(() -> received(frame));
    }

    @Override
    public void onError(Throwable failure) {
        onCompleted();
    }

    @Override
    public void onCompleted() {
        loop.execute(() -> end(Errors.of(Reason.REASON_NOT_LEADER, "the stream has ended")));
    }

    private void received(WorkerCommands frame) {
        silentTicks = 0;
        if (frame.getCommandsCount() == 0) {
            write(List.of());
        }
        try {
            for (int i = 0; i < frame.getCommandsCount() && !ended; i++) {
                run(frame.getCommands(i));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            end(Errors.of(Reason.REASON_PROTOCOL_VIOLATION, String.valueOf(malformed.getMessage())));
        }
    }

    private void run(WorkerCommand command) {
        ShardWorker worker = workers.get(command.getAttachment());
        if (worker == null) {
            if (command.hasAttach()) {
                attach(command.getAttachment(), command.getAttach());
            }
            return;
        }
        switch (command.getCommandCase()) {
            case CREDIT -> worker.credit(command.getCredit());
            case RECALL_CREDIT -> worker.recallCredit(command.getRecallCredit());
            case ACKNOWLEDGE -> worker.acknowledge(LeaseCodec.decode(command.getAcknowledge()));
            case REJECT -> {
                EndLease reject = command.getReject();
                worker.reject(reject.getLease(), Duration.ofMillis(reject.getDelayMs()), reject.getReason());
            }
            case RELEASE -> worker.release(command.getRelease(), Duration.ofMillis(command.getReleaseDelayMs()));
            case RETRY_WAITING -> worker.retryWaiting();
            case LEASE_MIN_MS -> worker.leaseAtLeast(Duration.ofMillis(command.getLeaseMinMs()));
            case ARRIVED ->
                worker.arrived(
                        command.getArrived().getThrough(), command.getArrived().getBytesLimit());
            case EXTEND ->
                worker.extend(
                        command.getExtend().getLease(),
                        Duration.ofMillis(command.getExtend().getDurationMs()));
            case DETACH -> worker.close(command.getDetach());
            case ATTACH, COMMAND_NOT_SET -> {}
        }
    }

    private void attach(long id, AttachWorker request) {
        ShardId shard = new ShardId(request.getNamespace(), request.getShard());
        EventPublisher listener = new EventPublisher(id);
        local.attach(shard, request.getGroup(), request.getWorker(), listener)
                .ifPresentOrElse(
                        worker -> workers.put(id, worker), () -> listener.ended(Optional.of(local.notLeader(shard))));
    }

    private void tick() {
        if (++silentTicks > SILENT_TICKS_MAX) {
            end(Errors.of(Reason.REASON_HEARTBEAT_TIMEOUT, "the calling node has sent no heartbeat"));
        } else if (!ended) {
            loop.schedule(TICK_MILLIS, this::tick);
        }
    }

    private void write(List<WorkerEvent> frame) {
        if (!ended && !out.isCancelled()) {
            out.onNext(WorkerEvents.newBuilder().addAllEvents(frame).build());
        }
    }

    private void end(Error reason) {
        if (!ended) {
            ended = true;
            workers.values().forEach(worker -> worker.close(true));
            workers.clear();
            out.onError(Errors.toStatus(reason));
        }
    }

    /** Called on the dispatcher's thread. */
    private final class EventPublisher implements WorkerListener {
        private final long attachment;

        EventPublisher(long attachment) {
            this.attachment = attachment;
        }

        @Override
        public void attached() {
            send(WorkerEvent.newBuilder().setAttached(true));
        }

        @Override
        public void leased(List<Lease> leases) {
            FrameBuffer.split(
                    leases.stream().map(LeaseCodec::encode).toList(),
                    part -> send(WorkerEvent.newBuilder()
                            .setLeased(GrantedLeases.newBuilder().addAllLeases(part))));
        }

        @Override
        public void acknowledged(AckResult result) {
            send(WorkerEvent.newBuilder()
                    .setAcknowledged(LeaseAckResult.newBuilder()
                            .setConfirmed(LeaseCodec.encode(result.confirmed()))
                            .setFenced(LeaseCodec.encode(result.fenced()))));
        }

        @Override
        public void expired(List<Long> leases) {
            send(WorkerEvent.newBuilder().setExpired(ExpiredLeases.newBuilder().addAllLeases(leases)));
        }

        @Override
        public void removed(long lease, List<Long> serials) {
            send(WorkerEvent.newBuilder()
                    .setRemoved(RemovedMessages.newBuilder().setLease(lease).addAllSerials(serials)));
        }

        @Override
        public void creditReturned(int messages) {
            send(WorkerEvent.newBuilder().setCreditReturned(messages));
        }

        @Override
        public void starved() {
            send(WorkerEvent.newBuilder().setStarved(true));
        }

        @Override
        public void ended(Optional<Error> error) {
            send(WorkerEvent.newBuilder().setEnded(error.orElse(Error.getDefaultInstance())));
            loop.execute(() -> workers.remove(attachment));
        }

        private void send(WorkerEvent.Builder event) {
            events.add(event.setAttachment(attachment).build());
        }
    }
}
