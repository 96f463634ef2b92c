package dev.skein.server.gateway.session;

import dev.skein.proto.edge.v1.Error;
import dev.skein.server.access.PartialRead;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.HookOutcome;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Asks the subscribe hook about reads and read markers outside the session's subscriptions. Used on its loop. */
record ReadHooks(EdgeParts parts, SessionParts session) {

    /** The channel's subscribe hook, if it applies to this client. */
    @Nullable
    Hook of(String channel) {
        return ChannelRules.of(parts.shards(), channel)
                .subscribeHook(parts.hooks(), session.credential().caller());
    }

    boolean mustAsk(String channel) {
        return of(channel) != null && !session.client().subscriptions().follows(channel);
    }

    /** Markers and counts may follow a subscription that only a token or the subscribe's data allowed. */
    void admitted(String channel, long expiresMs) {
        if (of(channel) != null) {
            parts.hooks().approvals().add(session.credential().user(), channel, expiresMs);
        }
    }

    void expelled(String channel) {
        if (of(channel) != null) {
            parts.hooks().approvals().remove(session.credential().user(), channel);
        }
    }

    /**
     * Runs {@code approved} if a channel remains, at once if no hook has a say. Otherwise runs {@code refused} and
     * answers the command.
     */
    void ask(int commandId, PartialRead<Error> read, boolean content, Runnable approved, Runnable refused) {
        List<String> hooked = read.remaining().stream().filter(this::mustAsk).toList();
        if (hooked.isEmpty()) {
            approved.run();
            return;
        }
        BiConsumer<String, HookOutcome.Refused> leftOut = (channel, refusal) -> read.refuse(channel, refusal.error());
        session.client().hooks().read(session.credential().user(), hooked, content, leftOut, asked -> {
            Error failure = read.failure();
            HookOutcome outcome = failure == null ? asked : new HookOutcome.Refused(failure);
            if (outcome instanceof HookOutcome.Approved) {
                approved.run();
            } else {
                refused.run();
                session.client().decline(outcome, error -> session.client().refuse(commandId, error));
            }
        });
    }
}
