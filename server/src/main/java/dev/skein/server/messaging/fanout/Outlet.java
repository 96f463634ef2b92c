package dev.skein.server.messaging.fanout;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.TailMessage;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.summary.SharedSummary;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a subscription's events go: its session, which puts them into words of its protocol. Called on the session's loop only, in the order
 * in which the client has to hear of them.
 */
public interface Outlet {

    /** Who is charged for its subscriptions and their reads; see {@link Caller#share}. */
    default long share() {
        return Caller.SERVICE_SHARE;
    }

    /** See {@link dev.skein.server.access.ChannelRights#participant}. */
    @Nullable
    String participant();

    /**
     * The subscription has started.
     *
     * @param epoch of the channel; 0: it has none yet
     * @param serial everything after it follows
     * @param lastSerial the channel's last one at that moment
     */
    void started(Subscription subscription, long epoch, long serial, long lastSerial);

    /** Messages, at least one, each following on the one before. */
    void messages(Subscription subscription, long epoch, List<TailMessage> messages);

    /** Only for a subscription that has asked for summaries. */
    default void summary(Subscription subscription, SharedSummary summary) {}

    /** Whether the client has the permission {@code presence} in the channel now. */
    default boolean maySeeViewers(Subscription subscription) {
        return false;
    }

    /** Everything that was there when the subscription started has been told. */
    void caughtUp(Subscription subscription, long epoch, long serial);

    /** Serials that will never come; 0 and 0 when the history was broken and goes on in a new epoch. */
    void gap(Subscription subscription, long epoch, long first, long last, GapCause cause);

    /** A restore or a forced recovery began an epoch that holds everything up to the serial; delivery goes on in it. */
    default void continued(Subscription subscription, long epoch, long serial) {}

    /** A retention gap in which no message ever was: the client has missed nothing. */
    default void unused(Subscription subscription, long epoch, long first, long last) {
        gap(subscription, epoch, first, last, GapCause.GAP_CAUSE_RETENTION);
    }

    /** Runs the sending of a page from the store, at once or in the next turn of the subscription's user. */
    default void sendInTurn(Runnable page) {
        page.run();
    }

    /** The subscription could send; the session pumps it in turn with the others. */
    void wantsToSend(Subscription subscription);

    /** The subscription has ended by itself; null when it was asked to. */
    void ended(Subscription subscription, @Nullable Error error);
}
