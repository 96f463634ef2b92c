package dev.skein.server.messaging.publish;

import dev.skein.core.ByteBudget;
import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Turns;
import dev.skein.wire.Errors;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what one user has unanswered on this node, over all their connections. A shard's queue is first come, first
 * served, so only a part of that is in it at a time. Thread-safe.
 */
public final class PublishShares {

    /** In one shard's queue. Further ones wait on this node. */
    static final int PROPOSED_MAX = 64;
    /** For one shard, with those that wait. */
    static final int PUBLISHES_MAX = 4_096;

    /** For one shard: a quarter of its queue. */
    static final int BYTES_MAX = 4 << 20;

    /** Of the node's budget, a user may hold so many times what is still free. The heaviest is thus refused first. */
    private static final int HELD_PER_FREE = 4;

    private final ByteBudget node;
    private final Map<Lane, Held> byLane = new HashMap<>();
    private final Map<Long, Long> bytesByUser = new HashMap<>();

    private final Turns<Lane> turns = new Turns<>(PROPOSED_MAX);

    record Lane(long share, ShardId shard) {}

    private static final class Held {
        int publishes;
        long bytes;
    }

    public PublishShares(ByteBudget node) {
        this.node = node;
    }

    /** Counts a user's publish until it is released. Returns null, or why not. */
    synchronized @Nullable Error take(long share, CheckedPublish publish) {
        Error tooMuch = refusal(share, publish.bytes());
        if (tooMuch != null) {
            return tooMuch;
        }
        Held held = byLane.computeIfAbsent(new Lane(share, publish.shard()), first -> new Held());
        if (held.publishes == PUBLISHES_MAX) {
            return refusal("publishes", PUBLISHES_MAX + 1, PUBLISHES_MAX + " for a shard");
        }
        if (held.bytes + publish.bytes() > BYTES_MAX) {
            return refusal("bytes", held.bytes + publish.bytes(), BYTES_MAX + " for a shard");
        }
        held.publishes++;
        held.bytes += publish.bytes();
        add(share, publish.bytes());
        return null;
    }

    Turns<Lane>.Turn turn(long share, CheckedPublish publish, Loop loop) {
        return turns.of(new Lane(share, publish.shard()), loop);
    }

    synchronized void release(long share, CheckedPublish publish) {
        byLane.computeIfPresent(new Lane(share, publish.shard()), (lane, held) -> {
            held.bytes -= publish.bytes();
            return --held.publishes == 0 ? null : held;
        });
        add(share, -publish.bytes());
    }

    /** Takes bytes of the node's budget for a publish that waits for a hook. Returns null, or why not. */
    public synchronized @Nullable Error hold(long share, long bytes) {
        if (!node.take(bytes)) {
            return Errors.overloaded(
                    Checks.text("publish bytes", bytes, "at most " + node.max() + " unanswered on the node"));
        }
        Error tooMuch = refusal(share, bytes);
        if (tooMuch == null) {
            add(share, bytes);
        } else {
            node.giveBack(bytes);
        }
        return tooMuch;
    }

    /** Undoes {@link #hold}. */
    public synchronized void giveBack(long share, long bytes) {
        node.giveBack(bytes);
        add(share, -bytes);
    }

    private void add(long share, long bytes) {
        bytesByUser.merge(share, bytes, (held, more) -> held + more == 0 ? null : held + more);
    }

    /** For bytes that have been taken of the node's budget. */
    private @Nullable Error refusal(long share, long bytes) {
        long ofUser = bytesByUser.getOrDefault(share, 0L) + bytes;
        long userMax = HELD_PER_FREE * (node.max() - node.taken());
        return ofUser > userMax ? refusal("bytes", ofUser, userMax + " while this node is so full") : null;
    }

    private static Error refusal(String what, long amount, String max) {
        return Errors.overloaded(Checks.text("unanswered " + what + " of this user", amount, "at most " + max));
    }
}
