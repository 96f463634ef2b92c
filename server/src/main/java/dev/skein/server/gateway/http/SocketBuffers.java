package dev.skein.server.gateway.http;

import dev.skein.server.access.Caller;
import dev.skein.server.access.UserBuffers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Charges what a connection buffers to its user's {@link UserBuffers}. If that grows while the user is beyond the
 * limit, the connection is closed at once, because a disconnect code would wait behind those bytes. It follows the TLS
 * handler in the pipeline. Runs on the connection's event loop.
 */
public final class SocketBuffers extends ChannelDuplexHandler {

    /** Netty does not report that a queue below its high water mark has drained. */
    private static final long RECOUNT_MILLIS = 250;

    private final Channel connection;
    private final UserBuffers buffers;
    private LongSupplier share = () -> Caller.SERVICE_SHARE;
    private LongSupplier incomplete = () -> 0;
    private long heldBytes;
    private long chargedShare = Caller.SERVICE_SHARE;
    private long chargedBytes;
    private boolean recounting;

    public SocketBuffers(Channel connection, UserBuffers buffers) {
        this.connection = connection;
        this.buffers = buffers;
    }

    /** Empty without access control, and once the connection has closed. */
    public static Optional<SocketBuffers> of(Channel connection) {
        return Optional.ofNullable(connection.pipeline().get(SocketBuffers.class));
    }

    /** Sets whose connection it is, by their {@link Caller#share}. */
    public void chargeTo(LongSupplier user) {
        share = user;
    }

    /** Sets what tells the memory of an incomplete message. */
    public void countReceived(LongSupplier incompleteBytes) {
        incomplete = incompleteBytes;
    }

    /** So many bytes of replies now wait outside the pipeline. */
    public void holds(long bytes) {
        if (heldBytes != bytes) {
            heldBytes = bytes;
            recount();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message);
        if (incomplete.getAsLong() > 0) {
            recount();
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        recount();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        recount();
        context.fireChannelInactive();
    }

    private void recount() {
        ChannelOutboundBuffer queue = connection.unsafe().outboundBuffer();
        boolean closed = queue == null || !connection.isActive();
        long bytes = closed ? 0 : queue.totalPendingWriteBytes() + heldBytes + incomplete.getAsLong();
        if (bytes != chargedBytes) {
            charge(bytes);
        }
        if (chargedBytes > 0 && !recounting) {
            recounting = true;
            var _ = connection.eventLoop().schedule(this::recountAfterPause, RECOUNT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void recountAfterPause() {
        recounting = false;
        recount();
    }

    private void charge(long bytes) {
        boolean grown = bytes > chargedBytes;
        buffers.add(chargedShare, -chargedBytes);
        chargedShare = share.getAsLong();
        chargedBytes = bytes;
        buffers.add(chargedShare, bytes);
        if (grown && buffers.refusal(chargedShare) != null) {
            var _ = connection.close();
        }
    }
}
