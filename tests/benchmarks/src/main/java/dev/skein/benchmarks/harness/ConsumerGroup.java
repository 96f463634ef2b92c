package dev.skein.benchmarks.harness;

import java.io.IOException;

/**
 * Replicated progress over all channels, from their beginning, with workers that are connected and acknowledge each
 * message explicitly. Used by one thread; closing it deletes the progress.
 */
public interface ConsumerGroup extends AutoCloseable {

    /** Each has a connection and one handler thread. */
    int WORKERS = 4;

    /** Unacknowledged messages that a worker asks for. */
    int PREFETCH = 16_384;

    /** Lets the workers consume. */
    void start() throws IOException;

    /** Calls of the handlers so far. Cheap. */
    long handled();

    /** Messages whose acknowledgement the servers have confirmed. May ask the servers. */
    long confirmed() throws IOException;

    @Override
    void close() throws IOException;
}
