package dev.skein.server.gateway.session;

import dev.skein.proto.edge.v1.Command;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.Executor;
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

    /** Takes the commands. */
    interface Session {

        void handle(Command command);

        void close(Farewell farewell);
    }

    private final Transport transport;
    private final Executor slices;
    private final Session session;
    private final Queue<byte[]> frames = new ArrayDeque<>(1);
    private Iterator<Command> commands = Collections.emptyIterator();
    private int waitingBytes;
    private boolean stepping;
    private boolean paused;
    private boolean closed;

    IncomingCommands(Transport transport, Executor slices, Session session) {
        this.transport = transport;
        this.slices = slices;
        this.session = session;
    }

    void received(byte[] frame) {
        if (closed) {
            return;
        }
        frames.add(frame);
        waitingBytes += frame.length + FRAME_OVERHEAD_BYTES;
        if (!stepping) {
            stepping = true;
            slices.execute(this::step);
        } else if (!paused && waitingBytes > EdgeLimits.WAITING_BYTES_MAX) {
            paused = transport.pauseReading(true);
            if (!paused && waitingBytes > EdgeLimits.UNPAUSED_BYTES_MAX) {
                session.close(Farewell.TOO_MANY_REQUESTS);
            }
        }
    }

    /** Takes no more frames. The socket is read again, to notice its end. */
    void close() {
        closed = true;
        dropWaiting();
    }

    void dropWaiting() {
        frames.clear();
        waitingBytes = 0;
        commands = Collections.emptyIterator();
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
        stepping = commands.hasNext() || !frames.isEmpty();
        if (stepping) {
            slices.execute(this::step);
        } else {
            commands = Collections.emptyIterator();
            resume();
        }
    }

    private void runNext() throws BadFrameException {
        if (!commands.hasNext() && !frames.isEmpty()) {
            byte[] frame = frames.remove();
            waitingBytes -= frame.length + FRAME_OVERHEAD_BYTES;
            commands = transport.codec().decode(frame).iterator();
        }
        if (commands.hasNext()) {
            session.handle(commands.next());
        }
    }

    private void resume() {
        if (paused) {
            paused = false;
            transport.pauseReading(false);
        }
    }
}
