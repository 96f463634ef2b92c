package dev.skein.replication.jraft.stream;

import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.HeartbeatSlot;
import dev.skein.proto.replication.v1.Heartbeats;
import dev.skein.proto.replication.v1.LinkFrame;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Merges the periodic heartbeats of all groups on one stream into one frame. A heartbeat that was sent before, byte for
 * byte, is sent as a slot number. Thread-safe.
 *
 * <p>The slots at both ends stay equal because the frames are small enough for the control queue, which keeps their
 * order, and because all slots are defined again after a frame could not be queued.
 */
final class HeartbeatSender {

    private final PendingCalls calls;
    private final Predicate<LinkFrame> writer;
    private final Executor thread;

    // Guarded by the monitor.
    private final List<Heartbeat> waiting = new ArrayList<>();
    private final Map<ByteString, Integer> slots = new HashMap<>();

    /**
     * @param writer queues a frame, or returns false; never waits
     * @param thread runs a round of heartbeats in order, so a task that the first of them adds follows the last
     */
    HeartbeatSender(PendingCalls calls, Predicate<LinkFrame> writer, Executor thread) {
        this.calls = calls;
        this.writer = writer;
        this.thread = thread;
    }

    static boolean fits(Heartbeat heartbeat) {
        return heartbeat.message().body().size() <= LinkLimits.HEARTBEAT_BYTES_MAX;
    }

    /** Sends a heartbeat at the end of the present round. */
    void add(Heartbeat heartbeat) {
        boolean first;
        synchronized (this) {
            first = waiting.isEmpty();
            waiting.add(heartbeat);
        }
        if (first) {
            thread.execute(this::flush);
        }
    }

    private void flush() {
        List<Runnable> failures = new ArrayList<>();
        synchronized (this) {
            for (int from = 0; from < waiting.size(); from += LinkLimits.HEARTBEATS_PER_FRAME_MAX) {
                int to = Math.min(waiting.size(), from + LinkLimits.HEARTBEATS_PER_FRAME_MAX);
                List<Heartbeat> part = waiting.subList(from, to);
                int count = part.size();
                long firstId = calls.addHeartbeats(part);
                if (!calls.isOpen() || !writer.test(frame(firstId, part))) {
                    slots.clear();
                    failures.add(() -> calls.failUnsent(firstId, count));
                }
            }
            waiting.clear();
        }
        // Outside the monitor: callbacks take JRaft's locks, under which heartbeats are added.
        failures.forEach(Runnable::run);
    }

    private LinkFrame frame(long firstId, List<Heartbeat> heartbeats) {
        if (slots.size() + heartbeats.size() > LinkLimits.HEARTBEAT_SLOTS_MAX) {
            slots.clear();
        }
        Heartbeats.Builder body = Heartbeats.newBuilder();
        for (Heartbeat heartbeat : heartbeats) {
            ByteString request = heartbeat.message().body();
            Integer slot = slots.get(request);
            if (slot == null) {
                slot = slots.size();
                slots.put(request, slot);
                body.addChanged(HeartbeatSlot.newBuilder().setSlot(slot).setRequest(request));
            }
            body.addSlots(slot);
        }
        return LinkFrame.newBuilder()
                .setCallId(firstId)
                .setKind(LinkFrame.Kind.HEARTBEATS)
                .setBody(body.build().toByteString())
                .build();
    }
}
