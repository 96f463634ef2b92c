package dev.skein.server.gateway.hook;

import com.google.common.cache.Cache;
import dev.skein.core.TimeSource;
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
 * <p>Only unread counts concern several channels. They reuse recent approvals, because pages poll them. Every other read
 * asks the hook again.
 */
final class ReadApproval {

    record Key(String user, String channel) {}

    private final BiConsumer<String, Consumer<HookOutcome>> ask;
    private final Cache<Key, Long> recent;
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
            Cache<Key, Long> recent,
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
    boolean start(List<String> channels) {
        reusable = channels.size() > 1 && !user.isEmpty();
        channels.stream().distinct().forEach(unasked::add);
        askMore();
        return inFlight > 0;
    }

    private void askMore() {
        while (!unasked.isEmpty() && inFlight < HookLimits.CLIENT_IN_FLIGHT_MAX) {
            Key key = new Key(user, unasked.remove());
            Long approvedUntil = reusable ? recent.getIfPresent(key) : null;
            if (approvedUntil == null || approvedUntil <= time.wallMillis()) {
                inFlight++;
                ask.accept(key.channel(), outcome -> answered(key, outcome));
            }
        }
    }

    private void answered(Key key, HookOutcome outcome) {
        inFlight--;
        if (!(outcome instanceof HookOutcome.Approved approval)) {
            recent.invalidate(key);
            decide(outcome);
        } else if (approval.expiresMs() <= time.wallMillis()) {
            decide(new HookOutcome.Refused(Refusal.EXPIRED.error()));
        } else {
            if (reusable) {
                recent.put(key, approval.expiresMs());
            }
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
