package dev.skein.server.runtime.loop;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.ArrayList;
import java.util.List;

/** A node's event loops as loops; keys are hashed onto some of them. Closing it leaves the threads to their owner. */
public final class Loops implements AutoCloseable {

    private final List<Loop> all;

    // Those that keys are hashed onto.
    private final List<Loop> shared;

    // Those with threads; empty on a virtual clock.
    private final List<IoLoop> threaded;

    /**
     * Loops on the threads of the connections.
     *
     * @param first keys are hashed onto them
     * @param others run only what comes from their own connections
     */
    public Loops(EventLoopGroup first, EventLoopGroup... others) {
        List<IoLoop> each = new ArrayList<>();
        first.forEach(thread -> each.add(new IoLoop((EventLoop) thread)));
        shared = List.copyOf(each);
        for (EventLoopGroup more : others) {
            more.forEach(thread -> each.add(new IoLoop((EventLoop) thread)));
        }
        threaded = List.copyOf(each);
        all = threaded.stream().map(Loop.class::cast).toList();
    }

    /** One loop for everything, which somebody else turns. */
    public Loops(Loop only) {
        threaded = List.of();
        shared = List.of(only);
        all = shared;
    }

    /** The loop of a key, always the same one. */
    public Loop of(int hash) {
        return shared.get(Math.floorMod(hash * 0x9e3779b9 >>> 8, shared.size()));
    }

    /** The loop that runs the caller; where none does, the key's. */
    public Loop here(int hash) {
        for (IoLoop loop : threaded) {
            if (loop.isCurrent()) {
                return loop;
            }
        }
        return of(hash);
    }

    /** The number of loops that keys are hashed onto. */
    public int sharedCount() {
        return shared.size();
    }

    /** All of them. */
    public List<Loop> all() {
        return all;
    }

    @Override
    public void close() {
        threaded.forEach(IoLoop::close);
    }
}
