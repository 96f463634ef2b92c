package dev.skein.server.gateway.transport;

import static dev.skein.server.gateway.transport.SlicedReads.HTTP_STEP_BYTES_MAX;
import static dev.skein.server.gateway.transport.SlicedReads.LAST_BYTES_MAX;
import static dev.skein.server.gateway.transport.SlicedReads.OPENING_BYTES;
import static dev.skein.server.gateway.transport.SlicedReads.STEP_BYTES_MAX;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.access.Caller;
import dev.skein.server.gateway.http.PipeliningLimit;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.runtime.loop.ConnectionSlices;
import dev.skein.server.runtime.loop.TimeSlices;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SlicedReadsTest implements SlicedReads.Session {

    private static final int BACKLOG_MAX = 4 * STEP_BYTES_MAX;

    private final ManualLoop clock = new ManualLoop();
    private final Queue<Runnable> slices = new ArrayDeque<>();
    private final EmbeddedChannel socket = new EmbeddedChannel();
    private final TimeSlices timeSlices = new TimeSlices(clock, clock, Caller.SERVICE_SHARE);
    private final SlicedReads reads = new SlicedReads(socket, timeSlices);
    private int keyAtBytes = Integer.MAX_VALUE;
    private int passed;
    private int completions;
    private boolean sliceUsedUp = true;

    private int backlog;

    @BeforeEach
    void install() {
        socket.pipeline().addLast(reads, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                clock.pause(2);
                passed += ((ByteBuf) bytes).readableBytes();
                if (passed >= keyAtBytes) {
                    reads.requestBegins(true);
                }
                context.fireChannelRead(bytes);
            }

            @Override
            public void channelReadComplete(ChannelHandlerContext context) {
                completions++;
            }
        });
    }

    @Test
    void beyondItsOpeningAHeavyHttpConnectionWaitsAndFlushesInItsLastStep() {
        receive(OPENING_BYTES + 2 * HTTP_STEP_BYTES_MAX);
        assertEquals(OPENING_BYTES + HTTP_STEP_BYTES_MAX, passed);
        assertTrue(paused());
        assertEquals(0, completions);

        clock.advance(0);

        assertEquals(1, completions);
        assertFalse(paused());
    }

    @Test
    void aBackendDoesNotWait() {
        reads.requestBegins(true);
        reads.requestReceived();

        receive(4 * STEP_BYTES_MAX);

        assertEquals(4 * STEP_BYTES_MAX, passed);
    }

    @Test
    void theNextRequestWithoutAKeyEndsThat() {
        reads.requestBegins(true);
        reads.requestBegins(false);

        receive(4 * STEP_BYTES_MAX);

        assertTrue(paused());
    }

    @Test
    void aKnownUserDoesNotWaitBehindUnidentifiedConnections() {
        receive(OPENING_BYTES);
        ConnectionSlices.Account stranger = timeSlices.openAccount();
        stranger.run(TimeSlices.UNIDENTIFIED, () -> clock.pause(50));
        stranger.run(TimeSlices.UNIDENTIFIED, () -> {});
        reads.chargeTo(1);

        receive(1);
        assertFalse(paused());

        reads.requestReceived();
        receive(1);
        assertTrue(paused());
    }

    @Test
    void aConnectionOfSeveralUsersDoesNotWaitBehindTheLastOne() {
        receive(OPENING_BYTES);
        timeSlices.run(3, () -> clock.pause(50));
        timeSlices.run(3, () -> {});
        reads.chargeTo(1);
        reads.chargeTo(3);

        receive(1);

        assertFalse(paused());
    }

    @Test
    void aBackendThatClosesBehindItsFirstRequestLosesNothing() {
        keyAtBytes = OPENING_BYTES + LAST_BYTES_MAX;
        receive(8 * STEP_BYTES_MAX);

        socket.close();

        assertEquals(8 * STEP_BYTES_MAX, passed);
    }

    @Test
    void norDoesItWhenItsRequestExceedsTheBacklogLimit() {
        keyAtBytes = OPENING_BYTES + LAST_BYTES_MAX;
        receive(2 * EdgeLimits.BACKLOG_BYTES_MAX);
        receive(1);

        socket.close();

        assertEquals(2 * EdgeLimits.BACKLOG_BYTES_MAX + 1, passed);
    }

    @Test
    void aRequestThatWaitedIsDecodedAfterItsClientHasClosed() {
        socket.pipeline().addLast(new HttpServerCodec(), new PipeliningLimit());
        String blankLines = "\r\n".repeat(HTTP_STEP_BYTES_MAX / 2);
        String request =
                "POST /a HTTP/1.1\r\nContent-Length: " + OPENING_BYTES + "\r\n\r\n" + "x".repeat(OPENING_BYTES);
        socket.writeInbound(Unpooled.copiedBuffer(request + blankLines + "GET /b HTTP/1.1\r\n\r\n", US_ASCII));
        assertEquals(List.of("/a"), requests());

        socket.close();

        assertEquals(List.of("/a", "/b"), requests());
    }

    @Test
    void withoutAKeyTheRestOfAClosedSocketIsReleased() {
        ByteBuf bytes = receive(2 * EdgeLimits.BACKLOG_BYTES_MAX);

        assertEquals(OPENING_BYTES + HTTP_STEP_BYTES_MAX + LAST_BYTES_MAX, passed);
        socket.releaseInbound();
        assertEquals(0, bytes.refCnt());
    }

    @Test
    void waitingBytesMoveToTheUsersSliceWhenTheClientSignsIn() {
        receive(OPENING_BYTES + 3 * STEP_BYTES_MAX);
        reads.handOver(this);
        clock.advance(0);

        sliceUsedUp = false;
        slices.remove().run();

        assertEquals(OPENING_BYTES + 3 * STEP_BYTES_MAX, passed);
        assertEquals(0, backlog);
        assertFalse(paused());
    }

    @Test
    void withinTheSliceBytesPassAtOnce() {
        reads.handOver(this);
        sliceUsedUp = false;

        receive(3 * STEP_BYTES_MAX);

        assertEquals(3, socket.inboundMessages().size());
        assertFalse(paused());
    }

    @Test
    void beyondItTheyPassInStepsWhileTheSocketIsPaused() {
        reads.handOver(this);
        receive(STEP_BYTES_MAX + 1);
        assertTrue(paused());
        assertEquals(STEP_BYTES_MAX + 1, backlog);

        slices.remove().run();
        assertEquals(1, socket.inboundMessages().size());
        assertTrue(paused());
        slices.remove().run();

        assertEquals(2, socket.inboundMessages().size());
        assertFalse(paused());
        assertEquals(0, backlog);
    }

    @Test
    void aBacklogOverTheLimitIsReleasedAndTheSocketStaysPaused() {
        reads.handOver(this);
        ByteBuf bytes = receive(BACKLOG_MAX + 1);

        slices.remove().run();

        assertEquals(0, bytes.refCnt());
        assertEquals(0, socket.inboundMessages().size());
        assertEquals(0, backlog);
        assertTrue(paused());
    }

    @Test
    void aClosedSocketGetsOneMoreStep() {
        reads.handOver(this);
        receive(2 * STEP_BYTES_MAX);

        socket.close();

        assertEquals(1, socket.inboundMessages().size());
        assertEquals(0, backlog);
    }

    private List<String> requests() {
        return socket.inboundMessages().stream()
                .flatMap(each -> each instanceof HttpRequest head ? Stream.of(head.uri()) : Stream.empty())
                .toList();
    }

    private ByteBuf receive(int bytes) {
        ByteBuf buffer = Unpooled.wrappedBuffer(new byte[bytes]);
        socket.writeInbound(buffer);
        return buffer;
    }

    @Override
    public boolean runInSlice(Runnable work) {
        if (sliceUsedUp) {
            slices.add(work);
        } else {
            work.run();
        }
        return true;
    }

    @Override
    public boolean backlogged(int bytes) {
        backlog += bytes;
        return backlog <= BACKLOG_MAX;
    }

    private boolean paused() {
        return !socket.config().isAutoRead();
    }
}
