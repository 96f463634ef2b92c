package dev.skein.server.admin;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.ChannelSummary;
import dev.skein.proto.admin.v1.CheckStopRequest;
import dev.skein.proto.admin.v1.CheckStopResponse;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.CreateKeyResponse;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.DeleteNamespaceRequest;
import dev.skein.proto.admin.v1.DeleteNamespaceResponse;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.DrainResponse;
import dev.skein.proto.admin.v1.DumpReplicaRequest;
import dev.skein.proto.admin.v1.GetUsageRequest;
import dev.skein.proto.admin.v1.GetUsageResponse;
import dev.skein.proto.admin.v1.ListChannelsRequest;
import dev.skein.proto.admin.v1.ListChannelsResponse;
import dev.skein.proto.admin.v1.ListKeysRequest;
import dev.skein.proto.admin.v1.ListKeysResponse;
import dev.skein.proto.admin.v1.ListNamespacesRequest;
import dev.skein.proto.admin.v1.ListNamespacesResponse;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.RemoveNodeRequest;
import dev.skein.proto.admin.v1.RemoveNodeResponse;
import dev.skein.proto.admin.v1.ReplicaDump;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.admin.v1.RevokeKeyResponse;
import dev.skein.proto.admin.v1.RevokeTokensRequest;
import dev.skein.proto.admin.v1.RevokeTokensResponse;
import dev.skein.proto.admin.v1.SnapshotRequest;
import dev.skein.proto.admin.v1.SnapshotResponse;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.proto.admin.v1.TransferLeadershipRequest;
import dev.skein.proto.admin.v1.TransferLeadershipResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.DeleteNamespace;
import dev.skein.proto.replication.v1.StoredKey;
import dev.skein.replication.ListedChannel;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.control.KeyBindings;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.control.RevocationRules;
import dev.skein.replication.control.Topology;
import dev.skein.replication.control.revocation.Revocations;
import dev.skein.server.access.Caller;
import dev.skein.server.access.KeyMint;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.Reply;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The Admin service: any node answers. */
public final class AdminService extends AdminGrpc.AdminImplBase {

    /** With the longest names this is a quarter of a megabyte. */
    static final int CHANNELS_OF_A_PAGE = 1_000;

    private final List<String> regions;
    private final Replication replication;
    private final ControlPlane control;
    private final ClusterView view;
    private final LeadershipTransfer transfer;
    private final RemoteDrain drain;
    private final NodeRemoval removal;
    private final Executor dumps;
    private final KeyMint mint;
    private final Revoker revoker;
    private final NamespaceSize size;
    private final UsageService usage;
    private final Function<AlterNamespaceRequest, CompletableFuture<Void>> residencyCheck;

    /**
     * @param regions the regions that the cluster was founded with
     * @param mint makes API keys
     * @param dumps runs dumps and snapshots, which wait; refuses more than it can hold
     * @param residencyCheck fails if a change would leave dead letters outside the regions of their originals
     */
    public AdminService(
            List<String> regions,
            Replication replication,
            ControlPlane control,
            ClusterView view,
            LeadershipTransfer transfer,
            RemoteDrain drain,
            KeyMint mint,
            Revoker revoker,
            Executor dumps,
            NamespaceSize size,
            UsageService usage,
            Function<AlterNamespaceRequest, CompletableFuture<Void>> residencyCheck) {
        this.residencyCheck = residencyCheck;
        this.size = size;
        this.usage = usage;
        this.regions = List.copyOf(regions);
        this.replication = replication;
        this.control = control;
        this.view = view;
        this.transfer = transfer;
        this.drain = drain;
        this.removal = new NodeRemoval(replication, control, view);
        this.mint = mint;
        this.revoker = revoker;
        this.dumps = dumps;
    }

    @Override
    public void createNamespace(CreateNamespaceRequest request, StreamObserver<Namespace> caller) {
        Reply.async(caller, () -> {
            var spec = NamespaceChecks.accepted(request.getSpec(), regions());
            return control.propose(ControlCommand.newBuilder().setCreateNamespace(spec))
                    .thenApply(done -> namespace(request.getSpec().getName()));
        });
    }

    @Override
    public void alterNamespace(AlterNamespaceRequest request, StreamObserver<Namespace> caller) {
        Reply.async(caller, () -> {
            AlterNamespaceRequest change = NamespaceChecks.accepted(request, regions());
            return residencyCheck
                    .apply(change)
                    .thenCompose(
                            safe -> control.propose(ControlCommand.newBuilder().setAlterNamespace(change)))
                    .thenApply(done -> namespace(request.getName()));
        });
    }

    @Override
    public void deleteNamespace(DeleteNamespaceRequest request, StreamObserver<DeleteNamespaceResponse> caller) {
        Reply.async(caller, () -> {
            ChannelName.checkNamespace(request.getName());
            Namespace namespace = namespace(request.getName());
            if (request.getDryRun()) {
                return size.of(namespace);
            }
            // With an epoch, a repeated proposal cannot delete a later namespace of the same name.
            DeleteNamespace.Builder deletion = DeleteNamespace.newBuilder()
                    .setName(request.getName())
                    .setEpoch(request.getEpoch() == 0 ? namespace.getEpoch() : request.getEpoch());
            return control.propose(ControlCommand.newBuilder().setDeleteNamespace(deletion))
                    .thenApply(done -> DeleteNamespaceResponse.newBuilder()
                            .setNamespace(namespace)
                            .build());
        });
    }

    @Override
    public void listNamespaces(ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> caller) {
        Reply.now(
                caller,
                () -> ListNamespacesResponse.newBuilder()
                        .addAllNamespaces(
                                request.getName().isEmpty()
                                        ? replication.control().getNamespacesList()
                                        : List.of(namespace(request.getName())))
                        .build());
    }

    @Override
    public void getUsage(GetUsageRequest request, StreamObserver<GetUsageResponse> caller) {
        Reply.async(caller, () -> usage.ofCluster(request));
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> caller) {
        Reply.now(caller, () -> view.status(request.getShards()));
    }

    @Override
    public void dumpReplica(DumpReplicaRequest request, StreamObserver<ReplicaDump> caller) {
        DumpStream rows = new DumpStream((ServerCallStreamObserver<ReplicaDump>) caller);
        try {
            ShardReplica replica = localReplica(request.getNamespace(), request.getShard());
            dumps.execute(() -> dump(replica, rows));
        } catch (RuntimeException refused) {
            rows.fail(Reply.asRefusal(refused));
        }
    }

    @Override
    public void listChannels(ListChannelsRequest request, StreamObserver<ListChannelsResponse> caller) {
        Reply.async(caller, () -> {
            ShardReplica replica = localReplica(request.getNamespace(), request.getShard());
            return CompletableFuture.supplyAsync(() -> channels(replica, request), dumps);
        });
    }

    public static ListChannelsResponse channels(ShardReplica replica, ListChannelsRequest request) {
        int limit = request.getLimit() <= 0 ? CHANNELS_OF_A_PAGE : Math.min(request.getLimit(), CHANNELS_OF_A_PAGE);
        Map<String, ListedChannel> page = replica.channels(request.getPrefix(), request.getAfter(), limit);
        ListChannelsResponse.Builder response = ListChannelsResponse.newBuilder();
        page.forEach((channel, extent) -> response.addChannels(ChannelSummary.newBuilder()
                .setChannel(channel)
                .setFirstSerial(extent.firstSerial())
                .setLastSerial(extent.lastSerial())
                .setBytes(extent.bytes())));
        return response.build();
    }

    @Override
    public void drain(DrainRequest request, StreamObserver<DrainResponse> caller) {
        Reply.async(caller, () -> drain.drain(request));
    }

    @Override
    public void checkStop(CheckStopRequest request, StreamObserver<CheckStopResponse> caller) {
        Reply.now(caller, () -> view.checkStop(request.getNode()));
    }

    @Override
    public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> caller) {
        Reply.async(caller, () -> removal.goOn(request.getNode()));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> caller) {
        Reply.async(caller, () -> {
            ShardId shard = shard(request.getNamespace(), request.getShard());
            view.checkKnown(request.getNode());
            return transfer.to(shard, new NodeId(request.getNode()))
                    .thenApply(done -> TransferLeadershipResponse.getDefaultInstance());
        });
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> caller) {
        Reply.async(caller, () -> {
            List<CompletableFuture<Void>> running =
                    replication.replicas().stream().map(ShardReplica::snapshot).toList();
            return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new))
                    .thenApply(done -> SnapshotResponse.newBuilder()
                            .setShards(running.size())
                            .build());
        });
    }

    @Override
    public void createKey(CreateKeyRequest request, StreamObserver<CreateKeyResponse> caller) {
        Reply.async(caller, () -> {
            KeyMint.Minted minted = mint.mint(request.getKey());
            Caller creator = Caller.ofCall();
            Error denied =
                    creator == null ? null : creator.mayGrant(request.getKey().getCapabilitiesList());
            if (denied != null) {
                throw new ReplicationException(denied);
            }
            StoredKey.Builder stored = minted.stored().toBuilder();
            if (creator != null && creator.managesTenant(Permission.PERMISSION_ADMIN)) {
                // Otherwise a key that races with its namespace's deletion would open the next one of that name.
                long origin = namespace(creator.tenant()).getAccess().getOrigin();
                stored.getKeyBuilder().getCapabilitiesBuilderList().forEach(each -> each.setNamespaceOrigin(origin));
            }
            return control.propose(ControlCommand.newBuilder().setCreateKey(stored))
                    .thenApply(done -> CreateKeyResponse.newBuilder()
                            .setKey(minted.stored().getKey())
                            .setSecret(minted.secret())
                            .build());
        });
    }

    @Override
    public void listKeys(ListKeysRequest request, StreamObserver<ListKeysResponse> caller) {
        Reply.now(caller, () -> {
            ControlState state = replication.control();
            String namespace = request.getNamespace();
            ListKeysResponse.Builder response = ListKeysResponse.newBuilder();
            // A namespace's revocations may be those of an earlier tenant of that name.
            if (namespace.isEmpty()) {
                Revocations.Listing listing = Revocations.list(state, request.getPage(), control.wallMillis());
                response.addAllRevocations(listing.ofTokens()).setNextPage(listing.next());
            }
            if (request.getPage() == 0) {
                KeyBindings bindings = KeyBindings.of(state);
                state.getKeysList().stream()
                        .map(stored -> bindings.inForce(stored.getKey()))
                        .filter(key -> namespace.isEmpty() || TenantScope.isOf(namespace, key))
                        .forEach(response::addKeys);
            }
            return response.build();
        });
    }

    @Override
    public void revokeKey(RevokeKeyRequest request, StreamObserver<RevokeKeyResponse> caller) {
        Reply.async(
                caller,
                () -> revoker.revokeKey(request.getId())
                        .thenApply(existed -> RevokeKeyResponse.newBuilder()
                                .setExisted(existed)
                                .build()));
    }

    @Override
    public void revokeTokens(RevokeTokensRequest request, StreamObserver<RevokeTokensResponse> caller) {
        Reply.async(caller, () -> {
            String problem = RevocationRules.problem(request.getRevocation());
            if (problem != null) {
                throw new IllegalArgumentException(problem);
            }
            return revoker.revokeTokens(request.getRevocation())
                    .thenApply(done -> RevokeTokensResponse.getDefaultInstance());
        });
    }

    private static void dump(ShardReplica replica, DumpStream rows) {
        try {
            replica.dump(rows::send);
            rows.end();
        } catch (RuntimeException broken) {
            rows.fail(broken);
        }
    }

    private List<String> regions() {
        return Topology.stayingRegions(replication.control(), regions);
    }

    private Namespace namespace(String name) {
        return NamespaceLifecycle.require(replication.control(), name);
    }

    private ShardReplica localReplica(String namespace, int number) {
        ShardId shard = shard(namespace, number);
        return replication
                .replica(shard)
                .orElseThrow(() -> new ReplicationException(Errors.of(
                        Reason.REASON_NO_REPLICA,
                        Checks.text("shard", shard.group(), "a shard with a replica on node " + view.self()))));
    }

    private ShardId shard(String namespace, int number) {
        ChannelName.checkNamespace(namespace);
        int shards = namespace(namespace).getSpec().getShards();
        Checks.check(number >= 0 && number < shards, "shard", Integer.toUnsignedString(number), "0 to " + (shards - 1));
        return new ShardId(namespace, number);
    }
}
