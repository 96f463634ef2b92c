package dev.skein.server.gateway.hook;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.skein.core.ChannelName;
import dev.skein.server.access.token.PrivateChannels;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The channels to which users were admitted lately, by the subscribe hook or by a subscription token. That is enough for
 * unread counts and read markers, which show no content. Guests have no entries. Thread-safe.
 */
public final class RecentApprovals {

    private record Key(String user, ChannelName channel) {}

    /** A removal leaves an entry that has ended, with the number of that removal. */
    private record Entry(long endMs, long removal) {}

    private final AtomicLong removals = new AtomicLong();
    private final Cache<Key, Entry> ends = CacheBuilder.newBuilder()
            .maximumSize(HookLimits.COUNT_APPROVALS_MAX)
            .expireAfterWrite(Duration.ofMillis(HookLimits.COUNT_APPROVAL_MILLIS))
            .build();

    /** The approval ends at this wall-clock time, if not earlier. */
    public void add(String user, String channel, long expiresMs) {
        add(user, channel, expiresMs, removals());
    }

    /** Ignores an approval that was removed after {@link #removals} returned this value, while the hook decided. */
    void add(String user, String channel, long expiresMs, long removalsBefore) {
        if (!user.isEmpty()) {
            ends.asMap()
                    .merge(
                            key(user, channel),
                            new Entry(expiresMs, 0),
                            (old, added) -> old.removal() > removalsBefore ? old : added);
        }
    }

    /** Whether the approval was removed after {@link #removals} returned this value. */
    boolean wasRemoved(String user, String channel, long removalsBefore) {
        Entry entry = ends.getIfPresent(key(user, channel));
        return entry != null && entry.removal() > removalsBefore;
    }

    long removals() {
        return removals.get();
    }

    public void remove(String user, String channel) {
        ends.put(key(user, channel), new Entry(0, removals.incrementAndGet()));
    }

    boolean has(String user, String channel, long wallMillis) {
        Entry entry = ends.getIfPresent(key(user, channel));
        return entry != null && entry.endMs() > wallMillis;
    }

    private static Key key(String user, String channel) {
        return new Key(user, ChannelName.parse(PrivateChannels.normalize(channel)));
    }
}
