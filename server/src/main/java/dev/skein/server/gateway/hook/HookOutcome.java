package dev.skein.server.gateway.hook;

import com.google.protobuf.ByteString;
import dev.skein.proto.edge.v1.ApiFlag;
import dev.skein.proto.edge.v1.ApiOverride;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessVerdict;
import dev.skein.server.access.token.ChannelClaims;
import dev.skein.server.access.token.ConnectionClaims;
import dev.skein.server.access.token.Grant;
import dev.skein.server.config.HookConfig;
import dev.skein.server.gateway.protocol.Farewell;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What came of asking a hook. */
public sealed interface HookOutcome {

    /** The backend refused the event, or did not decide; then the error is temporary. */
    record Refused(Error error) implements HookOutcome {}

    /** The backend wants the connection ended. */
    record Disconnected(Farewell farewell) implements HookOutcome {}

    /**
     * The backend has no objection.
     *
     * @param result validated, with its base64 fields decoded into their twins
     * @param hasResult false if the response had none, which admits nobody and renews nothing
     */
    record Approved(HookResult result, boolean hasResult) implements HookOutcome {

        /** In wall-clock milliseconds; {@link Long#MAX_VALUE}: never. */
        public long expiresMs() {
            return result.getExpireAt() == 0 ? Long.MAX_VALUE : result.getExpireAt() * 1_000;
        }

        /** Whether a refresh hook ends what it was asked about. */
        public boolean isExpired() {
            return !hasResult || result.getExpired();
        }

        public ByteString data() {
            return result.getData();
        }

        public ChannelClaims channelClaims() {
            return claims(result);
        }

        /**
         * The credential that a connect hook's result gives. Without a result, the client is at most a guest.
         *
         * @param askedMs when the hook was asked, so that a revocation during its decision covers the credential
         */
        public AccessVerdict admit(AccessControl access, HookConfig hook, long askedMs) {
            if (!hasResult) {
                return access.authenticate(null);
            }
            Grant.Hook source = new Grant.Hook(result.getUser(), askedMs, connectionClaims());
            return access.admit(source, hook.allow(), expiresMs());
        }

        private ConnectionClaims connectionClaims() {
            Map<String, ChannelClaims> channels = new LinkedHashMap<>();
            result.getChannelsList().forEach(channel -> channels.put(channel, ChannelClaims.NONE));
            result.getSubsMap().forEach((channel, options) -> channels.put(channel, claims(options)));
            return new ConnectionClaims(result.getInfo(), Collections.unmodifiableMap(channels));
        }

        private static ChannelClaims claims(HookResult result) {
            ApiOverride override = result.getOverride();
            return new ChannelClaims(
                    result.getInfo(),
                    result.getData(),
                    flag(override.hasForceRecovery(), override.getForceRecovery()),
                    flag(override.hasForcePositioning(), override.getForcePositioning()),
                    flag(override.hasPresence(), override.getPresence()),
                    flag(override.hasForcePushJoinLeave(), override.getForcePushJoinLeave()));
        }

        private static @Nullable Boolean flag(boolean set, ApiFlag flag) {
            return set ? flag.getValue() : null;
        }
    }
}
