package dev.skein.server.gateway.hook;

import dev.skein.core.TimeSource;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Refusal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Asks the subscribe hook whether a user who is not subscribed may read some channels. Only a few requests are under
 * way at a time, so the client's other events do not wait behind a thousand. Owned by the client's loop.
 *
 * <p>Unread counts and read markers reuse {@link RecentApprovals}. A read of content always asks.
 */
final class ReadApproval {

    private final BiConsumer<String, Consumer<HookOutcome>> ask;
    private final RecentApprovals recent;
    private final TimeSource time;
    private final String user;
    private final Consumer<HookOutcome> then;
    private final Queue<String> unasked = new ArrayDeque<>();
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
                ask.accept(channel, this::answered);
            }
        }
    }

    private void answered(HookOutcome outcome) {
        inFlight--;
        if (outcome instanceof HookOutcome.Disconnected disconnected) {
            // The client has not tried to subscribe, so only its read fails.
            Farewell farewell = disconnected.farewell();
            Refusal refusal = farewell.isTemporary() ? Refusal.INTERNAL : Refusal.PERMISSION_DENIED;
            decide(new HookOutcome.Refused(refusal.error(farewell.reason())));
        } else if (!(outcome instanceof HookOutcome.Approved approval)) {
            decide(outcome);
        } else if (approval.expiresMs() <= time.wallMillis()) {
            decide(new HookOutcome.Refused(Refusal.EXPIRED.error()));
        } else {

            askMore();
            if (inFlight == 0) {
                decide(approval);
            }
        }
    }

    private void decide(HookOutcome outcome) {
        unasked.clear();
        if (!decided) {
            decided = true;
            then.accept(outcome);
        }
    }
}
