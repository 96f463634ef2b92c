package dev.skein.server.admin;

import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import dev.skein.proto.admin.v1.GetBalancerRequest;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.replication.Balancing;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.balance.BalancerRules;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.Reply;
import io.grpc.stub.StreamObserver;

/** Reports the balancer's status, and commits its settings. Never blocks. */
public final class BalancerService extends BalancerGrpc.BalancerImplBase {

    private final Replication replication;
    private final ControlPlane control;

    public BalancerService(Replication replication, ControlPlane control) {
        this.replication = replication;
        this.control = control;
    }

    @Override
    public void getBalancer(GetBalancerRequest request, StreamObserver<BalancerStatus> caller) {
        Reply.now(caller, () -> balancing().status());
    }

    @Override
    public void configureBalancer(ConfigureBalancerRequest request, StreamObserver<BalancerStatus> caller) {
        Reply.async(caller, () -> {
            BalancerRules.check(request);
            Balancing balancing = balancing();
            return control.propose(ControlCommand.newBuilder().setConfigureBalancer(request))
                    .thenApply(committed -> balancing.status());
        });
    }

    private Balancing balancing() {
        return replication
                .balancing()
                .orElseThrow(() -> new ReplicationException(
                        Reason.REASON_STARTING, "this node is starting or quarantined; ask another node"));
    }
}
