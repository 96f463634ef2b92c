package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.AcknowledgedEntries;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.JoinRequest;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.proto.replication.v1.MembershipGrpc;
import dev.skein.proto.replication.v1.NodeAddress;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.PrepareFeatureLevelRequest;
import dev.skein.proto.replication.v1.PrepareFeatureLevelResponse;
import dev.skein.proto.replication.v1.ProposeRequest;
import dev.skein.proto.replication.v1.ProposeResponse;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers starting nodes. Stateless; called on gRPC's threads. */
public final class MembershipService extends MembershipGrpc.MembershipImplBase {

    private final Self self;
    private final Supplier<Optional<ControlGroup>> control;
    private final BooleanSupplier vouches;
    private final Function<String, Optional<NodeRecord>> linked;
    private final Function<NodeId, List<AcknowledgedEntries>> acknowledged;
    private final Function<PrepareFeatureLevelRequest, CompletableFuture<String>> prepare;

    /**
     * A service for one node.
     *
     * @param self what this node is
     * @param control the control group's replica here, once it runs
     * @param vouches whether this node took no part in anything, so that nothing can have been decided with it
     * @param linked what is registered of the node of a name to which there is a live link
     * @param acknowledged what leaders here have acknowledgements of from a node
     * @param prepare prepares this node for a feature level; completes with its Raft identity
     */
    public MembershipService(
            Self self,
            Supplier<Optional<ControlGroup>> control,
            BooleanSupplier vouches,
            Function<String, Optional<NodeRecord>> linked,
            Function<NodeId, List<AcknowledgedEntries>> acknowledged,
            Function<PrepareFeatureLevelRequest, CompletableFuture<String>> prepare) {
        this.prepare = prepare;
        this.self = self;
        this.control = control;
        this.vouches = vouches;
        this.linked = linked;
        this.acknowledged = acknowledged;
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinResponse> response) {
        if (!request.getClusterId().equals(self.clusterId())
                || !request.getConfigHash().equals(self.configHash())) {
            response.onError(Errors.toStatus(Errors.of(
                    Reason.REASON_CLUSTER_MISMATCH,
                    "cluster part of " + request.getNode() + "'s configuration: " + request.getClusterId() + " "
                            + request.getConfigHash() + " (expected: " + self.clusterId() + " " + self.configHash()
                            + ", as on " + self.node() + ")",
                    Map.of("node", self.node()))));
            return;
        }
        Optional<Error> tooOld =
                knownState().map(state -> FeatureGate.refusalOf(state, request.getNode(), request.getFeatureLevel()));
        if (tooOld.isPresent()) {
            response.onError(Errors.toStatus(tooOld.get()));
            return;
        }
        JoinResponse.Builder answer = JoinResponse.newBuilder().setNode(self.node());
        self.fence()
                .get()
                .ifPresent(fence -> answer.addAllFenced(fence.nodes()).setStorageIncarnation(fence.incarnation()));
        knownState()
                .map(KnownMembers::membership)
                .ifPresentOrElse(answer::setState, () -> answer.setFresh(vouches.getAsBoolean()));
        linked.apply(request.getNode())
                .filter(live -> isOther(live, request))
                .ifPresent(live -> answer.setLiveStorageId(live.getStorageId()));
        self.members()
                .reported(NodeAddress.newBuilder()
                        .setNode(request.getNode())
                        .setStorageId(request.getStorageId())
                        .setPeerAddress(request.getPeerAddress())
                        .build());
        self.address().get().ifPresent(answer::addAddresses);
        answer.addAllAddresses(self.members().reportedAddresses());
        if (!request.getFresh()) {
            answer.addAllAcknowledged(acknowledged.apply(new NodeId(request.getNode())));
        }
        response.onNext(answer.build());
        response.onCompleted();
    }

    // A copy of a storage has its id; what tells the two processes apart is where they listen.
    private static boolean isOther(NodeRecord live, JoinRequest request) {
        boolean elsewhere =
                !request.getPeerAddress().isEmpty() && !request.getPeerAddress().equals(live.getPeerAddress());
        return elsewhere || !live.getStorageId().equals(request.getStorageId());
    }

    private Optional<ControlState> knownState() {
        return control.get().map(ControlGroup::state).filter(state -> state.getVersion() > 0);
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeResponse> response) {
        Optional<ControlGroup> group = control.get();
        if (group.isEmpty()) {
            response.onError(Errors.toStatus(Errors.of(Reason.REASON_STARTING, self.node() + " is starting")));
            return;
        }
        respond(
                group.get().propose(request.getCommand()),
                version -> ProposeResponse.newBuilder().setVersion(version).build(),
                response);
    }

    @Override
    public void prepareFeatureLevel(
            PrepareFeatureLevelRequest request, StreamObserver<PrepareFeatureLevelResponse> response) {
        if (!request.getClusterId().equals(self.clusterId())) {
            response.onError(Errors.toStatus(Errors.of(
                    Reason.REASON_CLUSTER_MISMATCH,
                    Checks.text("cluster_id", request.getClusterId(), self.clusterId()))));
            return;
        }
        respond(
                prepare.apply(request),
                member -> PrepareFeatureLevelResponse.newBuilder()
                        .setMember(member)
                        .build(),
                response);
    }

    /** Ends a unary call with a result, or with the status of its failure. */
    public static <T, R> void respond(CompletableFuture<T> result, Function<T, R> message, StreamObserver<R> response) {
        result.whenComplete((value, failure) -> {
            if (failure == null) {
                response.onNext(message.apply(value));
                response.onCompleted();
            } else {
                response.onError(statusOf(failure));
            }
        });
    }

    private static Throwable statusOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof ReplicationException refused
                ? Errors.toStatus(refused.error())
                : Errors.toStatus(Errors.of(Reason.REASON_INTERNAL, String.valueOf(cause)));
    }

    /**
     * What a node is to those that ask.
     *
     * @param node its id
     * @param clusterId its cluster
     * @param configHash hash of its configuration's cluster part
     * @param fence whom it has fenced, once its storage is open
     * @param address where it listens, once its storage is open
     * @param members where it knows the others to be
     */
    public record Self(
            String node,
            String clusterId,
            String configHash,
            Supplier<Optional<Fence>> fence,
            Supplier<Optional<NodeAddress>> address,
            KnownMembers members) {}
}
