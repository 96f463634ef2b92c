package dev.skein.client;

import java.util.Optional;

/**
 * Receives the events of a pattern subscription, one at a time, on the callback executor. A call may block: the client
 * asks for more messages only as they are taken. An exception ends the subscription.
 */
@FunctionalInterface
public interface PatternListener {
    /** The next message. Each channel's messages come in order; there is no order between channels. */
    void onMessage(Message message);

    /** Messages were removed before they could be delivered. */
    default void onGap(PatternGap gap) {}

    /** Everything that was stored when the subscription started has been delivered. Called once. */
    default void onCaughtUp() {}

    /** The last call. The cause is empty if the application closed the subscription. */
    default void onClosed(Optional<SkeinException> cause) {}
}
