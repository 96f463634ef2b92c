package dev.skein.server.admin;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.HookReportsGrpc;
import dev.skein.proto.admin.v1.HooksGrpc;
import dev.skein.proto.admin.v1.ListHooksRequest;
import dev.skein.proto.admin.v1.ListHooksResponse;
import dev.skein.proto.admin.v1.RemoveHookRequest;
import dev.skein.proto.admin.v1.RemoveHookResponse;
import dev.skein.proto.admin.v1.ReportHooksRequest;
import dev.skein.proto.admin.v1.ReportHooksResponse;
import dev.skein.proto.admin.v1.RequiredHook;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChangeHooks;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.Reply;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Lists and removes the hooks that the cluster requires, and takes the reports of gateway-only nodes. Never blocks. */
public final class HooksService extends HooksGrpc.HooksImplBase {

    private final Replication replication;
    private final ControlPlane control;

    public HooksService(Replication replication, ControlPlane control) {
        this.replication = replication;
        this.control = control;
    }

    @Override
    public void listHooks(ListHooksRequest request, StreamObserver<ListHooksResponse> caller) {
        Reply.now(
                caller,
                () -> ListHooksResponse.newBuilder()
                        .addAllHooks(replication.control().getHooksList())
                        .build());
    }

    @Override
    public void removeHook(RemoveHookRequest request, StreamObserver<RemoveHookResponse> caller) {
        Reply.async(caller, () -> {
            FeatureGate.require(replication.control(), FeatureLevel.SAFE_DEFAULTS, "required hooks");
            RequiredHook hook = request.getHook();
            if (!replication.control().getHooksList().contains(hook)) {
                String shown = Printable.excerpt(hook.getEvent() + " " + hook.getChannels());
                throw new ReplicationException(
                        Reason.REASON_NOT_FOUND, Checks.text("hook", shown, "one that skein hooks list prints"));
            }
            return control.propose(ControlCommand.newBuilder()
                            .setChangeHooks(ChangeHooks.newBuilder().addRemoved(hook)))
                    .thenApply(committed -> RemoveHookResponse.getDefaultInstance());
        });
    }

    /** For the peer port. */
    public BindableService forPeers() {
        return new HookReportsGrpc.HookReportsImplBase() {
            @Override
            public void reportHooks(ReportHooksRequest request, StreamObserver<ReportHooksResponse> caller) {
                Reply.async(caller, () -> require(control, request));
            }
        };
    }

    static CompletableFuture<ReportHooksResponse> require(ControlPlane control, ReportHooksRequest report) {
        return control.propose(ControlCommand.newBuilder()
                        .setChangeHooks(ChangeHooks.newBuilder().addAllAdded(report.getHooksList())))
                .thenApply(committed -> ReportHooksResponse.getDefaultInstance());
    }
}
