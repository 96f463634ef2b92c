package dev.skein.benchmarks.harness;

import java.io.IOException;
import java.util.OptionalLong;

/** A client that can do what a chat application does. Thread-safe. */
public interface RoomClient extends TargetClient {

    /** Like {@link Outlet#publish}, with a message id and without state for the channel. */
    void publish(String channel, String id, byte[] payload, long token, AckListener listener);

    /** Reads a channel's newest messages, and returns the bytes of their payloads; empty if the system cannot. */
    OptionalLong readNewest(String channel, int messages) throws IOException;

    /** What the system does not do of this work; may be empty. */
    default String shortfall() {
        return "";
    }
}
