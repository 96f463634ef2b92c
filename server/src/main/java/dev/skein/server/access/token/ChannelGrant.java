package dev.skein.server.access.token;

import dev.skein.proto.admin.v1.Permission;
import java.util.Set;

/**
 * What a good token for one channel gives: to follow it, whatever else its holder may do.
 *
 * @param token where it comes from, which may take it back
 * @param channel the only one
 * @param client the only session's id; empty: any of the holder's
 * @param expiresMs end of the subscription, wall-clock milliseconds; {@link Long#MAX_VALUE}: none
 * @param claims what the token says besides
 * @param allow further permissions on the channel while the subscription lasts
 */
public record ChannelGrant(
        Grant.Token token, String channel, String client, long expiresMs, ChannelClaims claims, Set<Permission> allow) {

    /** Who may use it, as {@link Caller#holder} says it. */
    public String holder() {
        return token.holder();
    }
}
