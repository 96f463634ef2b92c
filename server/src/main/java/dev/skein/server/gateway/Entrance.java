package dev.skein.server.gateway;

import dev.skein.server.runtime.loop.Loops;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Takes new connections in as event loops get to them: after a region is lost its clients come all at once, and handshakes, sessions and their first reads cost more than
 * all that comes after them. A newcomer is heard when its turn comes, behind what those want who are in, and no more are taken in than wait for that. All others do so in
 * the system's queue and cost nothing here.
 */
final class Entrance extends ChannelInboundHandlerAdapter {

    /** Newcomers of an event loop that wait for their turn. */
    static final int WAITING_MAX = 16;

    private final Loops loops;
    private final int max;
    private final AtomicInteger waiting = new AtomicInteger();

    /** @param connections event loops that the newcomers are spread over */
    Entrance(Loops loops, int connections) {
        this.loops = loops;
        this.max = WAITING_MAX * connections;
    }

    @Override
    public void channelRead(ChannelHandlerContext port, Object connection) throws Exception {
        if (waiting.incrementAndGet() >= max) {
            port.channel().config().setAutoRead(false);
        }
        super.channelRead(port, connection);
    }

    /**
     * Hears a connection, which doesn't read by itself yet, when its turn comes. To be called on its event loop, before anything that may fail: who isn't heard keeps the
     * place.
     */
    void enter(Channel connection) {
        loops.here(0).executeInTurn(() -> {
            if (waiting.decrementAndGet() == max / 2) {
                Channel port = connection.parent();
                // Behind a pause that begins at this moment.
                port.eventLoop().execute(() -> port.config().setAutoRead(true));
            }
            connection.config().setAutoRead(true);
        });
    }
}
