package dev.skein.server.gateway.session;

import dev.skein.core.TimeSource;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Lets a new connection's first frames wait behind the work of established ones. They cost more than all that follow,
 * and after an outage thousands of clients send them at once. Frames keep their order. Owned by the session's loop.
 */
final class FirstFrames {
    private final Loop loop;
    private final TimeSource time;
    private final Consumer<byte[]> session;
    private final long openedNanos;
    private final int waitingMax;
    private final Queue<byte[]> waiting = new ArrayDeque<>(1);
    private int waitingBytes;

    /** So many of the next frames wait for their turn, and with them all that arrive meanwhile. */
    private int turnsLeft = EdgeLimits.FRAMES_IN_TURN;

    FirstFrames(Loop loop, TimeSource time, int waitingMax, Consumer<byte[]> session) {
        this.loop = loop;
        this.time = time;
        this.waitingMax = waitingMax;
        this.session = session;
        this.openedNanos = time.nanoTime();
    }

    void received(byte[] frame) {
        boolean isNew = turnsLeft > 0 && time.nanoTime() - openedNanos < EdgeLimits.NEW_NANOS;
        if (!isNew && waiting.isEmpty()) {
            session.accept(frame);
            return;
        }
        turnsLeft--;
        waiting.add(frame);
        waitingBytes += frame.length;
        if (waiting.size() <= waitingMax && waitingBytes <= EdgeLimits.WAITING_BYTES_MAX) {
            loop.executeInTurn(this::passOne);
            return;
        }
        // A client with a full outbox would send the same burst after a disconnect.
        turnsLeft = 0;
        while (!waiting.isEmpty()) {
            passOne();
        }
    }

    private void passOne() {
        byte[] frame = waiting.poll();
        if (frame != null) {
            waitingBytes -= frame.length;
            session.accept(frame);
        }
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }
}
