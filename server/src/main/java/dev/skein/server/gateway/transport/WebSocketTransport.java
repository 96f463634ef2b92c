package dev.skein.server.gateway.transport;

import dev.skein.core.TimeSource;
import dev.skein.server.gateway.http.SocketBuffers;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.session.EdgeSession;
import dev.skein.server.gateway.session.Transport;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A WebSocket under a session. Runs on the connection's event loop, which is the session's. */
final class WebSocketTransport extends SimpleChannelInboundHandler<WebSocketFrame> implements Transport {

    private static final Logger log = LoggerFactory.getLogger(WebSocketTransport.class);

    private final Channel connection;
    private final SlicedReads reads;
    private final Codec codec;
    private final FrameWriter frames;
    private @Nullable EdgeSession session;
    private boolean closing;
    private boolean spoken;

    /** What the client has pinged since it was pinged itself. */
    private int pings;

    /** The bytes that were sent up to the session's last ping. */
    private long pingedAtBytes;

    /** Whether the present read from the socket has completed a frame. */
    private boolean readFrame;

    /** @param inParts whether the client has asked for large replies in parts */
    WebSocketTransport(SlicedReads reads, Codec codec, TimeSource time, boolean inParts) {
        this.connection = reads.connection();
        this.reads = reads;
        this.codec = codec;
        this.frames = new FrameWriter(connection, codec, time, inParts, this::resume);
    }

    void attach(EdgeSession opened) {
        session = opened;
        SocketBuffers.of(connection).ifPresent(buffers -> buffers.chargeTo(opened::share));
        reads.handOver(new SlicedReads.Session() {
            @Override
            public boolean runInSlice(Runnable work) {
                return opened.readInSlice(work);
            }

            @Override
            public boolean backlogged(int bytes) {
                return opened.backlogged(bytes);
            }
        });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
        readFrame = true;
        if (frame instanceof TextWebSocketFrame && !ByteBufUtil.isText(frame.content(), StandardCharsets.UTF_8)) {
            close(WebSocketCloseStatus.INVALID_PAYLOAD_DATA.code(), "text frame is not UTF-8");
        } else if (frame instanceof TextWebSocketFrame || frame instanceof BinaryWebSocketFrame) {
            received(ByteBufUtil.getBytes(frame.content()));
        } else if (frame instanceof PongWebSocketFrame && codec.isOneWay() && session != null) {
            session.ponged();
        } else if (frame instanceof PongWebSocketFrame) {
            acknowledged(frame);
        } else if (frame instanceof PingWebSocketFrame) {
            pinged(context, frame);
        } else if (frame instanceof CloseWebSocketFrame) {
            closedByClient(context, frame);
        }
    }

    /** A frame that takes long to arrive shows that the client is there. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!readFrame && !closing && session != null) {
            session.heard();
            frames.reportProgress();
        }
        readFrame = false;
    }

    private void acknowledged(WebSocketFrame pong) {
        // A browser also acknowledges for a page that is frozen, so that counts only until the ping has arrived.
        boolean pingIsUnderWay = frames.acknowledgedBytes() < pingedAtBytes;
        if (!closing && session != null && frames.acknowledge(pong.content())) {
            if (pingIsUnderWay) {
                session.heard();
            }
            resume();
        }
    }

    private void resume() {
        if (session != null) {
            session.ready();
        }
    }

    private void pinged(ChannelHandlerContext context, WebSocketFrame ping) {
        if (++pings > EdgeLimits.PINGS_MAX) {
            if (session != null) {
                session.close(Farewell.TOO_MANY_REQUESTS);
            }
        } else if (!closing && connection.isWritable()) {
            // Who takes no answers isn't owed more of them.
            context.writeAndFlush(new PongWebSocketFrame(ping.content().retain()));
        }
    }

    /** A frame of commands; of a client that only listens, the first and only one. */
    void received(byte[] frame) {
        EdgeSession present = session;
        if (present != null && !closing && !(codec.isOneWay() && spoken)) {
            spoken = true;
            present.received(frame);
        }
    }

    private void closedByClient(ChannelHandlerContext context, WebSocketFrame frame) {
        if (closing) {
            context.close();
        } else {
            closing = true;
            frames.discard();
            context.writeAndFlush(frame.retain()).addListener(ChannelFutureListener.CLOSE);
            closeLater();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        EdgeSession present = session;
        if (present != null && connection.isWritable()) {
            present.ready();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        EdgeSession present = session;
        if (present != null) {
            present.gone();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof TooLongFrameException) {
            close(Farewell.TOO_BIG.code(), Farewell.TOO_BIG.reason());
        } else if (!(failure instanceof CorruptedWebSocketFrameException)) {
            // Of a corrupt frame the decoder has told the client itself.
            log.debug("a WebSocket failed: {}", failure.toString());
            context.close();
        }
    }

    @Override
    public Codec codec() {
        return codec;
    }

    @Override
    public boolean isReady() {
        return connection.isWritable() && frames.isReady();
    }

    @Override
    public long queuedBytes() {
        ChannelOutboundBuffer queue = connection.unsafe().outboundBuffer();
        return queue == null ? 0 : queue.totalPendingWriteBytes() + frames.heldBytes();
    }

    @Override
    public boolean isEmulated() {
        return false;
    }

    @Override
    public void pinged() {
        pings = 0;
        pingedAtBytes = frames.sentBytes();
        if (codec.isOneWay() && !closing) {
            connection.writeAndFlush(new PingWebSocketFrame());
        }
    }

    @Override
    public void send(List<byte[]> replies) {
        if (closing) {
            return;
        }
        if (codec.isOneWay()) {
            // Each by itself: who listens with a plain WebSocket needn't split them.
            replies.forEach(each -> connection.write(new TextWebSocketFrame(Unpooled.wrappedBuffer(each))));
            connection.flush();
        } else {
            frames.send(replies);
        }
    }

    @Override
    public void sendAhead(byte[] reply) {
        if (closing || codec.isOneWay()) {
            send(List.of(reply));
        } else {
            frames.sendAhead(reply);
        }
    }

    @Override
    public void batch(Runnable work) {
        frames.batch(work);
    }

    @Override
    public void pauseReading(boolean paused) {
        reads.pauseForCommands(paused);
    }

    @Override
    public void barrier() {
        frames.barrier();
    }

    @Override
    public void close(Farewell farewell) {
        if (farewell.isSilent()) {
            closing = true;
            connection.close();
            return;
        }
        if (codec.isOneWay()) {
            send(List.of(codec.encode(farewell.push())));
        }
        close(farewell.code(), farewell.reason());
    }

    private void close(int code, String reason) {
        if (!closing) {
            closing = true;
            frames.release();
            connection.writeAndFlush(new CloseWebSocketFrame(code, reason));
            closeLater();
        }
    }

    /** Whether or not the client takes the last word. */
    private void closeLater() {
        connection.eventLoop().schedule(() -> connection.close(), EdgeLimits.CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
    }
}
