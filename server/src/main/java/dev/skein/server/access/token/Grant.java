package dev.skein.server.access.token;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Quota;
import dev.skein.proto.replication.v1.StoredKey;
import dev.skein.server.access.jwt.TokenTimes;
import dev.skein.server.access.jwt.VerificationKey;
import dev.skein.server.access.keys.Issuer;
import dev.skein.server.config.IssuerConfig.Holders;
import java.util.List;

/**
 * What a good credential gives.
 *
 * @param source where it comes from, which may take it back
 * @param holder who has it: {@code key:ID}, {@code api-key:NAME}, {@code sub:SUBJECT}, {@code guest} or {@code root};
 *     a refreshed credential must be of the same
 * @param capabilities what it allows
 * @param quota what all who hold it may have together on this node
 * @param expiresMs wall-clock milliseconds; {@link Long#MAX_VALUE}: never
 */
public record Grant(Source source, String holder, Capabilities capabilities, Quota quota, long expiresMs) {

    /** The holder of guests and of tokens without a user. */
    private static final String GUEST = "guest";

    /** Where a grant comes from. */
    public sealed interface Source {}

    /** The node's own root key, which ends with the process. */
    public record RootKey() implements Source {}

    /** An API key of the control group. */
    public record ApiKey(StoredKey stored) implements Source {}

    /** A key of {@code node.access.apiKeys}, known by its SHA-256 hash. */
    public record ConfiguredKey(ByteString hash, boolean clientPort) implements Source {}

    /** No credential. */
    record Guest() implements Source {}

    /**
     * A signed token.
     *
     * @param key what it was verified with
     * @param id its {@code jti}; empty without one
     * @param subject its user; empty for an anonymous one
     * @param connection what it says of a connection of the edge
     */
    public record Token(
            Issuer issuer,
            VerificationKey key,
            String id,
            String subject,
            TokenTimes times,
            ConnectionClaims connection)
            implements Source {

        public String holder() {
            return subject.isEmpty() ? GUEST : "sub:" + subject;
        }
    }

    /**
     * The decision of the gateway's connect hook.
     *
     * @param subject the user; empty for an anonymous one
     * @param issuedMs when the hook admitted the client
     */
    public record Hook(String subject, long issuedMs, ConnectionClaims connection) implements Source {}

    public static Grant ofHook(Hook hook, List<Capability> allow, long expiresMs) {
        String holder = hook.subject().isEmpty() ? GUEST : "sub:" + hook.subject();
        return new Grant(hook, holder, Capabilities.of(allow), Quota.getDefaultInstance(), expiresMs);
    }

    public static Grant ofGuest(List<Capability> allow) {
        return new Grant(new Guest(), GUEST, Capabilities.of(allow), Quota.getDefaultInstance(), Long.MAX_VALUE);
    }

    /**
     * Whether the rules for users apply. A token's issuer decides. Any other credential is a user's where a client of
     * the gateway presents it.
     */
    public boolean isUser(boolean atGateway) {
        return source instanceof Token token ? token.issuer().config().holders() == Holders.USERS : atGateway;
    }

    public boolean isAnonymous() {
        return holder.equals(GUEST);
    }

    /** Whether all services of the client port accept it, and not only the gateway and the server API. */
    public boolean isForClientPort() {
        if (source instanceof Hook
                || (source instanceof Token token && !token.issuer().config().clientPort())) {
            return false;
        }
        return source instanceof ConfiguredKey key ? key.clientPort() : !isAnonymous();
    }

    /** The same until then. */
    public Grant endingAt(long wallMillis) {
        return new Grant(source, holder, capabilities, quota, wallMillis);
    }
}
