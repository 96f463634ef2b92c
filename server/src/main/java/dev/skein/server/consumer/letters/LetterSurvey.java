package dev.skein.server.consumer.letters;

import com.google.common.collect.Sets;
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
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Has leaders finish their work on a namespace's dead letters. It needs only the namespace's own shards, those of its
 * groups' dead-letter channels, and those of which a replica holds such letters. Thread-safe, and never blocks.
 */
public record LetterSurvey(Replication replication, PeerCalls peers) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * The first round ends publishes in flight and registers restored letters, the second retracts those, and the third
     * what was copied from them.
     */
    private static final int ROUNDS = 3;

    /**
     * @param routes from and to the namespace
     * @param complete false if a node has not responded, and may know of more letters
     */
    public record Result(List<LetterRoute> routes, boolean complete) {

        /** The shards that have held letters from a namespace. */
        public Stream<ShardId> holders(ControlState state, String source) {
            return routes.stream()
                    .filter(route -> route.getSource().equals(source))
                    .flatMap(route -> shardOf(state, route.getChannel()))
                    .distinct();
        }
    }

    /** Whether the cluster may hold any such letters. */
    public boolean isNeeded() {
        return LetterRelay.isInUse(replication.control());
    }

    /**
     * Completes when no letter is readable whose original was removed before this call. Fails if a shard that it needs
     * has not finished.
     */
    public CompletableFuture<Result> settle(String namespace) {
        return rounds(namespace, ROUNDS, Set.copyOf(replication.unheard()));
    }

    /** @param silent nodes that are not worth waiting for */
    private CompletableFuture<Result> rounds(String namespace, int left, Set<String> silent) {
        ControlState state = replication.control();
        List<NodeId> nodes = PeerCalls.members(state).stream()
                .filter(node -> !silent.contains(node.value()))
                .toList();
        SettleLettersRequest request =
                SettleLettersRequest.newBuilder().setNamespace(namespace).build();
        return peers.atEach(
                        nodes,
                        PeerCall.write(
                                TIMEOUT, node -> node.call(DeadLetterRelayGrpc.getSettleLettersMethod(), request)))
                .thenCompose(responses -> {
                    Result result = merge(state, namespace, responses.byNode().values());
                    return left == 1
                            ? CompletableFuture.completedFuture(result)
                            : rounds(namespace, left - 1, Sets.union(silent, Set.copyOf(responses.unreached())));
                });
    }

    /** A node that has not learned of the latest deletion of a namespace does not count. */
    private static Result merge(ControlState state, String namespace, Collection<SettleLettersResponse> responses) {
        long deletions = responses.stream()
                .mapToLong(SettleLettersResponse::getNamespaceDeletions)
                .reduce(state.getNamespaceDeletions(), Math::max);
        List<SettleLettersResponse> current = responses.stream()
                .filter(response -> response.getNamespaceDeletions() == deletions)
                .toList();
        SettleLettersResponse.Builder all = SettleLettersResponse.newBuilder();
        current.forEach(all::mergeFrom);
        Set<String> settled = new HashSet<>(all.getGroupsList());
        Set<String> needed = new HashSet<>(all.getUnsettledList());
        state.getGroupsList().stream()
                .filter(group -> group.getNamespace().equals(namespace))
                .map(group -> group.getSpec().getDeadLetterChannel())
                .filter(channel -> !channel.isEmpty())
                .flatMap(channel -> shardOf(state, channel))
                .forEach(shard -> needed.add(shard.group()));
        List<ShardId> unsettled = state.getNamespacesList().stream()
                .filter(each -> !each.getRestoring())
                .map(Namespace::getSpec)
                .flatMap(spec ->
                        IntStream.range(0, spec.getShards()).mapToObj(number -> new ShardId(spec.getName(), number)))
                .filter(shard -> !settled.contains(shard.group()))
                .toList();
        for (ShardId shard : unsettled) {
            if (shard.namespace().equals(namespace) || needed.contains(shard.group())) {
                throw new ReplicationException(
                        Reason.REASON_NO_LEADER,
                        "waiting for the leader of shard " + shard + " to check its dead letters");
            }
        }
        return new Result(all.getRoutesList(), unsettled.isEmpty() || current.size() == state.getNodesCount());
    }

    private static Stream<ShardId> shardOf(ControlState state, String channel) {
        return LetterSources.open(state, LetterFormat.namespace(channel))
                .map(holder -> LetterCommands.shardOf(holder, channel))
                .stream();
    }
}
