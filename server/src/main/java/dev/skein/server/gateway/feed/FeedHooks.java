package dev.skein.server.gateway.feed;

import com.google.protobuf.ByteString;
import dev.skein.proto.edge.v1.ConnectRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessVerdict;
import dev.skein.server.access.Caller;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.ClientHooks;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.HookOutcome;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the connect and subscribe hooks about a client without an SDK. No refresh hook is asked: a feed ends when its
 * approval expires, and the client's next request is judged again. Owned by the feed's loop.
 */
final class FeedHooks {

    private final EdgeParts parts;
    private final ClientHooks hooks;
    private final String clientId = UUID.randomUUID().toString();

    FeedHooks(EdgeParts parts, Loop loop, ClientRequest request) {
        this.parts = parts;
        this.hooks = new ClientHooks(parts.hooks(), loop, parts.time(), request, clientId, true);
    }

    void connect(Hook hook, Consumer<Caller> admitted, Consumer<Error> refused) {
        AccessControl access = parts.access().orElseThrow();
        long askedMs = parts.time().wallMillis();
        hooks.connect(hook, ConnectRequest.getDefaultInstance(), outcome -> {
            if (outcome instanceof HookOutcome.Approved approved) {
                admit(access, approved.admit(access, hook.config(), askedMs), admitted, refused);
            } else {
                refused.accept(error(outcome, Reason.REASON_UNAUTHENTICATED));
            }
        });
    }

    /** Gives {@code approved} the time at which the approval expires. */
    void subscribe(Hook hook, @Nullable Caller caller, String channel, LongConsumer approved, Consumer<Error> refused) {
        String user = caller == null ? "" : caller.user();
        hooks.belongsTo(caller == null ? "" : caller.tenant());
        hooks.attach(
                caller == null ? ByteString.EMPTY : caller.connectionClaims().meta());
        hooks.inChannel(hook, user, channel, ByteString.EMPTY, outcome -> {
            if (!(outcome instanceof HookOutcome.Approved approval)) {
                refused.accept(error(outcome, Reason.REASON_PERMISSION_DENIED));
            } else if (approval.expiresMs() <= parts.time().wallMillis()) {
                refused.accept(Errors.of(Reason.REASON_PERMISSION_DENIED, "the subscription has expired"));
            } else {
                approved.accept(approval.expiresMs());
            }
        });
    }

    void close() {
        hooks.close();
    }

    /** A temporary refusal becomes a reason after which the client tries again. */
    private static Error error(HookOutcome outcome, Reason permanent) {
        if (outcome instanceof HookOutcome.Refused refused) {
            Reason reason = refused.error().getTemporary() ? Reason.REASON_INTERNAL : permanent;
            return Errors.of(reason, refused.error().getMessage());
        }
        Farewell farewell = ((HookOutcome.Disconnected) outcome).farewell();
        return Errors.of(farewell.isTemporary() ? Reason.REASON_INTERNAL : permanent, farewell.reason());
    }

    /** Opens a stream for a granted credential. */
    static void admit(AccessControl access, AccessVerdict verdict, Consumer<Caller> then, Consumer<Error> refuse) {
        if (verdict instanceof AccessVerdict.Granted granted) {
            Caller caller = access.caller(granted.grant(), access.newConnection());
            Error refusal = caller.openStream();
            if (refusal == null) {
                then.accept(caller);
            } else {
                refuse.accept(refusal);
            }
        } else if (verdict instanceof AccessVerdict.Refused refused) {
            refuse.accept(refused.error());
        }
    }

    String clientId() {
        return clientId;
    }
}
