package dev.skein.server.admin.backup;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.backup.v1.BackupPeerGrpc;
import dev.skein.proto.backup.v1.ImportRequest;
import dev.skein.proto.backup.v1.ImportResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.RememberedId;
import dev.skein.replication.ReplicationException;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.wire.ChannelHash;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Checks the batches of a restore, and carries them to the shard's leader. Thread-safe. */
final class ShardImports {

    /** An election ends within it. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(3);

    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(30);

    private final Replicas replicas;
    private final PeerCalls peers;

    ShardImports(Replicas replicas, PeerCalls peers) {
        this.peers = peers;
        this.replicas = replicas;
    }

    CompletableFuture<ImportResponse> atLeader(ImportRequest request) {
        ShardId shard = new ShardId(namespace(request).getSpec().getName(), request.getShard());
        PeerCall<ImportResponse> call = PeerCall.write(RETRY_TIME, leader -> forward(leader, request))
                .locally(() -> Replicas.refusing(() -> here(request)))
                .skippingSuspects()
                .attemptTimeout(FORWARD_TIMEOUT);
        return peers.atLeader(shard, call);
    }

    CompletableFuture<ImportResponse> here(ImportRequest request) {
        Namespace namespace = namespace(request);
        check(request, namespace);
        return replicas.local(namespace, request.getShard())
                .importBatch(request.getBatch())
                .thenApply(through ->
                        ImportResponse.newBuilder().setThrough(through).build());
    }

    private static CompletableFuture<ImportResponse> forward(Peer leader, ImportRequest request) {
        return leader.call(BackupPeerGrpc.getImportMethod(), request).exceptionally(failure -> {
            throw Replicas.ofPeer(failure);
        });
    }

    private Namespace namespace(ImportRequest request) {
        Namespace namespace =
                replicas.namespace(request.getNamespace(), request.getNamespaceEpoch(), request.getShard());
        if (!namespace.getRestoring()) {
            throw new ReplicationException(
                    Reason.REASON_ALREADY_EXISTS,
                    Checks.text("namespace", request.getNamespace(), "one that is being restored"));
        }
        return namespace;
    }

    private static void check(ImportRequest request, Namespace namespace) {
        ImportBatch batch = request.getBatch();

        Stream.of(
                        batch.getRunsList().stream().map(MessageRun::getChannel),
                        batch.getIdsList().stream().map(RememberedId::getChannel),
                        batch.getChannelsList().stream().map(ChannelState::getChannel))
                .flatMap(channels -> channels)
                .distinct()
                .forEach(channel -> checkChannel(channel, request, namespace));
    }

    private static void checkChannel(String channel, ImportRequest request, Namespace namespace) {
        ChannelName name = ChannelName.parse(channel);
        boolean belongs = name.full().equals(channel)
                && name.namespace().equals(request.getNamespace())
                && ChannelHash.shardOf(channel, namespace.getSpec().getShards()) == request.getShard();
        Checks.check(belongs, "channel", channel, "the full name of a channel of the shard");
    }
}
