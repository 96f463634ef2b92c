package dev.skein.server.gateway.http;

import dev.skein.server.gateway.protocol.EdgeLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A response that goes on as long as its connection. Runs on the connection's event loop. */
public final class EndlessResponse extends ChannelInboundHandlerAdapter {

    private static final Logger log = LoggerFactory.getLogger(EndlessResponse.class);

    /** Some clients send an empty line behind their request. */
    private static final int STRAY_BYTES_MAX = 1 << 10;

    /** Who writes it. */
    public interface Writer {

        /** The connection takes more. */
        void ready();

        /** The connection is gone. */
        void gone();
    }

    private final Channel connection;
    private @Nullable Writer writer;
    private boolean ended;

    private EndlessResponse(Channel connection) {
        this.connection = connection;
    }

    /** Answers a request without end; the connection serves nothing else from now on. */
    public static EndlessResponse begin(ChannelHandlerContext context, FullHttpRequest request, String type) {
        EndlessResponse response = new EndlessResponse(context.channel());
        HttpResponse head = Answers.head(request, type);
        head.headers().set("X-Accel-Buffering", "no");
        HttpUtil.setTransferEncodingChunked(head, true);
        // Otherwise a client or proxy sends its next request into the closing connection.
        HttpUtil.setKeepAlive(head, false);
        context.channel().writeAndFlush(head);
        if (context.isRemoved()) {
            // The connection closed before the response began.
            return response;
        }
        context.pipeline().addLast("response", response);
        Unheard.begin(context.pipeline(), STRAY_BYTES_MAX);
        context.pipeline().remove(RequestDeadline.class);
        context.pipeline().remove(context.handler());
        return response;
    }

    public void attach(Writer opened) {
        writer = opened;
    }

    /** See {@link SocketBuffers#chargeTo}. */
    public void chargeTo(LongSupplier user) {
        SocketBuffers.of(connection).ifPresent(buffers -> buffers.chargeTo(user));
    }

    /** Whether more can be written without piling up. */
    public boolean isReady() {
        return connection.isWritable();
    }

    /** Bytes piled up. */
    public long queuedBytes() {
        ChannelOutboundBuffer queue = connection.unsafe().outboundBuffer();
        return queue == null ? 0 : queue.totalPendingWriteBytes();
    }

    /** Writes bytes; ignored once it has ended. */
    public void write(ByteBuf bytes) {
        if (ended) {
            bytes.release();
        } else {
            connection.writeAndFlush(new DefaultHttpContent(bytes));
        }
    }

    /** Ends it, with a last word or none. */
    public void end(ByteBuf last) {
        if (ended) {
            last.release();
        } else {
            ended = true;
            connection.writeAndFlush(new DefaultLastHttpContent(last)).addListener(ChannelFutureListener.CLOSE);
            // Who takes nothing would keep it, and all that is piled up, for ever.
            connection.eventLoop().schedule(() -> connection.close(), EdgeLimits.CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        }
    }

    public void end() {
        end(Unpooled.EMPTY_BUFFER);
    }

    /** The client has nothing more to say on this connection. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object ignored) {
        ReferenceCountUtil.release(ignored);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        Writer present = writer;
        if (present != null && connection.isWritable()) {
            present.ready();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        Writer present = writer;
        if (present != null) {
            present.gone();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        log.debug("a response of the edge failed: {}", failure.toString());
        context.close();
    }
}
