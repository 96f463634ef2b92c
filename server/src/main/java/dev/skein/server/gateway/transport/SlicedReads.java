package dev.skein.server.gateway.transport;

import dev.skein.server.access.Caller;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.runtime.loop.ConnectionSlices;
import dev.skein.server.runtime.loop.TimeSlices;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts, decodes and handles a socket's bytes in time slices, whatever they hold: in those of a WebSocket's user,
 * or of the user of the last HTTP request. Without one they run in a slice for all strangers. While bytes wait, the
 * socket is not read. It is the first handler of the pipeline. Runs on the connection's event loop.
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

    /** What is still decoded of a closed socket: the largest TLS record, which may hold a request's head. */
    static final int LAST_BYTES_MAX = 18 << 10;

    /** The session of a WebSocket. */
    interface Session {

        /** Returns false, and does nothing, while the user is not known. */
        boolean runInSlice(Runnable work);

        /** More bytes wait, or fewer. Returns false if the session has ended for it. */
        boolean backlogged(int bytes);
    }

    private final Channel connection;
    private final TimeSlices slices;
    private final ConnectionSlices.Account account;
    private final Queue<ByteBuf> waiting = new ArrayDeque<>(1);
    private @Nullable Session session;
    private long share = TimeSlices.UNIDENTIFIED;
    private long lastUser = TimeSlices.UNIDENTIFIED;
    private long passedBytes;
    private int waitingBytes;
    private int chargedBytes;

    private boolean pooled;
    private boolean stepping;
    private boolean deferred;
    private boolean commandsWait;
    private boolean discarding;

    public SlicedReads(Channel connection, TimeSlices slices) {
        this.connection = connection;
        this.slices = slices;
        this.account = slices.openAccount();
    }

    /** Empty once the connection has closed. */
    public static Optional<SlicedReads> of(ChannelHandlerContext context) {
        return Optional.ofNullable(context.pipeline().get(SlicedReads.class));
    }

    /** From a head with a backend's API key to the next head without one, nothing waits. */
    public void requestBegins(boolean ofBackend) {
        if (ofBackend) {
            chargeTo(Caller.SERVICE_SHARE);
            share = Caller.SERVICE_SHARE;
        } else if (isBackend()) {
            share = unidentified();
        }
    }

    /** Each request must show its user anew. */
    public void requestReceived() {
        share = isBackend() && !pooled ? share : unidentified();
    }

    /** The last request was this user's, so the next one is decoded in their time slices, unless there were others. */
    public void chargeTo(long user) {
        if (user != TimeSlices.UNIDENTIFIED) {
            pooled |= lastUser != TimeSlices.UNIDENTIFIED && lastUser != user;
            lastUser = user;
            share = pooled ? TimeSlices.POOLED : user;
        }
    }

    Channel connection() {
        return connection;
    }

    void handOver(Session opened) {
        session = opened;
        share = TimeSlices.UNIDENTIFIED;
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
            defer(context);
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

    /** The pipeline is about to be taken apart, so what waits cannot wait longer. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
        passOnLast(context);
        discard();
        context.fireChannelInactive();
    }

    private void scheduleStep(ChannelHandlerContext context) {
        Runnable step = () -> step(context);
        if (session != null && session.runInSlice(step)) {
            return;
        }
        if (passedBytes < OPENING_BYTES) {
            slices.run(Caller.SERVICE_SHARE, step);
        } else {
            account.run(share, step);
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

    private long unidentified() {
        return pooled ? TimeSlices.POOLED : TimeSlices.UNIDENTIFIED;
    }

    private boolean isBackend() {
        return share == Caller.SERVICE_SHARE;
    }

    /** Passes on a little more, and everything of a backend's. */
    private void passOnLast(ChannelHandlerContext context) {
        int max = session == null ? LAST_BYTES_MAX : STEP_BYTES_MAX;
        for (long passed = 0; !waiting.isEmpty() && (passed < max || isBackend()); ) {
            passed += passOn(context);
        }
    }

    private int stepBytesMax() {
        return session == null && !isBackend() ? HTTP_STEP_BYTES_MAX : STEP_BYTES_MAX;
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
    private void defer(ChannelHandlerContext context) {
        deferred = true;
        updatePause();
        if (charge()) {
            return;
        }
        if (session == null) {
            passOnLast(context);
        }
        if (!isBackend()) {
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
