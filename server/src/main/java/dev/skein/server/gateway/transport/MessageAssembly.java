package dev.skein.server.gateway.transport;

import dev.skein.server.gateway.protocol.EdgeLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket08FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;

/**
 * Joins a WebSocket's bytes into frames and its fragments into messages, in few buffers whose size it knows. By itself,
 * Netty keeps objects for each of up to 1,024 fragments, and a whole read buffer for one byte of an incomplete frame.
 * Runs on the connection's event loop.
 */
final class MessageAssembly extends WebSocketFrameAggregator implements ByteToMessageDecoder.Cumulator {

    /** More are copied into one. */
    private static final int FRAGMENTS_MAX = 8;

    private ByteBuf undecoded = Unpooled.EMPTY_BUFFER;
    private long fragmentBytes;

    MessageAssembly() {
        super(EdgeLimits.SUBSCRIBES_BYTES_MAX);
        setMaxCumulationBufferComponents(FRAGMENTS_MAX);
    }

    /** The memory of the incomplete frame and message. */
    long heldBytes() {
        return fragmentBytes + (undecoded.refCnt() == 0 ? 0 : undecoded.capacity());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        super.handlerAdded(context);
        WebSocket08FrameDecoder decoder = context.pipeline().get(WebSocket08FrameDecoder.class);
        if (decoder != null) {
            decoder.setCumulator(this);
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // buffers with the same bytes are equal
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf before, ByteBuf read) {
        try {
            if (before == undecoded && before.isReadable() && before.refCnt() == 1) {
                undecoded.discardSomeReadBytes();
            } else {
                undecoded = Unpooled.buffer(before.readableBytes() + read.readableBytes())
                        .writeBytes(before);
                before.release();
            }
            return undecoded.writeBytes(read);
        } finally {
            read.release();
        }
    }

    @Override
    protected WebSocketFrame beginAggregation(WebSocketFrame first, ByteBuf content) throws Exception {
        fragmentBytes = content.readableBytes();
        return super.beginAggregation(first, content);
    }

    @Override
    protected void aggregate(WebSocketFrame message, ContinuationWebSocketFrame fragment) {
        fragmentBytes = message.content().readableBytes();
    }

    @Override
    protected void finishAggregation(WebSocketFrame message) {
        fragmentBytes = 0;
    }
}
