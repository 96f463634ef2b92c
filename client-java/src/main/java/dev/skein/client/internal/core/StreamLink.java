package dev.skein.client.internal.core;

import dev.skein.client.SkeinException;

/** A bidirectional stream with a connection of its own. Only the client's loop uses it. */
public interface StreamLink<Q> {
    void send(Q frame);

    /** The bytes that its connection has received, including those of an incomplete frame. */
    default long receivedBytes() {
        return 0;
    }

    /** Half-closes. The server still responds, and then ends the stream. */
    void finish();

    /** Cancels the stream. No event follows. */
    void close();

    /** The events of one stream, on the loop. */
    interface Events<R> {
        void frame(R frame);

        void ended(SkeinException cause);
    }

    /** Opens streams. */
    @FunctionalInterface
    interface Opener<Q, R> {
        StreamLink<Q> open(String endpoint, Events<R> events);
    }
}
