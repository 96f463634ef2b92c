package dev.skein.server.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.runtime.loop.Loops;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How many newcomers a port takes in, on a loop that the test turns. */
class EntranceTest {

    private final ManualLoop loop = new ManualLoop();
    private final Entrance entrance = new Entrance(new Loops(loop), 1);
    private final List<Channel> taken = new ArrayList<>();
    private int reads;

    private final EmbeddedChannel port = new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
                @Override
                public void read(ChannelHandlerContext context) {
                    reads++;
                }
            },
            entrance,
            new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object connection) {
                    taken.add((Channel) connection);
                    entrance.enter((Channel) connection);
                }
            });

    @Test
    void aCrowdWaitsOutsideUntilTheLoopHasTurnedToThoseWhoAreIn() {
        comeIn(1_000);
        assertEquals(Entrance.WAITING_MAX, taken.size());
        taken.forEach(connection -> assertFalse(connection.config().isAutoRead()));

        loop.run();
        taken.forEach(connection -> assertTrue(connection.config().isAutoRead()));
        comeIn(1_000);
        assertEquals(2 * Entrance.WAITING_MAX, taken.size());
    }

    /** As many of a crowd as are taken in without waiting. */
    private void comeIn(int crowd) {
        port.runPendingTasks();
        for (int i = 0; i < crowd && reads > 0; i++) {
            reads = 0;
            EmbeddedChannel connection = new EmbeddedChannel(port, DefaultChannelId.newInstance(), true, false);
            connection.config().setAutoRead(false);
            port.pipeline().fireChannelRead(connection);
            port.pipeline().fireChannelReadComplete();
        }
    }
}
