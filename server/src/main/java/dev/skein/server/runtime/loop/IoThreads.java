package dev.skein.server.runtime.loop;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;

/**
 * Event loops that turn to their sockets and timers often, however many tasks wait. Left to itself Netty runs tasks for up to a second on end, and a busy fan-out
 * always has another one: no publish, ping or window update would be read meanwhile.
 */
public final class IoThreads extends MultiThreadIoEventLoopGroup {

    /** Daemon threads for the JDK's sockets, whose names begin with {@code name}. */
    public IoThreads(int threads, String name) {
        super(threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory sockets, Object... unused) {
        return new SocketEventLoop(this, executor, sockets);
    }
}
