package dev.skein.server.runtime.compression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStream;
import com.google.common.primitives.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompressionHandlerTest {

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8);
    private static final byte[] SETTINGS = frame(Http2FrameTypes.SETTINGS, 0, new byte[6]);
    private static final byte[] START = frame(CompressionHandler.START, 0, new byte[0]);
    private static final byte[] DATA = data("a message of a chat, of the usual length or a little shorter");

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final CompressionMetrics metrics = CompressionMetrics.register(new MetricRegistry());
    private final EmbeddedChannel caller = channel("us", true);
    private final EmbeddedChannel callee = channel("eu", false);

    @AfterEach
    void closedConnectionsHoldNoMemory() {
        caller.finishAndReleaseAll();
        callee.finishAndReleaseAll();

        assertEquals(0, allocator.metric().usedDirectMemory());
        assertEquals(0, metrics.connections().get());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1_000, 1_000_000})
    void bytesArriveUnchangedHoweverTheNetworkSplitsThem(int readBytes) {
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        expected.writeBytes(Bytes.concat(PREFACE, SETTINGS, offer("us"), START));
        write(caller, PREFACE, SETTINGS);
        write(callee, SETTINGS);
        read(caller, sent(callee), readBytes);

        Random random = new Random(readBytes);
        for (int i = 0; i < 30; i++) {
            byte[] payload = new byte[random.nextInt(Math.min(200_000, 500 * readBytes))];
            if (random.nextBoolean()) {
                random.nextBytes(payload);
            }
            byte[] frame = frame(i % 3 == 0 ? Http2FrameTypes.HEADERS : Http2FrameTypes.PING, 0, payload);
            write(caller, Arrays.copyOf(frame, 4), Arrays.copyOfRange(frame, 4, frame.length));
            expected.writeBytes(frame);
        }

        assertArrayEquals(expected.toByteArray(), read(callee, sent(caller), readBytes));
        assertEquals(
                metrics.uncompressedSent().getCount(),
                metrics.uncompressedReceived().getCount());
        assertEquals(
                metrics.compressedSent().getCount(),
                metrics.compressedReceived().getCount());
    }

    @Test
    void aFrameRefersToEarlierOnes() {
        open(caller, "eu");
        write(caller, DATA);
        sent(caller);

        write(caller, DATA);

        assertTrue(sent(caller).length < DATA.length / 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5, 20})
    void theSizeOfAGuessDoesNotDependOnAnEarlierSecret(int split) {
        String guess = "Bearer q7Lw0ZpX4vRt9KcYb2NhUe6JsA1dGm8F";

        assertEquals(
                bytesSent("apikey 3Hn5TgB8yWk1MzQ6fDx0VrC9jPa4LuS7", guess, split), bytesSent(guess, guess, split));
    }

    /** The marked message begins before the compression does, and another stream's frame interrupts it. */
    private int bytesSent(String secret, String guess, int split) {
        EmbeddedChannel channel = channel("us", true);
        byte[] messages = Bytes.concat(message(true, secret), message(false, guess), message(true, secret));
        byte[] otherStream = data(guess);
        otherStream[8] = 3;
        write(channel, PREFACE, SETTINGS, frame(Http2FrameTypes.DATA, 0, Arrays.copyOf(messages, split)));
        read(channel, Bytes.concat(SETTINGS, offer("eu")), 100);
        write(channel, otherStream, frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, secret.getBytes(UTF_8)));
        write(
                channel,
                frame(Http2FrameTypes.DATA, 0, Arrays.copyOfRange(messages, split, messages.length)),
                otherStream);
        int bytes = sent(channel).length;
        channel.finishAndReleaseAll();
        return bytes;
    }

    @Test
    void aPeerInTheSameRegionGetsNoCompression() {
        open(caller, "us");

        assertNull(caller.pipeline().get(CompressionHandler.class));
    }

    @Test
    void aPeerThatOffersNothingOrOnlyUnknownFormatsGetsNoCompression() {
        write(caller, PREFACE, SETTINGS);
        byte[] unknown = frame(CompressionHandler.OFFER, 0, new byte[] {1, 'e', 'u'});
        byte[] received = Bytes.concat(SETTINGS, DATA, frame(CompressionHandler.OFFER, 0, new byte[0]), unknown);

        assertArrayEquals(received, read(caller, received, 5));
        write(caller, DATA);

        assertArrayEquals(Bytes.concat(PREFACE, SETTINGS, offer("us"), DATA), sent(caller));
    }

    @Test
    void compressionStartsNeitherInsideAFrameNorInsideAHeaderBlock() {
        byte[] headers = frame(Http2FrameTypes.HEADERS, 0, new byte[20]);
        byte[] continuation = frame(Http2FrameTypes.CONTINUATION, Http2Flags.END_HEADERS, new byte[20]);
        write(callee, SETTINGS, Arrays.copyOf(headers, 12));
        read(callee, Bytes.concat(PREFACE, SETTINGS, offer("us")), 100);
        write(caller, PREFACE, SETTINGS);

        write(callee, Arrays.copyOfRange(headers, 12, headers.length), continuation, DATA);

        assertArrayEquals(
                Bytes.concat(SETTINGS, offer("eu"), headers, continuation, START, DATA),
                read(caller, sent(callee), 100));
    }

    @Test
    void aWriteCompletesWhenItIsFlushedAndFailsWhenTheConnectionClosesFirst() {
        open(caller, "eu");
        ChannelFuture flushed = caller.write(Unpooled.wrappedBuffer(DATA));
        assertFalse(flushed.isDone());
        caller.flush();
        ChannelFuture lost = caller.write(Unpooled.wrappedBuffer(DATA));

        caller.close();

        assertTrue(flushed.isSuccess());
        assertNotNull(lost.cause());
    }

    @Test
    void unflushedWritesCauseBackpressure() {
        open(caller, "eu");
        byte[] noise = new byte[16_000];
        Random random = new Random(1);

        for (int i = 0; i < 10; i++) {
            random.nextBytes(noise);
            caller.write(Unpooled.wrappedBuffer(frame(Http2FrameTypes.DATA, 0, noise)));
        }

        assertFalse(caller.isWritable());
    }

    @Test
    void aStreamWithinTheLimitsIsRead() throws IOException {
        assertTrue(accepts(stream(Decompressor.WINDOW_LOG_MAX, 1 << 20)));
    }

    @Test
    void aCorruptStreamClosesTheConnection() {
        assertFalse(accepts(DATA));
    }

    @Test
    void aZstandardFrameMayFollowAnother() {
        assertTrue(accepts(Zstd.compress(DATA)));
        drain(caller.inboundMessages());

        byte[] two = record(Bytes.concat(Zstd.compress(DATA), Zstd.compress(SETTINGS)));

        assertArrayEquals(Bytes.concat(DATA, SETTINGS), read(caller, two, 1_000));
        assertArrayEquals(Bytes.concat(DATA, SETTINGS), read(caller, two, 1));
    }

    @Test
    void aWindowAboveTheLimitClosesTheConnection() throws IOException {
        assertFalse(accepts(stream(Decompressor.WINDOW_LOG_MAX + 1, 100)));
    }

    @Test
    void aReadThatExpandsBeyondTheLimitClosesTheConnection() throws IOException {
        assertFalse(accepts(stream(Decompressor.WINDOW_LOG_MAX, Decompressor.OUTPUT_BYTES_MAX + 1)));
    }

    private boolean accepts(byte[] compressed) {
        open(caller, "eu");
        caller.writeInbound(Unpooled.wrappedBuffer(START, record(compressed)));
        return caller.isOpen();
    }

    private static byte[] stream(int windowLog, int zeros) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZstdOutputStream zstd = new ZstdOutputStream(bytes).setWindowLog(windowLog)) {
            zstd.write(new byte[zeros]);
            zstd.flush();
            return bytes.toByteArray();
        }
    }

    private EmbeddedChannel channel(String region, boolean calls) {
        EmbeddedChannel channel = new EmbeddedChannel(new CompressionHandler(region, calls, metrics));
        channel.config().setAllocator(allocator);
        return channel;
    }

    private static void open(EmbeddedChannel caller, String peerRegion) {
        write(caller, PREFACE, SETTINGS);
        read(caller, Bytes.concat(SETTINGS, offer(peerRegion)), 100);
    }

    private static void write(EmbeddedChannel channel, byte[]... writes) {
        Arrays.stream(writes).map(Unpooled::wrappedBuffer).forEach(channel::write);
        channel.flush();
    }

    private static byte[] sent(EmbeddedChannel channel) {
        return drain(channel.outboundMessages());
    }

    /** Returns what the handler passes on to HTTP/2. */
    private static byte[] read(EmbeddedChannel channel, byte[] bytes, int readBytes) {
        for (int i = 0; i < bytes.length; i += readBytes) {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes, i, Math.min(readBytes, bytes.length - i)));
        }
        return drain(channel.inboundMessages());
    }

    private static byte[] drain(Queue<Object> buffers) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        while (buffers.poll() instanceof ByteBuf buffer) {
            all.writeBytes(ByteBufUtil.getBytes(buffer));
            buffer.release();
        }
        return all.toByteArray();
    }

    private static byte[] offer(String region) {
        return frame(CompressionHandler.OFFER, 0, ("\2" + region).getBytes(UTF_8));
    }

    private static byte[] data(String text) {
        return frame(Http2FrameTypes.DATA, 0, message(false, text));
    }

    private static byte[] message(boolean marked, String text) {
        return ByteBuffer.allocate(5 + text.length())
                .put((byte) (marked ? 1 : 0))
                .putInt(text.length())
                .put(text.getBytes(UTF_8))
                .array();
    }

    private static byte[] record(byte[] compressed) {
        return Bytes.concat(ByteBufUtil.getBytes(Records.header(compressed.length, false)), compressed);
    }

    private static byte[] frame(int type, int flags, byte[] payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(0)
                .put(payload)
                .array();
    }
}
