package dev.skein.server.gateway.session;

import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.messaging.session.ClientSession;

/** Something that lives as long as a connection, and belongs to its loop. */
public interface Live extends ClientSession {

    /** Ends it with a reason as soon as nothing is unanswered, or after a moment. */
    default void leave(Farewell farewell) {
        close(farewell);
    }

    /** Ends it with a reason. */
    void close(Farewell farewell);

    @Override
    default void goAway(Redirect redirect) {
        Farewell farewell =
                redirect.reason().getReason() == Reason.REASON_DRAINING ? Farewell.SHUTDOWN : Farewell.FORCE_RECONNECT;
        loop().schedule(redirect.slotMillis(), redirect.urgent() ? () -> close(farewell) : () -> leave(farewell));
    }

    @Override
    default void shutDown(Error reason) {
        close(Farewell.SHUTDOWN);
    }

    @Override
    default void evict(Error reason) {
        close(Farewell.TOO_MANY_REQUESTS.because(reason.getText()));
    }

    @Override
    default void abort() {
        close(Farewell.INTERNAL);
    }
}
