package dev.skein.server.gateway.session;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessVerdict;
import dev.skein.server.access.Caller;
import dev.skein.server.access.jwt.ParsedToken;
import dev.skein.server.access.token.ConnectionClaims;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.HookOutcome;
import dev.skein.server.gateway.hook.RefreshSchedule;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.peer.Requester;
import io.grpc.Context;
import org.jspecify.annotations.Nullable;

/** What a session's client has shown to be let in. Owned by the session's loop. */
final class SessionCredential {

    private static final String SCHEME = "Bearer ";

    private final EdgeParts parts;
    private final ClientConnection client;
    private final Context.CancellableContext lifetime = Context.ROOT.withCancellation();

    /** Null: access isn't controlled, or the session isn't open. */
    private @Nullable Caller caller;

    /** Without access control: the subject of the client's token, which nobody has checked. */
    private String claimedUser = "";

    private long expiredNanos;

    /** Whether the connect hook issued the credential. The client then has no token to refresh. */
    private boolean byHook;

    /** Null without a refresh hook, which otherwise refreshes every credential in place of the client. */
    private final @Nullable Hook refreshHook;

    private @Nullable RefreshSchedule schedule;

    SessionCredential(EdgeParts parts, ClientConnection client) {
        this.parts = parts;
        this.client = client;
        this.refreshHook = parts.hooks().of(Event.REFRESH);
    }

    /** Null: access isn't controlled. */
    @Nullable
    Caller caller() {
        return caller;
    }

    /** For the client's reads, which end with the session. */
    Requester requester() {
        return new Requester(Caller.shareOf(caller), lifetime, Caller.participantOf(caller, true));
    }

    ConnectionClaims claims() {
        return caller == null ? ConnectionClaims.NONE : caller.connectionClaims();
    }

    /** Who the client is; empty when nobody asked. */
    String user() {
        return caller == null ? "" : caller.user();
    }

    /** Whom the client's producers belong to. Open and protected nodes agree, so a retry can move between them. */
    String producerUser() {
        return caller == null ? claimedUser : caller.user();
    }

    /** @throws IllegalArgumentException if a request names a user */
    String userUnlessNamed(String named) {
        Checks.check(named.isEmpty(), "user", Printable.excerpt(named), "none: a client reads as its own user");
        return user();
    }

    /** Whether the client may come in; if not, it has been told. */
    boolean admits(int commandId, String token) {
        if (parts.access().isEmpty()) {
            claimedUser = ParsedToken.unverifiedSubject(token);
            return true;
        }
        AccessControl access = parts.access().get();
        AccessVerdict verdict = access.authenticate(token.isEmpty() ? null : SCHEME + token);
        if (verdict instanceof AccessVerdict.Refused refused) {
            if (token.isEmpty()) {
                client.refuseConnect(
                        commandId, Refusal.UNAUTHORIZED.error("connect.token: missing (expected: a signed token)"));
            } else if (refused.error().getReason() == Reason.REASON_UNAUTHENTICATED) {
                client.close(Farewell.INVALID_TOKEN);
            } else {
                client.refuseConnect(commandId, Refusal.of(refused.error()));
            }
            return false;
        }
        return open(access, (AccessVerdict.Granted) verdict);
    }

    /** The same after the connect hook's approval. */
    boolean admits(int commandId, Hook hook, HookOutcome.Approved approved, long askedMs) {
        AccessControl access = parts.access().orElseThrow();
        AccessVerdict verdict = approved.admit(access, hook.config(), askedMs);
        if (verdict instanceof AccessVerdict.Refused refused) {
            // Not "token expired", after which an SDK would ask for a token.
            boolean expired = refused.error().getReason() == Reason.REASON_CREDENTIAL_EXPIRED;
            client.refuseConnect(commandId, (expired ? Refusal.EXPIRED : Refusal.UNAUTHORIZED).error());
            return false;
        }
        byHook = true;
        return open(access, (AccessVerdict.Granted) verdict);
    }

    private boolean open(AccessControl access, AccessVerdict.Granted verdict) {
        Caller granted = access.caller(verdict.grant(), access.newConnection());
        if (granted.openStream() != null) {
            client.close(Farewell.CONNECTION_LIMIT);
            return false;
        }
        granted.keepAddress(client.address());
        client.belongsTo(granted.tenant());
        granted.rights().atGateway(client.subscriptions());
        caller = granted;
        return true;
    }

    /** Takes a newer token; if it is no good, or there is nothing to renew, the session has ended. */
    boolean refreshed(String token) {
        if (token.isEmpty() || caller == null) {
            client.close(Farewell.BAD_REQUEST);
            return false;
        }
        Error refused = caller.refresh(SCHEME + token);
        if (refused != null) {
            // After any other refusal, such as a key that is still being fetched, the client connects again.
            boolean invalid = refused.getReason() == Reason.REASON_UNAUTHENTICATED;
            client.close(invalid ? Farewell.INVALID_TOKEN : Farewell.EXPIRED);
        }
        byHook = false;
        return refused == null;
    }

    /**
     * When the client should come with a new token; 0: never. That is before this one ends, since SDKs wait until then, and what they ask between the end
     * and the answer would be refused.
     */
    int ttlSeconds() {
        long millis = caller == null ? 0 : caller.expiresInMillis();
        if (millis == 0 || byHook || refreshHook != null) {
            return 0;
        }
        return Terms.secondsUntilRefresh(millis, EdgeLimits.REFRESH_AHEAD_MILLIS_MAX);
    }

    /** Ends the session when the credential has gone, or has been over for long. */
    void tick(long now) {
        if (caller != null && refreshHook != null && caller.expiresMs() != Long.MAX_VALUE) {
            refreshIfDue(caller, refreshHook);
        }
        Error problem = caller == null ? null : caller.problem();
        if (problem == null) {
            expiredNanos = 0;
        } else if (problem.getReason() != Reason.REASON_CREDENTIAL_EXPIRED) {
            client.close(Farewell.PERMISSION_DENIED);
        } else if (byHook && refreshHook == null) {
            // The client connects again, and the connect hook decides again.
            client.close(Farewell.EXPIRED);
        } else if (expiredNanos == 0) {
            expiredNanos = now;
        } else if (now - expiredNanos > EdgeLimits.EXPIRED_NANOS_MAX) {
            client.close(Farewell.EXPIRED);
        }
    }

    private void refreshIfDue(Caller expiring, Hook hook) {
        RefreshSchedule due = schedule == null ? new RefreshSchedule() : schedule;
        schedule = due;
        if (due.take(expiring.expiresMs(), parts.time().wallMillis())) {
            client.hooks().refresh(hook, user(), outcome -> refreshed(expiring, due, outcome));
        }
    }

    /** A backend that does not respond extends nothing: it is asked again until the session ends as expired. */
    private void refreshed(Caller expiring, RefreshSchedule due, HookOutcome outcome) {
        long now = parts.time().wallMillis();
        if (outcome instanceof HookOutcome.Disconnected disconnected) {
            client.close(disconnected.farewell());
        } else if (outcome instanceof HookOutcome.Refused refused
                && refused.error().getTemporary()) {
            due.failed(now, parts.random());
        } else if (outcome instanceof HookOutcome.Approved approved && !approved.isExpired()) {
            due.decided();
            if (approved.result().getExpireAt() != 0) {
                expiring.endAt(approved.expiresMs());
            }
            if (!approved.result().getInfo().isEmpty()) {
                client.changeInfo(approved.result().getInfo());
            }
            if (expiring.expiresMs() <= now) {
                client.close(Farewell.EXPIRED);
            }
        } else {
            client.close(Farewell.EXPIRED);
        }
    }

    /** The session has ended. */
    void close() {
        lifetime.cancel(null);
        disconnected();
    }

    /** The connection no longer counts towards the credential's quota. */
    void disconnected() {
        if (caller != null) {
            caller.closeStream();
        }
    }
}
