package dev.skein.server.runtime.compression;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Negotiates and applies the compression of one connection; the package describes the protocol. Until a direction is
 * compressed, its bytes pass unchanged. The handler removes itself when the peer is in the same region.
 */
final class CompressionHandler extends ChannelDuplexHandler {

    static final int OFFER = 0xf5;
    static final int START = 0xf6;

    private static final Logger log = LoggerFactory.getLogger(CompressionHandler.class);
    private static final int RECORDS = 2;

    /** Bytes that are compressed without waiting for a flush, so that the socket's backpressure sees them. */
    private static final int BATCH_BYTES = 64 << 10;

    private enum Peer {
        /** It has offered no format that this node writes. */
        UNKNOWN,
        SAME_REGION,
        OTHER_REGION
    }

    private final byte[] region;
    private final CompressionMetrics metrics;
    private final FrameScanner sent;
    private final FrameScanner received;
    private final SecretScanner secrets;
    private final Records records = new Records();
    private @Nullable ChannelPipeline pipeline;
    private Peer peer = Peer.UNKNOWN;
    private boolean offered;
    private boolean ended;
    private @Nullable Compressor compressor;
    private @Nullable Decompressor decompressor;

    /** Written and not yet compressed, and the promises of those writes. */
    private @Nullable ByteBuf batch;

    /** The parts of the batch alternate between compressible and secret, in that order. These are the boundaries. */
    private final List<Integer> boundaries = new ArrayList<>();

    private List<ChannelPromise> promises = new ArrayList<>();

    /** @param caller whether this node opened the connection */
    CompressionHandler(String region, boolean caller, CompressionMetrics metrics) {
        this.region = region.getBytes(StandardCharsets.UTF_8);
        this.metrics = metrics;
        this.sent = new FrameScanner(caller);
        this.received = new FrameScanner(!caller);
        this.secrets = new SecretScanner(sent, this::isOpen);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        pipeline = context.pipeline();
    }

    private boolean isOpen(int stream) {
        Http2ConnectionHandler http2 = pipeline == null ? null : pipeline.get(Http2ConnectionHandler.class);
        return http2 == null || http2.connection().stream(stream) != null;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        if (compressor == null && offered && peer == Peer.OTHER_REGION && sent.allowsFrame()) {
            compressor = new Compressor(System.nanoTime());
            metrics.connections().incrementAndGet();
            context.write(frameHeader(START, 0));
        }
        if (compressor == null) {
            writeUncompressed(context, bytes, promise);
        } else {
            addToBatch(context, bytes, promise);
        }
    }

    private void writeUncompressed(ChannelHandlerContext context, ByteBuf bytes, ChannelPromise promise) {
        secrets.scan(bytes, (from, to, secret) -> {});
        context.write(bytes, promise);
        if (!offered && sent.allowsFrame()) {
            offered = true;
            context.write(
                    frameHeader(OFFER, 1 + region.length).writeByte(RECORDS).writeBytes(region));
        }
    }

    private static ByteBuf frameHeader(int type, int payloadBytes) {
        return Unpooled.buffer()
                .writeMedium(payloadBytes)
                .writeByte(type)
                .writeByte(0)
                .writeInt(0);
    }

    private void addToBatch(ChannelHandlerContext context, ByteBuf bytes, ChannelPromise promise) {
        try {
            if (batch == null) {
                batch = context.alloc().directBuffer();
            }
            int offset = batch.writerIndex() - bytes.readerIndex();
            secrets.scan(bytes, (from, to, secret) -> {
                if (from < to && secret != isSecret(boundaries.size())) {
                    boundaries.add(offset + from);
                }
            });
            batch.writeBytes(bytes);
        } catch (RuntimeException | OutOfMemoryError cause) {
            fail(context, cause);
            throw cause;
        } finally {
            bytes.release();
        }
        promises.add(promise);
        if (batch.readableBytes() >= BATCH_BYTES) {
            writeBatch(context);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        writeBatch(context);
        context.flush();
    }

    private void writeBatch(ChannelHandlerContext context) {
        ByteBuf input = batch;
        if (input == null || compressor == null || ended) {
            return;
        }
        batch = null;
        ByteBuf output;
        try {
            output = encode(input, compressor, context.alloc());
            metrics.uncompressedSent().mark(input.readableBytes());
            metrics.compressedSent().mark(output.readableBytes());
        } catch (RuntimeException | OutOfMemoryError cause) {
            fail(context, cause);
            return;
        } finally {
            input.release();
        }
        List<ChannelPromise> written = takePromises();
        context.write(output).addListener(result -> complete(written, result.cause()));
    }

    private ByteBuf encode(ByteBuf input, Compressor zstd, ByteBufAllocator allocator) {
        boundaries.add(input.writerIndex());
        CompositeByteBuf output = allocator.compositeDirectBuffer(2 * boundaries.size());
        try {
            for (int part = 0, from = 0; part < boundaries.size(); from = boundaries.get(part++)) {
                ByteBuf bytes = input.slice(from, boundaries.get(part) - from);
                // A frame header between two secret parts would only grow.
                boolean literal = isSecret(part) || bytes.readableBytes() <= Http2CodecUtil.FRAME_HEADER_LENGTH;
                ByteBuf body = literal ? bytes.retain() : zstd.compress(bytes, allocator, System.nanoTime());
                output.addComponents(true, Records.header(body.readableBytes(), literal), body);
            }
            return output.retain();
        } finally {
            boundaries.clear();
            output.release();
        }
    }

    private static boolean isSecret(int part) {
        return part % 2 == 1;
    }

    private List<ChannelPromise> takePromises() {
        List<ChannelPromise> taken = promises;
        promises = new ArrayList<>();
        return taken;
    }

    private static void complete(List<ChannelPromise> writes, @Nullable Throwable failure) {
        for (ChannelPromise write : writes) {
            if (failure == null) {
                write.trySuccess();
            } else {
                write.tryFailure(failure);
            }
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (decompressor == null && !ended) {
                readUncompressed(context, bytes);
            }
            if (decompressor != null && !ended) {
                metrics.compressedReceived().mark(bytes.readableBytes());
                records.read(bytes, decompressor, piece -> {
                    metrics.uncompressedReceived().mark(piece.readableBytes());
                    context.fireChannelRead(piece);
                });
            }
        } catch (IOException | RuntimeException | OutOfMemoryError cause) {
            fail(context, cause);
        } finally {
            bytes.release();
        }
        if (peer == Peer.SAME_REGION && offered && !context.isRemoved()) {
            context.pipeline().remove(this);
        }
    }

    /** Passes on everything up to the end of a START frame. HTTP/2 ignores both extension frames. */
    private void readUncompressed(ChannelHandlerContext context, ByteBuf bytes) throws IOException {
        int index = bytes.readerIndex();
        while (index < bytes.writerIndex() && decompressor == null) {
            index = received.scan(bytes, index);
            if (peer == Peer.UNKNOWN && received.ended(OFFER)) {
                peer = classify(received.offer());
            } else if (peer != Peer.SAME_REGION && offered && received.ended(START)) {
                decompressor = new Decompressor(context.alloc());
            }
        }
        context.fireChannelRead(bytes.readRetainedSlice(index - bytes.readerIndex()));
    }

    private Peer classify(ByteBuffer offer) {
        if (!offer.hasRemaining() || (offer.get() & RECORDS) == 0) {
            return Peer.UNKNOWN;
        }
        return offer.equals(ByteBuffer.wrap(region)) ? Peer.SAME_REGION : Peer.OTHER_REGION;
    }

    /** A stream with a hole cannot continue. gRPC fails the calls and connects again. */
    private void fail(ChannelHandlerContext context, Throwable cause) {
        ended = true;
        log.warn(
                "closing the compressed connection with {}: {}",
                context.channel().remoteAddress(),
                cause.toString());
        context.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ended = true;
        if (batch != null) {
            batch.release();
            batch = null;
        }
        if (compressor != null) {
            compressor.close();
            metrics.connections().decrementAndGet();
        }
        if (decompressor != null) {
            decompressor.close();
        }
        if (!promises.isEmpty()) {
            complete(takePromises(), new ClosedChannelException());
        }
    }
}
