package dev.skein.server.gateway.hook;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.skein.core.ChannelName;
import dev.skein.server.access.token.PrivateChannels;
import java.time.Duration;

/**
 * The channels to which users were admitted lately, by the subscribe hook or by a subscription token. That is enough for
 * unread counts and read markers, which show no content. Guests have no entries. Thread-safe.
 */
public final class RecentApprovals {

    private record Key(String user, ChannelName channel) {}

    private final Cache<Key, Long> ends = CacheBuilder.newBuilder()
            .maximumSize(HookLimits.COUNT_APPROVALS_MAX)
            .expireAfterWrite(Duration.ofMillis(HookLimits.COUNT_APPROVAL_MILLIS))
            .build();

    /** The approval ends at this wall-clock time, if not earlier. */
    public void add(String user, String channel, long expiresMs) {
        if (!user.isEmpty()) {
            ends.put(key(user, channel), expiresMs);
        }
    }

    public void remove(String user, String channel) {
        ends.invalidate(key(user, channel));
    }

    boolean has(String user, String channel, long wallMillis) {
        Long end = ends.getIfPresent(key(user, channel));
        return end != null && end > wallMillis;
    }

    private static Key key(String user, String channel) {
        return new Key(user, ChannelName.parse(PrivateChannels.normalize(channel)));
    }
}
