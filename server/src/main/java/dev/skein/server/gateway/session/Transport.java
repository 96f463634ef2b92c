package dev.skein.server.gateway.session;

import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Farewell;
import java.util.List;

/** The connection under a session. Called on the session's loop only; never blocks. */
public interface Transport {

    /** How it writes commands and replies. */
    Codec codec();

    /** Whether it takes more without piling it up. */
    boolean isReady();

    /** Bytes that it has piled up. */
    long queuedBytes();

    /** Sends replies of the codec, at least one; ignored once it is closed. */
    void send(List<byte[]> replies);

    /** Sends a reply that may overtake those which wait for a slow link. */
    default void sendAhead(byte[] reply) {
        send(List.of(reply));
    }

    /** Nothing may overtake the replies that have been sent so far. */
    default void barrier() {}

    /** Runs work that sends several replies, and then writes them to the socket together. */
    default void batch(Runnable work) {
        work.run();
    }

    /** Stops or resumes reading commands. No effect if they come by other connections. */
    default void pauseReading(boolean paused) {}

    /** Whether commands come by other connections, so that the client has to be told whereto. */
    boolean isEmulated();

    /** Whether the client answers pings, by itself or below the protocol. */
    default boolean answersPings() {
        return true;
    }

    /** A ping was sent, to which something may have to be added. */
    default void pinged() {}

    /** Says why, and ends. */
    void close(Farewell farewell);
}
