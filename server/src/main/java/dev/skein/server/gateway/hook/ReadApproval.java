package dev.skein.server.gateway.hook;

import dev.skein.core.TimeSource;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Refusal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the subscribe hook whether a user who is not subscribed may read some channels. Only a few requests are under
 * way at a time, so the client's other events do not wait behind a thousand. Owned by the client's loop.
 *
 * <p>Unread counts and read markers reuse {@link RecentApprovals}. A read of content always asks.
 */
final class ReadApproval {

    static final HookOutcome NOT_ASKED = new HookOutcome.Approved(HookResult.getDefaultInstance(), false);

    private final BiConsumer<String, Consumer<HookOutcome>> ask;
    private final RecentApprovals recent;
    private final TimeSource time;
    private final String user;
    private final Consumer<HookOutcome> then;
    private final Queue<String> unasked = new ArrayDeque<>();
    private @Nullable BiConsumer<String, HookOutcome.Refused> leftOut;
    private boolean reusable;
    private int inFlight;
    private boolean decided;

    /**
     * An approval that has asked nothing yet.
     *
     * @param ask sends the request about one channel
     * @param then gets the first refusal, or else one approval
     */
    ReadApproval(
            BiConsumer<String, Consumer<HookOutcome>> ask,
            RecentApprovals recent,
            TimeSource time,
            String user,
            Consumer<HookOutcome> then) {
        this.ask = ask;
        this.recent = recent;
        this.time = time;
        this.user = user;
        this.then = then;
    }

    /** Reports each permanent refusal here, and goes on with the other channels. Null: the first one decides. */
    ReadApproval leavingOut(@Nullable BiConsumer<String, HookOutcome.Refused> refused) {
        leftOut = refused;
        return this;
    }

    /** Returns false, and reports nothing, if all of them are approved already. */
    boolean start(List<String> channels, boolean content) {
        reusable = !content;
        channels.stream().distinct().forEach(unasked::add);
        askMore();
        return inFlight > 0;
    }

    private void askMore() {
        while (!unasked.isEmpty() && inFlight < HookLimits.CLIENT_IN_FLIGHT_MAX) {
            String channel = unasked.remove();
            if (!reusable || !recent.has(user, channel, time.wallMillis())) {
                inFlight++;
                ask.accept(channel, outcome -> answered(channel, outcome));
            }
        }
    }

    private void answered(String channel, HookOutcome outcome) {
        inFlight--;
        HookOutcome.Refused refusal = refusal(outcome);
        if (refusal != null && (leftOut == null || refusal.error().getTemporary())) {
            decide(refusal);
        } else if (!decided) {
            if (refusal != null && leftOut != null) {
                leftOut.accept(channel, refusal);
            }
            askMore();
            if (inFlight == 0) {
                decide(refusal == null ? outcome : NOT_ASKED);
            }
        }
    }

    private HookOutcome.@Nullable Refused refusal(HookOutcome outcome) {
        if (outcome instanceof HookOutcome.Disconnected disconnected) {
            // The client has not tried to subscribe, so only its read fails.
            Farewell farewell = disconnected.farewell();
            Refusal refusal = farewell.isTemporary() ? Refusal.INTERNAL : Refusal.PERMISSION_DENIED;
            return new HookOutcome.Refused(refusal.error(farewell.reason()));
        }
        if (outcome instanceof HookOutcome.Approved approval) {
            return approval.expiresMs() <= time.wallMillis() ? new HookOutcome.Refused(Refusal.EXPIRED.error()) : null;
        }
        return (HookOutcome.Refused) outcome;
    }

    private void decide(HookOutcome outcome) {
        unasked.clear();
        if (!decided) {
            decided = true;
            then.accept(outcome);
        }
    }
}
