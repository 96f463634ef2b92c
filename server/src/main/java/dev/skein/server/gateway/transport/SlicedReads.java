package dev.skein.server.gateway.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Decrypts and decodes a socket's bytes in its user's time slices, whatever frames they hold. While bytes wait, the
 * socket is not read. It is the first handler of the pipeline. Runs on the connection's event loop.
 */
final class SlicedReads extends ChannelInboundHandlerAdapter {

    /** Decoded in one step. Tiny frames of this size take about a slice. */
    static final int STEP_BYTES_MAX = 16 << 10;

    /** The session and its transport. */
    interface Owner {

        void runInSlice(Runnable work);

        /** More bytes wait, or fewer. Returns false if the session has ended for it. */
        boolean backlogged(int bytes);

        void pause(boolean paused);
    }

    private final Owner owner;
    private final Queue<ByteBuf> waiting = new ArrayDeque<>(1);
    private int waitingBytes;
    private int chargedBytes;
    private boolean stepping;
    private boolean deferred;
    private boolean discarding;

    SlicedReads(Owner owner) {
        this.owner = owner;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (discarding) {
            bytes.release();
            return;
        }
        waiting.add(bytes);
        waitingBytes += bytes.readableBytes();
        if (!stepping) {
            stepping = true;
            owner.runInSlice(() -> step(context));
        }
        if (stepping) {
            defer();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!stepping) {
            context.fireChannelReadComplete();
        }
    }

    /** The pipeline is about to be taken apart, so one more step is all that the client gets. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
        for (int passed = 0; passed < STEP_BYTES_MAX && !waiting.isEmpty(); ) {
            passed += passOn(context);
        }
        discard();
        context.fireChannelInactive();
    }

    private void step(ChannelHandlerContext context) {
        if (!waiting.isEmpty()) {
            passOn(context);
        }
        stepping = !waiting.isEmpty();
        if (stepping) {
            owner.runInSlice(() -> step(context));
        } else if (deferred && !discarding) {
            deferred = false;
            charge();
            owner.pause(false);
            context.fireChannelReadComplete();
        }
    }

    private int passOn(ChannelHandlerContext context) {
        ByteBuf first = waiting.element();
        ByteBuf part =
                first.readableBytes() > STEP_BYTES_MAX ? first.readRetainedSlice(STEP_BYTES_MAX) : waiting.remove();
        int bytes = part.readableBytes();
        waitingBytes -= bytes;
        context.fireChannelRead(part);
        return bytes;
    }

    /** A pause is no bound, because Netty reads a socket that its peer has closed to the end. */
    private void defer() {
        deferred = true;
        owner.pause(true);
        if (!charge()) {
            discard();
        }
    }

    private boolean charge() {
        int more = waitingBytes - chargedBytes;
        chargedBytes = waitingBytes;
        return owner.backlogged(more);
    }

    private void discard() {
        discarding = true;
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        waitingBytes = 0;
        charge();
    }
}
