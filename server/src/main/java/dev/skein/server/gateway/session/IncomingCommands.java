package dev.skein.server.gateway.session;

import dev.skein.proto.edge.v1.Command;
import dev.skein.server.access.Caller;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a session's commands one by one in the user's time slices. A client that sends faster gets backpressure:
 * its socket is not read. Only bytes wait, because decoded commands can be many times larger. Owned by the loop.
 */
final class IncomingCommands {

    private static final Logger log = LoggerFactory.getLogger(IncomingCommands.class);

    /** What a waiting frame costs beside its bytes, so that tiny ones are bounded too. */
    private static final int FRAME_OVERHEAD_BYTES = 64;

    private static final InputStream NO_REST = InputStream.nullInputStream();

    /** Takes the commands. */
    interface Session {

        /** Identifies the user; it changes when the client signs in. */
        long share();

        /** Runs work in the user's time slice. */
        void runInSlice(Runnable work);

        void handle(Command command);

        /** The bytes of handled commands that it still holds. They count towards the user's limit. */
        long heldBytes();

        void close(Farewell farewell);
    }

    private final Transport transport;
    private final CommandBacklogs backlogs;
    private final Session session;
    private final Queue<byte[]> frames = new ArrayDeque<>(1);
    /** The commands of the current frame that wait for later steps, length-delimited. They count as frame bytes. */
    private InputStream rest = NO_REST;

    private int frameBytes;
    private int restBytes;
    private int undecodedBytes;
    private long chargedShare;
    private long chargedBytes;
    private boolean stepping;
    private boolean paused;
    private boolean refusing;
    private boolean closed;

    IncomingCommands(Transport transport, CommandBacklogs backlogs, Session session) {
        this.transport = transport;
        this.backlogs = backlogs;
        this.session = session;
    }

    void received(byte[] frame) {
        if (closed || refusing) {
            return;
        }
        frames.add(frame);
        frameBytes += frame.length + FRAME_OVERHEAD_BYTES;
        if (!stepping) {
            stepping = true;
            session.runInSlice(this::step);
        }
        limit();
        if (frameBytes > EdgeLimits.BACKLOG_BYTES_TO_PAUSE) {
            pause(true);
        }
    }

    /** Counts the bytes that wait in front of the frames towards the same limits. Returns false beyond them. */
    boolean backlogged(int bytes) {
        undecodedBytes += bytes;
        return limit();
    }

    /** Releases the charge for commands that have been answered since the last step. */
    void tick() {
        if (chargedBytes > 0) {
            limit();
        }
    }

    boolean isIdle() {
        return !stepping;
    }

    /** Takes no more frames. A paused socket stays so, until the transport closes it. */
    void close() {
        closed = true;
        dropWaiting();
    }

    void dropWaiting() {
        frames.clear();
        rest = NO_REST;
        restBytes = 0;
        frameBytes = 0;
        limit();
    }

    private void step() {
        try {
            runNext();
        } catch (BadFrameException malformed) {
            session.close(
                    malformed.exceedsLimit()
                            ? Farewell.BAD_REQUEST.because(String.valueOf(malformed.getMessage()))
                            : Farewell.BAD_REQUEST);
        } catch (IOException | RuntimeException defect) {
            log.error("a client's command failed", defect);
            session.close(Farewell.INTERNAL);
        }
        limit();
        stepping = restBytes > 0 || !frames.isEmpty();
        if (stepping) {
            session.runInSlice(this::step);
        } else {
            pause(false);
        }
    }

    /** Runs one command. A frame can hold thousands, and other users take their turns between them. */
    private void runNext() throws BadFrameException, IOException {
        if (restBytes > 0) {
            session.handle(takeFromRest());
            return;
        }
        byte[] frame = frames.poll();
        if (frame == null) {
            return;
        }
        frameBytes -= frame.length + FRAME_OVERHEAD_BYTES;
        if (frame.length > EdgeLimits.FRAME_BYTES_MAX && !transport.isEmulated() && !onlySubscribes(frame)) {
            // The session goes on until the connection has closed, so earlier publishes are stored.
            refusing = true;
            dropWaiting();
            transport.close(Farewell.TOO_BIG);
            return;
        }
        List<Command> decoded = transport.codec().decode(frame);
        if (decoded.size() > 1) {
            keepAsRest(decoded.subList(1, decoded.size()));
        }
        if (!decoded.isEmpty()) {
            session.handle(decoded.get(0));
        }
    }

    private void keepAsRest(List<Command> decoded) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Command command : decoded) {
            command.writeDelimitedTo(bytes);
        }
        rest = new ByteArrayInputStream(bytes.toByteArray());
        restBytes = bytes.size();
        frameBytes += restBytes;
    }

    private Command takeFromRest() throws IOException {
        Command next = Command.parseDelimitedFrom(rest);
        if (rest.available() == 0) {
            rest = NO_REST;
            frameBytes -= restBytes;
            restBytes = 0;
        }
        return next;
    }

    /** SDKs put all subscribes of a reconnect into one frame. */
    private boolean onlySubscribes(byte[] frame) {
        try {
            return transport.codec().decode(frame).stream()
                    .allMatch(command ->
                            command.hasSubscribe() && command.getSerializedSize() <= EdgeLimits.FRAME_BYTES_MAX);
        } catch (BadFrameException malformed) {
            return false;
        }
    }

    /** A pause is no bound: HTTP requests ignore it, and Netty reads a socket that its peer has closed to the end. */
    private boolean limit() {
        if (session.share() != chargedShare) {
            backlogs.add(chargedShare, -chargedBytes);
            chargedShare = session.share();
            chargedBytes = 0;
        }
        long bytes = (long) frameBytes + undecodedBytes;
        long more =
                chargedShare == Caller.SERVICE_SHARE ? 0 : bytes + (closed ? 0 : session.heldBytes()) - chargedBytes;
        chargedBytes += more;
        boolean within = backlogs.add(chargedShare, more) && bytes <= EdgeLimits.BACKLOG_BYTES_MAX;
        if (!within && !closed) {
            pause(true);
            session.close(Farewell.TOO_MANY_REQUESTS);
        }
        return within;
    }

    private void pause(boolean wanted) {
        if (paused != wanted && !closed) {
            paused = wanted;
            transport.pauseReading(wanted);
        }
    }
}
