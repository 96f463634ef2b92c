package dev.skein.server.letters;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.DeadLetterRelayGrpc;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.proto.replication.v1.SettleLettersRequest;
import dev.skein.proto.replication.v1.SettleLettersResponse;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.server.locate.PeerChannels;
import dev.skein.server.locate.UnaryAnswer;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Has the leaders of all shards finish their work on a namespace's dead letters. Thread-safe, and never blocks. */
public record LetterSurvey(Replication replication, PeerChannels peers) {

    private static final long TIMEOUT_SECONDS = 10;

    /** Whether the cluster may hold any such letters. */
    public boolean isNeeded() {
        return LetterRelay.isInUse(replication.control());
    }

    /**
     * Completes when no letter is readable whose original was removed before this call. The first round ends publishes
     * in flight and registers restored letters, the second retracts those, and the third what was copied from them.
     *
     * @return the shards that have held letters of the namespace; fails if a shard has not finished
     */
    public CompletableFuture<Set<ShardId>> settle(String namespace) {
        return routes(namespace)
                .thenCompose(first -> routes(namespace))
                .thenCompose(second -> routes(namespace))
                .thenApply(routes -> routes.stream()
                        .filter(route -> route.getSource().equals(namespace))
                        .map(LetterRoute::getChannel)
                        .flatMap(channel -> LetterSources.open(replication.control(), LetterFormat.namespace(channel))
                                .map(holder -> LetterCommands.shardOf(holder, channel))
                                .stream())
                        .collect(Collectors.toSet()));
    }

    /** One round. Returns the routes from and to the namespace. */
    CompletableFuture<List<LetterRoute>> routes(String namespace) {
        ControlState state = replication.control();
        SettleLettersRequest request =
                SettleLettersRequest.newBuilder().setNamespace(namespace).build();
        List<CompletableFuture<SettleLettersResponse>> nodes = state.getNodesList().stream()
                .flatMap(node -> peers.to(new NodeId(node.getNode())).stream())
                .map(channel -> ask(channel, request))
                .toList();
        return CompletableFuture.allOf(nodes.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        merge(state, nodes.stream().map(CompletableFuture::join).toList()));
    }

    /** The call outlives the request that started it. A node that does not respond has settled nothing. */
    private static CompletableFuture<SettleLettersResponse> ask(ManagedChannel node, SettleLettersRequest request) {
        return UnaryAnswer.<SettleLettersResponse>of(out -> Context.ROOT.run(() -> DeadLetterRelayGrpc.newStub(node)
                        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .settleLetters(request, out)))
                .exceptionally(failure -> SettleLettersResponse.getDefaultInstance());
    }

    /** A node that has not learned of the latest deletion of a namespace does not count. */
    private static List<LetterRoute> merge(ControlState state, List<SettleLettersResponse> responses) {
        long deletions = responses.stream()
                .mapToLong(SettleLettersResponse::getNamespaceDeletions)
                .reduce(state.getNamespaceDeletions(), Math::max);
        SettleLettersResponse.Builder all = SettleLettersResponse.newBuilder();
        responses.stream()
                .filter(response -> response.getNamespaceDeletions() == deletions)
                .forEach(all::mergeFrom);
        Set<String> settled = new HashSet<>(all.getGroupsList());
        for (Namespace namespace : state.getNamespacesList()) {
            for (int number = 0; number < namespace.getSpec().getShards() && !namespace.getRestoring(); number++) {
                ShardId shard = new ShardId(namespace.getSpec().getName(), number);
                if (!settled.contains(shard.group())) {
                    throw new ReplicationException(
                            Reason.REASON_NO_LEADER,
                            "waiting for the leader of shard " + shard + " to check its dead letters");
                }
            }
        }
        return all.getRoutesList();
    }
}
