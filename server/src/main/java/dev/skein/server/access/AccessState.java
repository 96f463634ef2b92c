package dev.skein.server.access;

import dev.skein.core.ChannelName;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.StoredKey;
import dev.skein.replication.control.KeyBindings;
import dev.skein.replication.control.revocation.Revocations;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.token.Capabilities;
import dev.skein.server.access.token.ChannelGrant;
import dev.skein.server.access.token.Grant;
import dev.skein.server.access.token.PrivateChannels;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What this node knows of keys and revocations at one moment. Immutable; a newer one replaces it.
 *
 * @param known whether the control group has been heard of
 * @param keys what each API key gives, by its id
 * @param revocations the revoked tokens and users
 * @param configured the API keys of the configuration
 */
record AccessState(boolean known, Map<String, Grant> keys, Revocations revocations, ConfiguredKeys configured) {

    static final AccessState NOTHING = new AccessState(false, Map.of(), Revocations.NONE, ConfiguredKeys.NONE);

    private static final Logger log = LoggerFactory.getLogger(AccessState.class);

    AccessState with(ControlState control) {
        boolean heard = control.getVersion() > 0;
        return new AccessState(heard, grants(control), Revocations.of(control), configured);
    }

    AccessState with(ConfiguredKeys newer) {
        return new AccessState(known, keys, revocations, newer);
    }

    /** Why a grant given earlier is taken back, or null. */
    @Nullable
    RefusedCredential revoked(Grant grant) {
        if (grant.source() instanceof Grant.ApiKey key) {
            return present(key) != null ? null : revoked(grant.holder(), "a valid one");
        }
        if (grant.source() instanceof Grant.ConfiguredKey key) {
            return configured.sources().contains(key) ? null : revoked(grant.holder(), "the key that replaced it");
        }
        if (grant.source() instanceof Grant.Hook hook) {
            boolean revoked =
                    scopes(grant).anyMatch(scope -> revocations.hasSubject(scope, hook.subject(), hook.issuedMs()));
            return revoked ? revoked(grant.holder(), "a new connection") : null;
        }
        return grant.source() instanceof Grant.Token token && isRevoked(token, scopes(grant)) ? revoked(token) : null;
    }

    /** The whole cluster, and the namespaces in which a grant can be revoked. */
    private static Stream<String> scopes(Grant grant) {
        return Stream.concat(Stream.of(""), grant.capabilities().named());
    }

    boolean isRevoked(ChannelGrant grant) {
        String channel = PrivateChannels.normalize(grant.channel());
        int colon = channel.indexOf(':');
        return isRevoked(
                grant.token(), Stream.of("", colon < 0 ? ChannelName.DEFAULT_NAMESPACE : channel.substring(0, colon)));
    }

    /** The grant with the capabilities that its API key has now. Any other is returned as it is. */
    Grant current(Grant grant) {
        Grant present = grant.source() instanceof Grant.ApiKey key ? present(key) : null;
        return present == null || present.source().equals(grant.source()) ? grant : present.endingAt(grant.expiresMs());
    }

    private @Nullable Grant present(Grant.ApiKey key) {
        Grant present = keys.get(key.stored().getKey().getId());
        return present != null
                        && present.source() instanceof Grant.ApiKey(StoredKey stored)
                        && stored.getHash().equals(key.stored().getHash())
                ? present
                : null;
    }

    /** Whether a token was taken back, by itself or with its key. A token without {@code iat} counts as old. */
    private boolean isRevoked(Grant.Token token, Stream<String> scopes) {
        return !token.issuer().hasKey(token.key())
                || scopes.anyMatch(scope -> revocations.hasToken(scope, token.id())
                        || revocations.hasSubject(
                                scope, token.subject(), token.times().issuedMs()));
    }

    static RefusedCredential revoked(Grant.Token token) {
        return revoked(token.holder(), token.times().issuedMs() == 0 ? "a new token with an iat claim" : "a new token");
    }

    private static RefusedCredential revoked(String holder, String expected) {
        return new RefusedCredential(RefusalCause.REVOKED, "credential of " + holder, "revoked", expected);
    }

    /** A grant that is still the same stays the same object. */
    private Map<String, Grant> grants(ControlState control) {
        Map<String, Grant> grants = new HashMap<>();
        KeyBindings bindings = KeyBindings.of(control);
        for (StoredKey each : control.getKeysList()) {
            StoredKey stored =
                    each.toBuilder().setKey(bindings.inForce(each.getKey())).build();
            String id = stored.getKey().getId();
            Grant present = keys.get(id);
            boolean same = present != null
                    && present.source() instanceof Grant.ApiKey key
                    && key.stored().equals(stored);
            Grant grant = same ? present : grant(stored);
            if (grant != null) {
                grants.put(id, grant);
            }
        }
        return Map.copyOf(grants);
    }

    /** Null for a key of a later version that this one doesn't understand: it allows nothing here. */
    private static @Nullable Grant grant(StoredKey stored) {
        try {
            long expires = stored.getKey().getExpiresMs();
            return new Grant(
                    new Grant.ApiKey(stored),
                    "key:" + stored.getKey().getId(),
                    Capabilities.of(stored.getKey().getCapabilitiesList()),
                    stored.getKey().getQuota(),
                    expires == 0 ? Long.MAX_VALUE : expires);
        } catch (IllegalArgumentException newer) {
            log.warn(
                    "API key {} is not accepted by this node, which may need an upgrade: {}",
                    stored.getKey().getId(),
                    newer.getMessage());
            return null;
        }
    }
}
