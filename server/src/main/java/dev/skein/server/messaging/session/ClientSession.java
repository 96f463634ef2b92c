package dev.skein.server.messaging.session;

import dev.skein.proto.error.v1.Error;
import dev.skein.server.runtime.loop.Loop;
import java.util.List;

/**
 * A client's long-lived connection to either front end, as {@link SessionRegistry} sees it. The first three methods are
 * thread-safe; the others run on the session's loop.
 */
public interface ClientSession {

    Loop loop();

    /** Approximate when called from another thread. */
    int subscriptionCount();

    long openedNanos();

    /**
     * The periodic check of credentials, heartbeats and stalls.
     *
     * @param late whether this process was paused before the check, which is not the client's fault
     */
    void tick(long nowNanos, boolean late);

    /** Makes the client move to another node. */
    void goAway(Redirect redirect);

    /** The same, but the client may return or stay if it finds no better node. */
    default void suggestMove(Redirect redirect) {
        goAway(redirect);
    }

    /** Ends the session now, because the node stops. */
    void shutDown(Error reason);

    /** Ends the session now, because its user holds too much of this node. The client may retry later. */
    default void evict(Error reason) {
        shutDown(reason);
    }

    /** Ends the session after an unexpected exception. */
    void abort();

    /**
     * An order to move.
     *
     * @param slotMillis how long the client stays first, so that clients do not all move at once
     * @param endpoints client addresses to try first
     * @param urgent whether this node cannot answer pending requests, so that waiting for them is pointless
     */
    record Redirect(Error reason, long slotMillis, List<String> endpoints, boolean urgent) {}
}
