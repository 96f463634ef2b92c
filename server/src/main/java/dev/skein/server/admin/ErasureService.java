package dev.skein.server.admin;

import com.google.common.cache.CacheBuilder;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.EraseRequest;
import dev.skein.proto.admin.v1.EraseResponse;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.EraseUserResponse;
import dev.skein.proto.admin.v1.ErasureGrpc;
import dev.skein.proto.admin.v1.PendingErasure;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.EraseOnNodeRequest;
import dev.skein.proto.replication.v1.EraseOnNodeResponse;
import dev.skein.proto.replication.v1.NodeErasureGrpc;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.admin.users.UserErasure;
import dev.skein.server.audit.Audit;
import dev.skein.server.consumer.letters.LetterSurvey;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.Reply;
import dev.skein.wire.ChannelHash;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Asks every node how far an erasure is. Nodes without a replica are asked too: the log of a node keeps the records of
 * a replica that moved away until that node has erased them. Never blocks.
 */
public final class ErasureService extends ErasureGrpc.ErasureImplBase {

    private static final long NODE_TIMEOUT_MILLIS = 2_000;
    private static final int SURVEYS_MAX = 256;
    private static final PendingErasure UNREACHABLE = PendingErasure.newBuilder()
            .setReason("unreachable; it erases when it returns")
            .build();

    private final Replication replication;
    private final PeerCalls peers;
    private final LetterSurvey letters;
    private final UserErasure.Parts users;

    /** The shards with dead letters of each erasure, known once those are unreadable. A forgotten one starts again. */
    private final Map<EraseOnNodeRequest, CompletableFuture<LetterSurvey.Result>> surveys = CacheBuilder.newBuilder()
            .maximumSize(SURVEYS_MAX)
            .expireAfterAccess(Duration.ofMinutes(1))
            .<EraseOnNodeRequest, CompletableFuture<LetterSurvey.Result>>build()
            .asMap();

    public ErasureService(
            Replication replication,
            PeerCalls peers,
            MessagingServices messaging,
            ControlPlane control,
            Revoker revoker,
            Audit audit) {
        this.users = new UserErasure.Parts(messaging, control, revoker::store, audit, this::poll);
        this.replication = replication;
        this.peers = peers;
        this.letters = new LetterSurvey(replication, peers);
    }

    @Override
    public void erase(EraseRequest request, StreamObserver<EraseResponse> caller) {
        Reply.async(caller, () -> {
            authorize(request);
            return poll(forNodes(request, replication.control()));
        });
    }

    @Override
    public void eraseUser(EraseUserRequest request, StreamObserver<EraseUserResponse> caller) {
        Reply.async(caller, () -> users.step(request, Caller.ofCall()));
    }

    public UserErasure.Parts users() {
        return users;
    }

    private CompletableFuture<EraseResponse> poll(EraseOnNodeRequest request) {
        ControlState state = replication.control();
        CompletableFuture<EraseResponse> own = askAll(state, request);
        return letters.isNeeded() && !request.getNamespace().isEmpty() ? withLetters(state, request, own) : own;
    }

    /** Erases the shards that have held the namespace's dead letters, once those have followed their originals. */
    private CompletableFuture<EraseResponse> withLetters(
            ControlState state, EraseOnNodeRequest request, CompletableFuture<EraseResponse> own) {
        CompletableFuture<LetterSurvey.Result> survey =
                surveys.computeIfAbsent(request, first -> letters.settle(first.getNamespace()));
        if (!survey.isDone()) {
            return orPending(own, state, "removing dead letters");
        }
        // With the same ticket, a shard that holds both could have begun its pass before the letters were removed.
        EraseOnNodeRequest later =
                EraseOnNodeRequest.newBuilder().setTicket(~request.getTicket()).build();
        return survey.thenCompose(found -> found.holders(state, request.getNamespace())
                        .map(shard -> askAll(
                                state,
                                later.toBuilder()
                                        .setNamespace(shard.namespace())
                                        .setShard(shard.number())
                                        .build()))
                        .reduce(own, (some, more) -> some.thenCombine(more, ErasureService::merge))
                        .thenApply(response -> {
                            if (response.getPendingCount() == 0 && !found.complete()) {
                                throw new ReplicationException(
                                        Reason.REASON_NO_LEADER,
                                        "checking the dead letters of a node that was unreachable");
                            }
                            return response;
                        }))
                .exceptionallyCompose(failure -> {
                    surveys.remove(request, survey);
                    return orPending(
                            own, state, Reply.asRefusal(failure).error().getText());
                });
    }

    /** Never done. The nodes that hold up the erasure itself are named first, because they are the likely cause. */
    private static CompletableFuture<EraseResponse> orPending(
            CompletableFuture<EraseResponse> own, ControlState state, String reason) {
        return own.thenApply(response -> response.getPendingCount() > 0 ? response : pendingEverywhere(state, reason));
    }

    private static EraseResponse pendingEverywhere(ControlState state, String reason) {
        EraseResponse.Builder response = EraseResponse.newBuilder();
        state.getNodesList()
                .forEach(node ->
                        response.addPendingBuilder().setNode(node.getNode()).setReason(reason));
        return response.build();
    }

    private static EraseResponse merge(EraseResponse some, EraseResponse more) {
        return EraseResponse.newBuilder()
                .addAllPending(Stream.concat(some.getPendingList().stream(), more.getPendingList().stream())
                        .distinct()
                        .toList())
                .build();
    }

    private static void authorize(EraseRequest request) {
        Caller caller = Caller.ofCall();
        if (caller == null) {
            return;
        }
        Error denied = request.hasChannel()
                ? caller.may(Permission.PERMISSION_DELETE, request.getChannel())
                : caller.mayOperate(Permission.PERMISSION_DELETE_NAMESPACE);
        if (denied == null && request.hasChannel()) {
            denied = caller.rights().mayBypassRoom(request.getChannel(), "an erasure");
        }
        if (denied != null) {
            throw new ReplicationException(denied);
        }
    }

    private static EraseOnNodeRequest forNodes(EraseRequest request, ControlState state) {
        Checks.check(request.getTicket() != 0, "ticket", 0, "a random number other than 0");
        Checks.check(request.hasChannel() || request.hasNamespace(), "target", "none", "a channel or a namespace");
        EraseOnNodeRequest.Builder forNodes = EraseOnNodeRequest.newBuilder().setTicket(request.getTicket());
        if (request.hasNamespace()) {
            ChannelName.checkNamespace(request.getNamespace());
            return forNodes.setNamespace(request.getNamespace()).build();
        }
        ChannelName channel = ChannelName.parse(request.getChannel());
        return forNodes.setNamespace(channel.namespace())
                .setShard(ChannelHash.shardOf(channel.full(), shards(channel.namespace(), state)))
                .build();
    }

    private static int shards(String namespace, ControlState state) {
        return state.getNamespacesList().stream()
                .filter(known -> known.getSpec().getName().equals(namespace))
                .findAny()
                .orElseThrow(() -> new ReplicationException(
                        Reason.REASON_UNKNOWN_NAMESPACE, Checks.text("namespace", namespace, "one that exists")))
                .getSpec()
                .getShards();
    }

    /** Never fails: a node that does not respond is pending. */
    private CompletableFuture<EraseResponse> askAll(ControlState state, EraseOnNodeRequest request) {
        List<NodeId> nodes = PeerCalls.members(state);
        PeerCall<List<PendingErasure>> call = PeerCall.write(
                Duration.ofMillis(nodeTimeoutMillis()),
                node -> node.call(NodeErasureGrpc.getEraseOnNodeMethod(), request)
                        .thenApply(EraseOnNodeResponse::getPendingList));
        return peers.atEach(nodes, call).thenApply(responses -> {
            EraseResponse.Builder response = EraseResponse.newBuilder();
            for (NodeId node : nodes) {
                responses
                        .byNode()
                        .getOrDefault(node.value(), List.of(UNREACHABLE))
                        .forEach(pending ->
                                response.addPending(pending.toBuilder().setNode(node.value())));
            }
            return response.build();
        });
    }

    /** A silent node must not use up the time in which the caller can still be told about it. */
    private static long nodeTimeoutMillis() {
        Deadline caller = Context.current().getDeadline();
        return caller == null
                ? NODE_TIMEOUT_MILLIS
                : Math.min(NODE_TIMEOUT_MILLIS, caller.timeRemaining(TimeUnit.MILLISECONDS) / 2);
    }
}
