package dev.skein.replication.balance;

import dev.skein.proto.replication.v1.LoadReport;
import dev.skein.proto.replication.v1.NodeLoadGrpc;
import dev.skein.proto.replication.v1.ReportLoadRequest;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports this node's load, and receives the control leader's status. Never blocks. */
public final class NodeLoadService extends NodeLoadGrpc.NodeLoadImplBase {

    private final Supplier<Optional<Balancer>> balancer;

    /** @param balancer empty while the node starts, and on a quarantined node */
    public NodeLoadService(Supplier<Optional<Balancer>> balancer) {
        this.balancer = balancer;
    }

    @Override
    public void reportLoad(ReportLoadRequest request, StreamObserver<LoadReport> caller) {
        Optional<Balancer> running = balancer.get();
        if (running.isEmpty()) {
            caller.onError(
                    Status.UNAVAILABLE.withDescription("the node is starting").asRuntimeException());
            return;
        }
        caller.onNext(running.get().polled(request));
        caller.onCompleted();
    }
}
