package dev.skein.server.admin.plan;

import dev.skein.proto.admin.v1.PlanRequest;
import dev.skein.proto.admin.v1.PlanResponse;
import dev.skein.proto.admin.v1.PlanningGrpc;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.Balancing;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.server.peer.Reply;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.Executor;

/** The Planning service: any storage node answers. */
public final class PlanningService extends PlanningGrpc.PlanningImplBase {

    private final List<String> founding;
    private final Replication replication;
    private final Executor work;

    /**
     * @param founding the regions that the cluster was founded with
     * @param work computes the plans; refuses more than it can hold
     */
    public PlanningService(List<String> founding, Replication replication, Executor work) {
        this.founding = List.copyOf(founding);
        this.replication = replication;
        this.work = work;
    }

    @Override
    public void plan(PlanRequest request, StreamObserver<PlanResponse> caller) {
        Reply.async(caller, () -> {
            Balancing balancing = replication
                    .balancing()
                    .orElseThrow(() -> new ReplicationException(
                            Reason.REASON_NO_REPLICA, "this node runs no replicas; ask another node"));
            return balancing
                    .load()
                    .thenApplyAsync(load -> DryRun.run(request, replication.control(), founding, load), work);
        });
    }
}
