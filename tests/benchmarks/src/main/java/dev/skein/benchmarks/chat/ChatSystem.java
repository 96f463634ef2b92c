package dev.skein.benchmarks.chat;

import java.io.IOException;
import java.util.List;

/** Three running servers that hold the {@link ChatRooms}. */
interface ChatSystem extends AutoCloseable {

    /** Every process of the servers. */
    List<Long> pids();

    List<Caller> callers();

    @Override
    void close() throws IOException;
}
