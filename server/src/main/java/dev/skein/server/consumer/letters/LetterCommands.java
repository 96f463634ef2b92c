package dev.skein.server.consumer.letters;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.DeadLetterRelayGrpc;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.ProposeLettersRequest;
import dev.skein.replication.ReplicationException;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.PeerCall;
import dev.skein.wire.ChannelHash;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Takes commands to the leaders of shards, in one attempt: the callers retry. Thread-safe. */
public final class LetterCommands {

    private static final long TIMEOUT_SECONDS = 5;

    private final MessagingServices messaging;

    /** Shards that have just timed out. Their commands fail at once, so that they do not occupy the relay's threads. */
    private final Cache<ShardId, Boolean> stalled = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofSeconds(TIMEOUT_SECONDS))
            .build();

    private final Set<Runnable> aborts = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    public LetterCommands(MessagingServices messaging) {
        this.messaging = messaging;
    }

    /** Completes when the shard of a channel has applied the command. */
    public CompletableFuture<Void> send(Namespace namespace, String channel, LetterCommand.Builder command) {
        ShardId shard = shardOf(namespace, channel);
        if (stalled.getIfPresent(shard) != null) {
            return unavailable(shard.group());
        }
        ProposeLettersRequest request = ProposeLettersRequest.newBuilder()
                .setGroup(shard.group())
                .setNamespaceEpoch(namespace.getEpoch())
                .setCommand(command)
                .build();
        PeerCall<Void> call = PeerCall.write(
                        Duration.ofSeconds(TIMEOUT_SECONDS + 1),
                        leader -> leader.call(DeadLetterRelayGrpc.getProposeLettersMethod(), request)
                                .thenAccept(applied -> {}))
                .locally(() -> proposeHere(request))
                .once();
        return messaging
                .calls()
                .atLeader(shard, call)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenComplete((applied, failure) -> {
                    if (failure instanceof TimeoutException) {
                        stalled.put(shard, true);
                    }
                });
    }

    CompletableFuture<Void> proposeHere(ProposeLettersRequest request) {
        ShardId shard = ShardId.parse(request.getGroup());
        return messaging
                .parts()
                .replication()
                .replica(shard)
                .filter(replica -> messaging.shards().exists(shard.namespace(), request.getNamespaceEpoch()))
                .map(replica -> replica.changeLetters(request.getCommand()))
                .orElseGet(() -> unavailable(request.getGroup()));
    }

    /** Blocks a thread of the relay until there is a result, or the node stops. */
    <T> T await(CompletableFuture<T> result) {
        Runnable abort = () -> result.completeExceptionally(stopping());
        aborts.add(abort);
        try {
            if (closed) {
                throw stopping();
            }
            return result.orTimeout(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } finally {
            aborts.remove(abort);
        }
    }

    void close() {
        closed = true;
        aborts.forEach(Runnable::run);
    }

    private static ReplicationException stopping() {
        return new ReplicationException(Reason.REASON_NO_LEADER, "the node is stopping");
    }

    static ShardId shardOf(Namespace namespace, String channel) {
        return new ShardId(
                namespace.getSpec().getName(),
                ChannelHash.shardOf(channel, namespace.getSpec().getShards()));
    }

    private static CompletableFuture<Void> unavailable(String shard) {
        return CompletableFuture.failedFuture(new ReplicationException(
                Reason.REASON_NO_LEADER, Checks.text("shard", shard, "one with a reachable leader")));
    }
}
