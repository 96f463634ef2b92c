package dev.skein.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A running subscription to every channel that matches a pattern. Thread-safe. */
public interface PatternSubscription extends AutoCloseable {
    String pattern();

    /** Completes when the server has fixed the starting point. Fails if the subscription was refused. */
    CompletableFuture<Void> started();

    /**
     * Asks for more messages. It does nothing unless the subscription has explicit demand.
     *
     * @param messages at least 1; {@code Long.MAX_VALUE} means no limit
     */
    void request(long messages);

    /**
     * A token to continue after the last event from which the listener has returned, in any process and region. Called
     * from the listener, it includes the present event, so that both can be stored together. Empty before the start.
     */
    Optional<ResumeToken> resumeToken();

    /** Ends the subscription. Only a listener call in progress and {@link PatternListener#onClosed} follow. */
    @Override
    void close();
}
