package dev.skein.server.access;

import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Error;
import dev.skein.wire.Errors;
import io.netty.util.internal.PlatformDependent;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory that each user's connections hold at both ports: incomplete requests, and responses that were not read. A
 * user may hold four times what is still free, so the heaviest is refused first. Thread-safe.
 */
public final class UserBuffers {

    /** A user may always hold so much. The largest request needs it, whose bytes count twice as they arrive. */
    public static final int USER_BYTES_MIN = 10 << 20;

    private static final int HELD_PER_FREE = 4;
    private static final int MEMORY_PARTS = 4;

    private final long bytesMax;
    private final AtomicLong total = new AtomicLong();
    private final Map<Long, Long> bytesByShare = new ConcurrentHashMap<>();

    /** The bytes are on the heap or in direct memory, so the smaller one sets the limit. */
    UserBuffers() {
        this(Math.min(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory()) / MEMORY_PARTS);
    }

    public UserBuffers(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Counts bytes that are already held, or releases them if they are negative. Services are not counted. */
    public void add(long share, long bytes) {
        if (share != Caller.SERVICE_SHARE && bytes != 0) {
            total.addAndGet(bytes);
            bytesByShare.merge(share, bytes, (held, more) -> held + more == 0 ? null : held + more);
        }
    }

    /** Why the user may get no more, or null. */
    public @Nullable Error refusal(long share) {
        long held = bytesByShare.getOrDefault(share, 0L);
        long max = Math.max(USER_BYTES_MIN, HELD_PER_FREE * (bytesMax - total.get()));
        return held <= max
                ? null
                : Errors.overloaded(Checks.text(
                        "bytes of this user's unread responses and incomplete requests",
                        held,
                        "at most " + max + " while this node is so full"));
    }

    /** Of all users. */
    public long total() {
        return total.get();
    }
}
