package dev.skein.benchmarks.harness;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client of a system under test. Thread-safe. */
public interface TargetClient extends AutoCloseable {

    /** Told how publishes end, on the client's own threads; must not block. */
    interface AckListener {

        /** @param token as given to {@link #publish} */
        void acked(long token);

        void failed(long token, Throwable cause);

        /** @param failure null for an acknowledgement */
        default void ended(long token, @Nullable Throwable failure) {
            if (failure == null) {
                acked(token);
            } else {
                failed(token, failure);
            }
        }
    }

    /** Told of messages, on the client's own threads. */
    @FunctionalInterface
    interface Receiver {

        /** @param payload only for the time of the call */
        void received(ByteBuffer payload);
    }

    /** Where a subscription starts. */
    enum From {
        BEGINNING,
        NOW
    }

    /** One channel to publish to: what can be worked out once for a channel has been. Thread-safe. */
    @FunctionalInterface
    interface Outlet {

        /**
         * Publishes one message. Never waits for the answer, but may wait for room.
         *
         * @param payload never changed afterwards, but the same one may come again
         * @param token handed back
         */
        void publish(byte[] payload, long token, AckListener listener);
    }

    /** Where to publish to this channel. */
    Outlet outlet(String channel);

    /** Subscribes to channels; returns when messages published from now on will be delivered. */
    AutoCloseable subscribe(List<String> channels, From from, Receiver receiver) throws IOException;

    /** Fails if a subscription is known to have ended for good. */
    default void checkSubscriptions() throws IOException {}

    /**
     * Reads all channels from their beginning, through a pattern.
     *
     * @throws UnsupportedOperationException when the system has no such thing
     */
    default AutoCloseable subscribeToAll(Receiver receiver) throws IOException {
        throw new UnsupportedOperationException("no patterns");
    }

    @Override
    void close();
}
