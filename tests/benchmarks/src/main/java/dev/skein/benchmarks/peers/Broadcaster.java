package dev.skein.benchmarks.peers;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.sockets.StampSocket;
import java.io.IOException;
import java.util.List;

/**
 * A running server that sends one channel to WebSockets.
 *
 * @param servers the processes whose CPU time counts
 * @param address host and port of the WebSockets
 * @param stop ends what was started for it
 */
public record Broadcaster(
        String name,
        List<ServerProcess> servers,
        String address,
        String path,
        StampSocket.Dialect dialect,
        Sender sender,
        Runnable stop)
        implements AutoCloseable {

    /** Publishes to the channel, without waiting for its subscribers. */
    public interface Sender {
        void send(String message) throws IOException;
    }

    @Override
    public void close() {
        stop.run();
    }
}
