package dev.skein.server.messaging.session;

import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.wire.Errors;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares out something that a node has a limited number of, by a dynamic threshold: a user may hold four times what is
 * still free. So a user alone gets four fifths, and as the node fills, the heaviest users are refused first. Services
 * are not counted. Thread-safe.
 */
public final class FairShares {
    private static final long HELD_PER_FREE = 4;

    /** A user may always have so many. Nothing is taken back below that, or below a hundredth of the capacity. */
    private static final int KEPT_MIN = 8;

    private final String name;
    private final int kept;
    private final IntSupplier free;
    private final Map<Long, Integer> held = new ConcurrentHashMap<>();

    public FairShares(String name, int capacity, IntSupplier free) {
        this.name = name;
        this.kept = Math.max(KEPT_MIN, capacity / 100);
        this.free = free;
    }

    /** Counts one more for a {@link Caller#share}. Returns null, or why not. */
    public @Nullable Error take(long share) {
        return take(share, 1);
    }

    /** The same for all of an amount, or nothing. */
    public @Nullable Error take(long share, int amount) {
        if (share == Caller.SERVICE_SHARE || amount == 0) {
            return null;
        }
        int count = held.merge(share, amount, Integer::sum);
        long max = Math.max(KEPT_MIN, HELD_PER_FREE * free.getAsInt());
        if (count <= max) {
            return null;
        }
        release(share, amount);
        return refusal(count, max);
    }

    public int held(long share) {
        return held.getOrDefault(share, 0);
    }

    public void release(long share) {
        release(share, 1);
    }

    public void release(long share, int amount) {
        held.computeIfPresent(share, (same, count) -> count == amount ? null : count - amount);
    }

    /** Why a user must give some back, since others have arrived. Null if they need not. */
    @Nullable
    Error excess(long share) {
        int count = held(share);
        // The margin keeps what was just granted from being taken back.
        long max = count <= kept ? kept : Math.max(kept, HELD_PER_FREE * (free.getAsInt() + 1L));
        return count <= max ? null : refusal(count, max);
    }

    private Error refusal(int count, long max) {
        return Errors.overloaded(
                Checks.text(name + " of this user", count, "at most " + max + " while this node is so full"));
    }
}
