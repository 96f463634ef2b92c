package dev.skein.server.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.access.Caller;
import dev.skein.server.access.UserBuffers;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SocketBuffersTest {
    private static final int MIB = 1 << 20;
    private static final long EVE = 3;
    private static final long BOB = 5;

    private final UserBuffers buffers = new UserBuffers(50 * MIB);

    @Test
    void oneUserGetsFourFifthsAndAnotherOneKeepsTheirs() {
        Client bob = new Client(BOB).sent(MIB);

        List<Client> eve =
                Stream.generate(() -> new Client(EVE).sent(MIB)).limit(60).toList();

        assertEquals(39, eve.stream().filter(Client::isOpen).count());
        assertTrue(bob.sent(3 * MIB).isOpen());
        assertFalse(eve.get(0).sent(1).isOpen());
    }

    @Test
    void aServiceIsNotCounted() {
        assertTrue(new Client(Caller.SERVICE_SHARE).sent(60 * MIB).isOpen());
        assertEquals(0, buffers.total());
    }

    @Test
    void bytesThatWereReadOrDroppedAreReleased() {
        Client reading = new Client(EVE).sent(1_000);
        Client leaving = new Client(EVE).sent(1_000);
        leaving.counter.holds(500);
        assertTrue(buffers.total() >= 2_500);

        reading.unsafe().outboundBuffer().remove();
        reading.advanceTimeBy(1, TimeUnit.SECONDS);
        reading.runPendingTasks();
        leaving.finishAndReleaseAll();

        assertEquals(0, buffers.total());
    }

    @Test
    void anIncompleteMessageCountsUntilItIsWhole() {
        Client client = new Client(EVE);
        AtomicLong incomplete = new AtomicLong(3_000);
        client.counter.countReceived(incomplete::get);

        client.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
        assertEquals(3_000, buffers.total());

        incomplete.set(0);
        client.flush();
        assertEquals(0, buffers.total());
    }

    /** It reads nothing. */
    private final class Client extends EmbeddedChannel {
        final SocketBuffers counter = new SocketBuffers(this, buffers);

        Client(long share) {
            pipeline().addLast(counter);
            counter.chargeTo(() -> share);
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer queue) {}

        Client sent(int bytes) {
            var _ = writeAndFlush(Unpooled.wrappedBuffer(new byte[bytes]));
            return this;
        }
    }
}
