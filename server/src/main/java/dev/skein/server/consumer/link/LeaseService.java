package dev.skein.server.consumer.link;

import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.InspectShardRequest;
import dev.skein.proto.node.v1.InspectShardResponse;
import dev.skein.proto.node.v1.LeasesGrpc;
import dev.skein.proto.node.v1.WorkerCommands;
import dev.skein.proto.node.v1.WorkerEvents;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicInteger;

/** Serves other nodes' workers from the shards that this node leads. Thread-safe; never blocks. */
public final class LeaseService extends LeasesGrpc.LeasesImplBase {
    private final LocalShards local;
    private final Loops loops;
    private final AtomicInteger opened = new AtomicInteger();

    public LeaseService(LocalShards local, Loops loops) {
        this.local = local;
        this.loops = loops;
    }

    @Override
    public StreamObserver<WorkerCommands> attach(StreamObserver<WorkerEvents> observer) {
        var out = (ServerCallStreamObserver<WorkerEvents>) observer;
        return AttachAdapter.open(local, loops.here(opened.incrementAndGet()), out);
    }

    @Override
    public void inspectShard(InspectShardRequest request, StreamObserver<InspectShardResponse> out) {
        try {
            local.inspect(request).thenAccept(response -> {
                out.onNext(response);
                out.onCompleted();
            });
        } catch (IllegalArgumentException invalid) {
            out.onError(
                    Errors.toStatus(Errors.of(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()))));
        }
    }
}
