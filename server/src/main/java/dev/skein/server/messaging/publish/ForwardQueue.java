package dev.skein.server.messaging.publish;

import dev.skein.core.SendWindow;
import dev.skein.proto.node.v1.ForwardFrame;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The frames that wait for one stream of forwarded publishes. They are paced by a {@link SendWindow}, so
 * that a large publish on a slow link does not delay the node's Raft heartbeats. Guarded by its link's lock.
 */
final class ForwardQueue {
    /** The call id of the window's probes. They are echoes, so every release answers them. */
    static final long PROBE_CALL = Long.MAX_VALUE;

    private static final int UPLOAD_BYTES_MIN = 12 << 10;
    private static final long UPLOAD_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** At 100 kbit/s. */
    private static final long NANOS_PER_BYTE_MAX = 80_000;

    private ForwardLines frames = new ForwardLines();
    private final SendWindow window = new SendWindow();
    private final ForwardFrame echo;
    private final Consumer<ForwardFrame> stream;
    private boolean open;
    private boolean splits;

    /** @param echo a frame that the peer answers at once */
    ForwardQueue(ForwardFrame echo, Consumer<ForwardFrame> stream) {
        this.echo = echo;
        this.stream = stream;
    }

    /** The peer has answered the first echo. Until then, all frames wait. */
    void open(boolean peerJoinsFragments, long nowNanos) {
        open = true;
        splits = peerJoinsFragments;
        drain(nowNanos);
    }

    boolean isOpen() {
        return open;
    }

    /** Whether so much is on the link that a slow one delays the peer's responses. */
    boolean isUploading() {
        return window.probedBytes() > UPLOAD_BYTES_MIN;
    }

    /** Whether a new frame would wait, here or on a slow link. */
    boolean isBackedUp() {
        return !frames.isEmpty() || window.probedBytes() > 0;
    }

    /**
     * How long the peer may be silent during an upload. It sees only whole HTTP/2 frames of up to 16 KiB, which take
     * 1.3 s each at 100 kbit/s. A peer that joins no fragments answers nothing until a whole section has arrived.
     */
    long uploadSilenceNanosMax() {
        return splits ? UPLOAD_SILENCE_NANOS : UPLOAD_SILENCE_NANOS + window.probedBytes() * NANOS_PER_BYTE_MAX;
    }

    void add(ForwardFrame frame, Sender sender, long nowNanos) {
        frames.add(frame, sender);
        drain(nowNanos);
    }

    /** See {@link ForwardLines#dropAbandoned}. A stream that is only connecting has no backlog. */
    List<Long> dropAbandoned(long nowNanos) {
        return open ? frames.dropAbandoned(nowNanos) : List.of();
    }

    /** The peer has answered a probe. */
    void acknowledge(long nowNanos) {
        window.acknowledge(nowNanos);
        drain(nowNanos);
    }

    /** Drops what waits. Returns the calls that have not left whole, and that the peer thus cannot have proposed. */
    Set<Long> close() {
        Set<Long> unsent = frames.calls();
        frames = new ForwardLines();
        return unsent;
    }

    private void drain(long nowNanos) {
        while (open && !frames.isEmpty()) {
            int room = window.room(nowNanos);
            ForwardFrame next = room == 0 ? null : frames.take(splits ? room : Integer.MAX_VALUE, echo);
            boolean probes = window.send(next == null ? 0 : next.getSerializedSize(), 0, nowNanos);
            if (next != null) {
                stream.accept(next);
            }
            if (probes) {
                stream.accept(echo.toBuilder().setCallId(PROBE_CALL).build());
            }
            if (next == null) {
                return;
            }
        }
    }
}
