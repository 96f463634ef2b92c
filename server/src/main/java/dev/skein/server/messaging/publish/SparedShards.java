package dev.skein.server.messaging.publish;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.PublishOutcome.Refused;
import dev.skein.wire.Errors;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Shards whose leaders said that they have too much to do. Publishes to them are refused here for a while: to read and refuse each at the leader would take
 * the time that it lacks. Thread-safe.
 */
final class SparedShards {

    private final TimeSource time;

    /** Until when. A shard's next leader may have time; the few that led it are forgotten with the node. */
    private final Map<Leader, Long> until = new ConcurrentHashMap<>();

    private record Leader(NodeId node, ShardId shard) {}

    SparedShards(TimeSource time) {
        this.time = time;
    }

    /** The refusal of a publish to the shard's leader; empty when it may be sent. */
    Optional<Refused> refusal(NodeId node, ShardId shard) {
        Leader leader = new Leader(node, shard);
        Long end = until.get(leader);
        if (end == null) {
            return Optional.empty();
        }
        long nanos = end - time.nanoTime();
        if (nanos <= 0) {
            until.remove(leader, end);
            return Optional.empty();
        }
        int millis = (int) TimeUnit.NANOSECONDS.toMillis(nanos) + 1;
        return Optional.of(new Refused(Errors.overloaded("shard " + shard + " is overloaded; retry later", millis)));
    }

    /** What a leader said. It is spared for half of the time that it asks for, so that it doesn't run out of work. */
    void heard(NodeId node, ShardId shard, PublishOutcome outcome) {
        if (outcome instanceof Refused refused && refused.error().getReason() == Reason.REASON_OVERLOADED) {
            until.put(
                    new Leader(node, shard),
                    time.nanoTime()
                            + TimeUnit.MILLISECONDS.toNanos(refused.error().getRetryAfterMs()) / 2);
        }
    }

    void forget(Predicate<String> deleted) {
        until.keySet().removeIf(leader -> deleted.test(leader.shard().namespace()));
    }
}
