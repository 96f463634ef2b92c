package dev.skein.client.internal.grpc;

import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.AccessKey;
import dev.skein.client.admin.Admin;
import dev.skein.client.admin.AuditPage;
import dev.skein.client.admin.AuditQuery;
import dev.skein.client.admin.ChannelRow;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.client.admin.CreatedKey;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceContents;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.NamespaceUsage;
import dev.skein.client.admin.ReplicaRow;
import dev.skein.client.admin.RequiredHook;
import dev.skein.client.admin.StopCheck;
import dev.skein.client.internal.core.Failures;
import dev.skein.core.ChannelName;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AuditGrpc;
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
import dev.skein.proto.admin.v1.ReadAuditResponse;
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
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.admin.v1.TransferLeadershipRequest;
import dev.skein.proto.admin.v1.TransferLeadershipResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The admin operations as requests; values are translated by {@link AdminValues}. */
public final class AdminRequests implements Admin {

    private static final Duration DUMP_TIMEOUT = Duration.ofMinutes(5);

    private final AdminCalls calls;

    public AdminRequests(Requests requests, Executor callbacks, Duration timeout, Optional<String> endpoint) {
        this.calls = new AdminCalls(requests, callbacks, timeout, endpoint);
    }

    @Override
    public CompletableFuture<Namespace> createNamespace(NamespaceSpec spec) {
        var request = CreateNamespaceRequest.newBuilder()
                .setSpec(AdminValues.spec(spec))
                .build();
        return this.<dev.skein.proto.admin.v1.Namespace>send(
                        false,
                        (channel, millis, answer) -> stub(channel, millis).createNamespace(request, answer))
                .thenApply(AdminValues::namespace);
    }

    @Override
    public CompletableFuture<NamespaceContents> previewDeleteNamespace(String name) {
        var request = DeleteNamespaceRequest.newBuilder()
                .setName(name)
                .setDryRun(true)
                .build();
        return this.<DeleteNamespaceResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).deleteNamespace(request, answer))
                .thenApply(response -> new NamespaceContents(
                        AdminValues.namespace(response.getNamespace()),
                        response.getChannels(),
                        response.getMessages(),
                        response.getShardsNotCounted()));
    }

    @Override
    public CompletableFuture<Void> deleteNamespace(String name, long epoch) {
        if (epoch == 0) {
            throw new IllegalArgumentException("epoch: 0 (expected: the epoch of the namespace)");
        }
        var request = DeleteNamespaceRequest.newBuilder()
                .setName(name)
                .setEpoch(epoch)
                .build();
        return this.<DeleteNamespaceResponse>send(
                        false,
                        (channel, millis, answer) -> stub(channel, millis).deleteNamespace(request, answer))
                .thenApply(done -> null);
    }

    @Override
    public CompletableFuture<List<RequiredHook>> requiredHooks() {
        return new HookRequests(calls).list();
    }

    @Override
    public CompletableFuture<Void> removeHook(RequiredHook hook) {
        return new HookRequests(calls).remove(hook);
    }

    @Override
    public CompletableFuture<AuditPage> audit(AuditQuery query) {
        var request = AuditValues.request(query);
        return this.<ReadAuditResponse>send(
                        true,
                        (channel, millis, answer) -> AuditGrpc.newStub(channel)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .readAudit(request, answer))
                .thenApply(response -> AuditValues.page(query, response));
    }

    @Override
    public CompletableFuture<Namespace> alterNamespace(NamespaceChange change) {
        var request = AdminValues.change(change);
        CompletableFuture<Void> understood = change.preset().isPresent()
                ? status(false).thenAccept(AdminRequests::requirePresets)
                : CompletableFuture.completedFuture(null);
        return understood
                .thenCompose(_ -> this.<dev.skein.proto.admin.v1.Namespace>send(
                        true, (channel, millis, answer) -> stub(channel, millis).alterNamespace(request, answer)))
                .thenApply(AdminValues::namespace);
    }

    /** A node of release 0.2.0 would ignore the preset and report success. */
    private static void requirePresets(ClusterStatus status) {
        if (status.featureLevel() < FeatureLevel.SAFE_DEFAULTS) {
            throw Failures.of(Errors.of(
                    Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                    "feature level of the cluster: " + status.featureLevel() + " (expected: "
                            + FeatureLevel.SAFE_DEFAULTS + " for adopting a preset); upgrade every node"));
        }
    }

    @Override
    public CompletableFuture<List<Namespace>> namespaces() {
        return this.<ListNamespacesResponse>send(
                        true,
                        (channel, millis, answer) -> stub(channel, millis)
                                .listNamespaces(ListNamespacesRequest.getDefaultInstance(), answer))
                .thenApply(response -> response.getNamespacesList().stream()
                        .map(AdminValues::namespace)
                        .toList());
    }

    @Override
    public CompletableFuture<ClusterStatus> status(boolean everyShard) {
        var request = StatusRequest.newBuilder().setShards(everyShard).build();
        return this.<StatusResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).status(request, answer))
                .thenApply(AdminValues::status);
    }

    @Override
    public CompletableFuture<DrainProgress> drain(String node) {
        if (node.isEmpty() && calls.endpoint().isEmpty()) {
            // The answering node sends this client away, so each further call would drain another one.
            throw new IllegalArgumentException("node: '' (expected: a node id; empty is allowed only with adminAt)");
        }
        return drain(DrainRequest.newBuilder().setNode(node).build());
    }

    @Override
    public CompletableFuture<DrainProgress> undoDrain(String node) {
        return drain(DrainRequest.newBuilder().setNode(node).setUndo(true).build());
    }

    @Override
    public CompletableFuture<StopCheck> checkStop(String node) {
        CheckStopRequest request = CheckStopRequest.newBuilder().setNode(node).build();
        return this.<CheckStopResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).checkStop(request, answer))
                .thenApply(check -> new StopCheck(check.getSafe(), check.getReason(), check.getUnreplicated()));
    }

    @Override
    public CompletableFuture<RemovalProgress> removeNode(String node) {
        var request = RemoveNodeRequest.newBuilder().setNode(node).build();
        return this.<RemoveNodeResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).removeNode(request, answer))
                .thenApply(response -> new RemovalProgress(
                        response.getRemoved(), response.getShardsLeft(), response.getSessionsLeft()));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String namespace, int shard, String node) {
        var request = TransferLeadershipRequest.newBuilder()
                .setNamespace(namespace)
                .setShard(shard)
                .setNode(node)
                .build();
        return this.<TransferLeadershipResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).transferLeadership(request, answer))
                .thenApply(done -> null);
    }

    @Override
    public CompletableFuture<Void> dumpReplica(String namespace, int shard, Consumer<ReplicaRow> rows) {
        var request = DumpReplicaRequest.newBuilder()
                .setNamespace(namespace)
                .setShard(shard)
                .build();
        Requests.Call<Boolean> call = (channel, millis, done) -> AdminGrpc.newStub(channel)
                .withExecutor(calls.callbacks())
                .withDeadlineAfter(DUMP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .dumpReplica(request, new DumpReader(rows, done));
        return this.<Boolean>send(true, call).thenApply(done -> null);
    }

    @Override
    public CompletableFuture<List<ChannelRow>> channels(String namespace, int shard, String prefix, String after) {
        var request = ListChannelsRequest.newBuilder()
                .setNamespace(namespace)
                .setShard(shard)
                .setPrefix(prefix)
                .setAfter(after)
                .build();
        return this.<ListChannelsResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).listChannels(request, answer))
                .thenApply(response -> response.getChannelsList().stream()
                        .map(each -> new ChannelRow(each.getChannel(), each.getFirstSerial(), each.getLastSerial()))
                        .toList());
    }

    @Override
    public CompletableFuture<Integer> snapshot() {
        return this.<SnapshotResponse>send(
                        true,
                        (channel, millis, answer) ->
                                stub(channel, millis).snapshot(SnapshotRequest.getDefaultInstance(), answer))
                .thenApply(SnapshotResponse::getShards);
    }

    @Override
    public CompletableFuture<CreatedKey> createKey(KeySpec spec) {
        var request =
                CreateKeyRequest.newBuilder().setKey(AccessValues.key(spec)).build();
        return this.<CreateKeyResponse>send(
                        false,
                        (channel, millis, answer) -> stub(channel, millis).createKey(request, answer))
                .thenApply(AccessValues::created);
    }

    @Override
    public CompletableFuture<List<AccessKey>> keys() {
        return this.<ListKeysResponse>send(
                        true,
                        (channel, millis, answer) ->
                                stub(channel, millis).listKeys(ListKeysRequest.getDefaultInstance(), answer))
                .thenApply(response ->
                        response.getKeysList().stream().map(AccessValues::key).toList());
    }

    @Override
    public CompletableFuture<Boolean> revokeKey(String id) {
        var request = RevokeKeyRequest.newBuilder().setId(id).build();
        return this.<RevokeKeyResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).revokeKey(request, answer))
                .thenApply(RevokeKeyResponse::getExisted);
    }

    @Override
    public CompletableFuture<Void> revokeToken(String id) {
        return revoke(TokenRevocation.newBuilder().setTokenId(id));
    }

    @Override
    public CompletableFuture<Void> revokeToken(String id, Instant expires) {
        return revoke(TokenRevocation.newBuilder().setTokenId(id).setExpiresMs(expires.toEpochMilli()));
    }

    @Override
    public CompletableFuture<Void> revokeSubject(String subject) {
        return revoke(TokenRevocation.newBuilder().setSubject(subject));
    }

    @Override
    public CompletableFuture<Void> revokeSubject(String namespace, String subject) {
        ChannelName.checkNamespace(namespace);
        // A node of an earlier release would ignore the namespace, and ban the user in all. It fails this call.
        return usage(namespace)
                .thenCompose(_ -> revoke(
                        TokenRevocation.newBuilder().setNamespace(namespace).setSubject(subject)));
    }

    @Override
    public CompletableFuture<List<NamespaceUsage>> usage() {
        return usage("");
    }

    private CompletableFuture<List<NamespaceUsage>> usage(String namespace) {
        var request = GetUsageRequest.newBuilder().setNamespace(namespace).build();
        return this.<GetUsageResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).getUsage(request, answer))
                .thenApply(response -> response.getNamespacesList().stream()
                        .map(QuotaValues::usage)
                        .toList());
    }

    private CompletableFuture<Void> revoke(TokenRevocation.Builder revocation) {
        var request = RevokeTokensRequest.newBuilder().setRevocation(revocation).build();
        return this.<RevokeTokensResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).revokeTokens(request, answer))
                .thenApply(done -> null);
    }

    private CompletableFuture<DrainProgress> drain(DrainRequest request) {
        return this.<DrainResponse>send(
                        true, (channel, millis, answer) -> stub(channel, millis).drain(request, answer))
                .thenApply(response -> new DrainProgress(response.getShardsLed(), response.getSessions()));
    }

    private <T> CompletableFuture<T> send(boolean harmlessToRepeat, Requests.Call<T> call) {
        return calls.send(harmlessToRepeat, call);
    }

    private static AdminGrpc.AdminStub stub(Channel channel, long millis) {
        return AdminGrpc.newStub(channel).withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    }

    /** Passes rows on. A dump that broke off isn't repeated, as its rows have been seen. */
    private static final class DumpReader implements StreamObserver<ReplicaDump> {

        private final Consumer<ReplicaRow> rows;
        private final StreamObserver<Boolean> done;
        private boolean begun;

        DumpReader(Consumer<ReplicaRow> rows, StreamObserver<Boolean> done) {
            this.rows = rows;
            this.done = done;
        }

        @Override
        public void onNext(ReplicaDump row) {
            begun = true;
            rows.accept(AdminValues.row(row));
        }

        @Override
        public void onError(Throwable failure) {
            SkeinException cause = Failures.of(failure);
            done.onError(begun ? brokenOff(cause) : cause);
        }

        @Override
        public void onCompleted() {
            done.onNext(true);
            done.onCompleted();
        }

        private static SkeinException brokenOff(SkeinException cause) {
            String text = "the dump was interrupted and is incomplete: " + Failures.text(cause);
            return new SkeinException(cause.reason(), text, RetryAdvice.NEVER, cause.metadata());
        }
    }
}
