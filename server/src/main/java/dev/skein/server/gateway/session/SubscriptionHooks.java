package dev.skein.server.gateway.session;

import com.google.protobuf.ByteString;
import dev.skein.proto.edge.v1.Error;
import dev.skein.server.access.token.ChannelClaims;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.ClientHooks;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.HookOutcome;
import dev.skein.server.gateway.hook.RefreshSchedule;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Refusal;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks the subscribe hook about one subscription, and later the sub_refresh hook. Owned by the session's loop. */
final class SubscriptionHooks {

    private final EdgeParts parts;
    private final SessionParts session;
    private final Subject subscription;
    private final RefreshSchedule schedule = new RefreshSchedule();
    private ClientHooks.@Nullable Call call;

    /** The subscription that the hooks decide on. */
    interface Subject {
        String channel();

        boolean isByServer();

        Terms terms();

        void renew(Terms newer);

        void expire();
    }

    SubscriptionHooks(EdgeParts parts, SessionParts session, Subject subscription) {
        this.parts = parts;
        this.session = session;
        this.subscription = subscription;
    }

    /** Gives the subscription the hook's terms before it runs {@code approved}. */
    void subscribe(Hook hook, ByteString data, Runnable approved, Consumer<Error> refused) {
        ask(hook, data, outcome -> {
            if (outcome instanceof HookOutcome.Refused refusal) {
                refused.accept(refusal.error());
            } else if (outcome instanceof HookOutcome.Approved approval) {
                if (approval.expiresMs() <= parts.time().wallMillis()) {
                    refused.accept(Refusal.EXPIRED.error());
                } else {
                    renew(approval.channelClaims(), approval.expiresMs());
                    approved.run();
                }
            }
        });
    }

    /** Refreshes the subscription or ends it. A client whose subscription has expired subscribes again. */
    void tick(long wallMillis) {
        long expiresMs = subscription.terms().expiresMs();
        if (!subscription.terms().expire()) {
            return;
        }
        Hook hook = parts.hooks().ofChannel(Event.SUB_REFRESH, subscription.channel());
        if (wallMillis - expiresMs >= (hook == null ? 0 : EdgeLimits.EXPIRED_MILLIS_MAX)) {
            subscription.expire();
        } else if (hook != null && schedule.take(expiresMs, wallMillis)) {
            ask(hook, ByteString.EMPTY, this::refreshed);
        }
    }

    void close() {
        if (call != null) {
            session.client().hooks().cancel(call);
        }
    }

    private void refreshed(HookOutcome outcome) {
        long now = parts.time().wallMillis();
        if (outcome instanceof HookOutcome.Refused refused && refused.error().getTemporary()) {
            schedule.failed(now, parts.random());
        } else if (outcome instanceof HookOutcome.Approved approval
                && !approval.isExpired()
                && approval.expiresMs() > now) {
            schedule.decided();
            renew(withInfo(subscription.terms().claims(), approval.result().getInfo()), approval.expiresMs());
        } else {
            subscription.expire();
        }
    }

    private static ChannelClaims withInfo(ChannelClaims claims, ByteString info) {
        return info.isEmpty()
                ? claims
                : new ChannelClaims(
                        info,
                        claims.data(),
                        claims.recovery(),
                        claims.positioning(),
                        claims.member(),
                        claims.watches());
    }

    private void renew(ChannelClaims claims, long expiresMs) {
        Terms terms = new Terms(claims, expiresMs, null, subscription.isByServer());
        subscription.renew(terms);
    }

    private void ask(Hook hook, ByteString data, Consumer<HookOutcome> then) {
        call = session.client()
                .hooks()
                .inChannel(hook, session.credential().user(), subscription.channel(), data, outcome -> {
                    call = null;
                    if (outcome instanceof HookOutcome.Disconnected disconnected) {
                        session.client().close(disconnected.farewell());
                    } else {
                        then.accept(outcome);
                    }
                });
    }
}
