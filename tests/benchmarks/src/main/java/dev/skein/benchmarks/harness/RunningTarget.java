package dev.skein.benchmarks.harness;

import dev.skein.client.SkeinClient;
import java.io.IOException;
import java.util.List;

/** A started system. Used by one thread; closing it ends every process. */
public interface RunningTarget extends AutoCloseable {

    /** What the clients of a run are tuned for. */
    enum Aim {
        THROUGHPUT,
        LATENCY
    }

    /** The servers' processes. */
    List<ServerProcess> servers();

    /**
     * A client with connections of its own.
     *
     * @param inFlightMax messages it may have unacknowledged
     */
    TargetClient connect(Aim aim, int inFlightMax) throws IOException;

    /**
     * A client whose subscriptions are WebSockets of their own, all to one server. It only listens.
     *
     * @throws UnsupportedOperationException when the system has no such thing
     */
    default TargetClient connectSockets() throws IOException {
        throw new UnsupportedOperationException("no WebSockets");
    }

    /**
     * A new consumer group over all channels.
     *
     * @throws UnsupportedOperationException when the system has no such thing
     */
    default ConsumerGroup createGroup(String name) throws IOException {
        throw new UnsupportedOperationException("no consumer groups");
    }

    /**
     * A client for chat rooms, tuned for throughput.
     *
     * @throws UnsupportedOperationException when the system has no such thing
     */
    default RoomClient connectRooms(int inFlightMax) throws IOException {
        TargetClient client = connect(Aim.THROUGHPUT, inFlightMax);
        if (client instanceof RoomClient rooms) {
            return rooms;
        }
        client.close();
        throw new UnsupportedOperationException("no rooms");
    }

    /** For what only Skein does. */
    default SkeinClient connectSkein() {
        throw new UnsupportedOperationException("not Skein");
    }

    /** Has every replica take a snapshot, and returns how many did; 0 if the system has no such request. */
    default int snapshot() {
        return 0;
    }

    /** The process that leads the channel's shard now. */
    ServerProcess leaderOf(String channel) throws IOException;

    /** Waits until all servers run, every shard is led and every replica takes part. */
    void awaitWhole() throws IOException;

    @Override
    void close();
}
