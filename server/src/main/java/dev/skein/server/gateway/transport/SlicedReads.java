package dev.skein.server.gateway.transport;

import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.runtime.loop.ConnectionSlices;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts, decodes and handles a socket's bytes in time slices, whatever they hold: in its user's once a WebSocket's
 * client has signed in, otherwise on the connection's account. While bytes wait, the socket is not read. It is the
 * first handler of the pipeline. Runs on the connection's event loop.
 */
public final class SlicedReads extends ChannelDuplexHandler {

    /** Decoded in one step of a WebSocket. Tiny frames of this size take about a slice. */
    static final int STEP_BYTES_MAX = 16 << 10;

    /** The same for HTTP, where a byte can cost more: each fragment of a line makes the decoder search it again. */
    static final int HTTP_STEP_BYTES_MAX = 2 << 10;

    /**
     * A connection's first bytes do not wait on its account. They hold the handshakes and the sign-in, which the port
     * paces by accepting connections in turn. Holding them back here would let it accept more than it can finish.
     */
    static final int OPENING_BYTES = 8 << 10;

    /** The session of a WebSocket. */
    interface Session {

        /** Returns false, and does nothing, while the user is not known. */
        boolean runInSlice(Runnable work);

        /** More bytes wait, or fewer. Returns false if the session has ended for it. */
        boolean backlogged(int bytes);
    }

    private final Channel connection;
    private final ConnectionSlices.Account account;
    private final Queue<ByteBuf> waiting = new ArrayDeque<>(1);
    private @Nullable Session session;
    private long passedBytes;
private int waitingBytes;
    private int chargedBytes;
    private boolean backend;
    private boolean stepping;
    private boolean deferred;
    private boolean commandsWait;
    private boolean discarding;

    public SlicedReads(Channel connection, ConnectionSlices.Account account) {
        this.connection = connection;
        this.account = account;
    }

    /** Whether the connection's last request had a valid API key. Backends do not wait. */
    public void ofBackend(boolean valid) {
        backend = valid;
    }

    Channel connection() {
        return connection;
    }

    void handOver(Session opened) {
        session = opened;
    }

    /** Decoded commands wait, so the socket must not be read either. */
    void pauseForCommands(boolean paused) {
        commandsWait = paused;
        updatePause();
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
            scheduleStep(context);
        }
        if (stepping) {
            defer();
        }
    }

    /** The last step reports this instead, because it flushes and encrypts the responses. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {}

    /** Netty's decoders go on reading by themselves while a message is incomplete, also during a pause. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!isPaused()) {
            context.read();
        }
    }

    /** The pipeline is about to be taken apart, so one more step is all that the client gets. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
        for (int passed = 0; passed < stepBytesMax() && !waiting.isEmpty(); ) {
            passed += passOn(context);
        }
        discard();
        context.fireChannelInactive();
    }

    private void scheduleStep(ChannelHandlerContext context) {
        Runnable step = () -> step(context);
        if (session == null || !session.runInSlice(step)) {
            account.exempt(backend || passedBytes < OPENING_BYTES);
account.run(step);
        }
    }

    private void step(ChannelHandlerContext context) {
        if (!waiting.isEmpty()) {
            passOn(context);
        }
        stepping = !waiting.isEmpty();
        if (stepping) {
            scheduleStep(context);
        } else if (!discarding) {
            if (deferred) {
                deferred = false;
                charge();
                updatePause();
            }
            context.fireChannelReadComplete();
        }
    }

    private int stepBytesMax() {
        return session == null && !backend ? HTTP_STEP_BYTES_MAX : STEP_BYTES_MAX;
    }

    private int passOn(ChannelHandlerContext context) {
        ByteBuf first = waiting.element();
        int max = stepBytesMax();
        ByteBuf part = first.readableBytes() > max ? first.readRetainedSlice(max) : waiting.remove();
        int bytes = part.readableBytes();
        waitingBytes -= bytes;
passedBytes += bytes;
        context.fireChannelRead(part);
        return bytes;
    }

    /** A pause is no bound, because Netty reads a socket that its peer has closed to the end. */
    private void defer() {
        deferred = true;
        updatePause();
        if (!charge()) {
            discard();
        }
    }

    private boolean charge() {
        if (session == null) {
            // Only a closed socket gets beyond the limit, so there is no connection to end.
            return waitingBytes <= EdgeLimits.BACKLOG_BYTES_MAX;
        }
        int more = waitingBytes - chargedBytes;
        chargedBytes = waitingBytes;
        return session.backlogged(more);
    }

    private void discard() {
        discarding = true;
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        waitingBytes = 0;
        charge();
    }

    private boolean isPaused() {
        return deferred || commandsWait;
    }

    private void updatePause() {
        connection.config().setAutoRead(!isPaused());
    }
}
