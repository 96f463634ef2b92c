package dev.skein.server.admin.backup;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.backup.v1.ImportRequest;
import dev.skein.proto.backup.v1.ImportResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.peer.UnaryAnswer;
import dev.skein.wire.ChannelHash;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Checks the batches of a restore, and carries them to the shard's leader. Thread-safe. */
final class ShardImports {

    private static final long FORWARD_SECONDS_MAX = 30;

    private final Replication replication;
    private final Replicas replicas;

    ShardImports(Replication replication, Replicas replicas) {
        this.replication = replication;
        this.replicas = replicas;
    }

    CompletableFuture<ImportResponse> atLeader(ImportRequest request) {
        return Replicas.firstAnswer(
                replicas.leaders(namespace(request), request.getShard()),
                node -> node.equals(replicas.self()) ? here(request) : forward(node, request));
    }

    CompletableFuture<ImportResponse> here(ImportRequest request) {
        Namespace namespace = namespace(request);
        check(request, namespace);
        if (request.getBatch().hasPending()) {
            FeatureGate.require(
                    replication.control(), FeatureLevel.COMBINED, "restoring the progress of consumer groups");
        }
        return replicas.local(namespace, request.getShard())
                .importBatch(request.getBatch())
                .thenApply(through ->
                        ImportResponse.newBuilder().setThrough(through).build());
    }

    private CompletableFuture<ImportResponse> forward(NodeId node, ImportRequest request) {
        var stub = replicas.at(node).withDeadlineAfter(FORWARD_SECONDS_MAX, TimeUnit.SECONDS);
        return UnaryAnswer.<ImportResponse>of(answer -> stub.import_(request, answer))
                .exceptionally(failure -> {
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

        Stream.concat(
                        batch.getRunsList().stream().map(MessageRun::getChannel),
                        batch.getChannelsList().stream().map(ChannelState::getChannel))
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
