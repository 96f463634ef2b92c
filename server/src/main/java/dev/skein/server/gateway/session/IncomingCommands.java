package dev.skein.server.gateway.session;

import dev.skein.proto.edge.v1.Command;
import dev.skein.server.access.Caller;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes a session's frames, and runs their commands one by one in the user's time slices. A client that sends faster
 * than that gets backpressure: its socket is not read. Owned by the session's loop.
 */
final class IncomingCommands {

    private static final Logger log = LoggerFactory.getLogger(IncomingCommands.class);

    /** What a waiting frame costs beside its bytes, so that tiny ones are bounded too. */
    private static final int FRAME_OVERHEAD_BYTES = 64;

    /** The memory of a decoded command, beside its bytes in the frame. */
    private static final int COMMAND_OVERHEAD_BYTES = 256;

    /** Takes the commands. */
    interface Session {

        /** Identifies the user; it changes when the client signs in. */
        long share();

        /** Runs work in the user's time slice. */
        void runInSlice(Runnable work);

        void handle(Command command);

        void close(Farewell farewell);
    }

    private final Transport transport;
    private final CommandBacklogs backlogs;
    private final Session session;
    private final Queue<byte[]> frames = new ArrayDeque<>(1);
    private Iterator<Command> commands = Collections.emptyIterator();
    private Runnable afterWaiting = () -> {};
    private int frameBytes;

    /** Of the frame whose commands are running. */
    private long decodedBytes;

    private long chargedShare;
    private long chargedBytes;
    private boolean stepping;
    private boolean paused;
    private boolean closed;

    IncomingCommands(Transport transport, CommandBacklogs backlogs, Session session) {
        this.transport = transport;
        this.backlogs = backlogs;
        this.session = session;
    }

    void received(byte[] frame) {
        if (closed) {
            return;
        }
        frames.add(frame);
        frameBytes += frame.length + FRAME_OVERHEAD_BYTES;
        if (!stepping) {
            stepping = true;
            session.runInSlice(this::step);
        }
        limit();
        if (!paused && frameBytes + decodedBytes > EdgeLimits.BACKLOG_BYTES_TO_PAUSE) {
            paused = true;
            transport.pauseReading(true);
        }
    }

    /** Returns false if no command waits. Otherwise the action runs after the last one. */
    boolean afterWaiting(Runnable action) {
        if (stepping) {
            afterWaiting = action;
        }
        return stepping;
    }

    /** Takes no more frames. The socket is read again, to notice its end. */
    void close() {
        closed = true;
        dropWaiting();
    }

    void dropWaiting() {
        frames.clear();
        frameBytes = 0;
        endFrame();
        limit();
        resume();
    }

    private void step() {
        try {
            runNext();
        } catch (BadFrameException malformed) {
            session.close(
                    malformed.exceedsLimit()
                            ? Farewell.BAD_REQUEST.because(malformed.getMessage())
                            : Farewell.BAD_REQUEST);
        } catch (RuntimeException defect) {
            log.error("a client's command failed", defect);
            session.close(Farewell.INTERNAL);
        }
        if (!commands.hasNext()) {
            endFrame();
        }
        limit();
        stepping = commands.hasNext() || !frames.isEmpty();
        if (stepping) {
            session.runInSlice(this::step);
        } else {
            resume();
            afterWaiting.run();
        }
    }

    private void runNext() throws BadFrameException {
        if (!commands.hasNext() && !frames.isEmpty()) {
            byte[] frame = frames.remove();
            frameBytes -= frame.length + FRAME_OVERHEAD_BYTES;
            List<Command> decoded = transport.codec().decode(frame);
            decodedBytes = frame.length + (long) decoded.size() * COMMAND_OVERHEAD_BYTES;
            commands = decoded.iterator();
        }
        if (commands.hasNext()) {
            session.handle(commands.next());
        }
    }

    private void endFrame() {
        commands = Collections.emptyIterator();
        decodedBytes = 0;
    }

    /** A pause is no bound: HTTP requests ignore it, and Netty reads a socket that its peer has closed to the end. */
    private void limit() {
        if (session.share() != chargedShare) {
            backlogs.add(chargedShare, -chargedBytes);
            chargedShare = session.share();
            chargedBytes = 0;
        }
        long more = chargedShare == Caller.SERVICE_SHARE ? 0 : frameBytes + decodedBytes - chargedBytes;
        chargedBytes += more;
        if (!backlogs.add(chargedShare, more) || frameBytes > EdgeLimits.BACKLOG_BYTES_MAX) {
            session.close(Farewell.TOO_MANY_REQUESTS);
        }
    }

    private void resume() {
        if (paused) {
            paused = false;
            transport.pauseReading(false);
        }
    }
}
