package dev.skein.server.gateway.session;

import dev.skein.server.access.token.ChannelClaims;
import dev.skein.server.access.token.ChannelGrant;
import org.jspecify.annotations.Nullable;

/**
 * On what terms a session follows a channel.
 *
 * @param claims what the issuer said of it
 * @param expiresMs when they end, wall-clock milliseconds; {@link Long#MAX_VALUE}: with the session
 * @param grant the token that they come from; null: the session's own rights, or the server's will
 * @param byServer whether the client didn't ask for it
 */
record Terms(ChannelClaims claims, long expiresMs, @Nullable ChannelGrant grant, boolean byServer) {

    private static final long REFRESH_AHEAD_MILLIS_MAX = 5_000;

    /** The client asks, and its session's rights decide. */
    static final Terms OF_SESSION = new Terms(ChannelClaims.NONE, Long.MAX_VALUE, null, false);

    static Terms of(ChannelGrant grant) {
        return new Terms(grant.claims(), grant.expiresMs(), grant, false);
    }

    static Terms ofServer(ChannelClaims claims, long expiresMs) {
        return new Terms(claims, expiresMs, null, true);
    }

    boolean expire() {
        return expiresMs != Long.MAX_VALUE;
    }

    /** Whether somebody has to look now and then if they still hold. */
    boolean mayEnd() {
        return expire() || grant != null;
    }

    /** Seconds until the client should come with a new token; 0: they don't end. */
    int ttlSeconds(long wallMillis) {
        return expire() ? secondsUntilRefresh(expiresMs - wallMillis, REFRESH_AHEAD_MILLIS_MAX) : 0;
    }

    /** Ahead of the expiry, because an SDK only then begins to fetch a token, and its requests must not be denied. */
    static int secondsUntilRefresh(long leftMillis, long aheadMillisMax) {
        long ahead = Math.min(leftMillis / 10, aheadMillisMax);
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, (leftMillis - ahead) / 1_000));
    }
}
