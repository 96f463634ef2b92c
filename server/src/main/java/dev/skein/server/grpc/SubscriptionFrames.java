package dev.skein.server.grpc;

import dev.skein.core.SendWindow;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.replication.TailMessage;
import dev.skein.server.grpc.wire.FrameBytes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the frames of a stream's subscriptions in order, sized to the client's link. With a {@link SendWindow}, a
 * backlog waits here and not in the network, so that receipts and heartbeats overtake it. Subscriptions read no further
 * pages while anything waits. Owned by the stream's loop.
 */
final class SubscriptionFrames {

    /** Reached: the oldest frame leaves regardless of the window, and the transport's backpressure applies. */
    static final int WAITING_MAX = 4_096;

    /** Crosses a link of 100 kbit/s within a heartbeat timeout. */
    static final int SMALL_FRAME_BYTES = 8 << 10;

    /** More than a client's pings and demand in one tick. */
    private static final int UPLOAD_BYTES_MIN = 1 << 10;

    private static final ServerFrame PROBE =
            ServerFrame.newBuilder().setPong(Pong.newBuilder().setProbe(true)).build();

    private sealed interface Waiting {}

    private record Event(ServerFrame frame) implements Waiting {}

    private record Batch(int subscription, long epoch, List<TailMessage> messages) implements Waiting {}

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(1);
    private final Consumer<FrameBytes> stream;
    private final TimeSource time;
    private @Nullable SendWindow window;
    private int frameBytesMax = Integer.MAX_VALUE;
    private boolean acknowledged;
    private long receivedBytes;

    SubscriptionFrames(Consumer<FrameBytes> stream, TimeSource time) {
        this.stream = stream;
        this.time = time;
    }

    /** For a client that counts only complete frames as heartbeats. */
    void useSmallFrames() {
        frameBytesMax = SMALL_FRAME_BYTES;
    }

    /** For a client that answers probes. */
    void useWindow() {
        window = new SendWindow();
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void send(ServerFrame.Builder event) {
        add(new Event(event.build()));
    }

    void send(int subscription, long epoch, List<TailMessage> messages) {
        if (!messages.isEmpty()) {
            add(new Batch(subscription, epoch, messages));
        }
    }

    /** The client has answered a probe. Returns false if none was open. */
    boolean acknowledge() {
        if (window == null || window.acknowledge(time.nanoTime()).isEmpty()) {
            return false;
        }
        acknowledged = true;
        drain();
        return true;
    }

    /**
     * While a client uploads, its responses to probes wait behind its publishes. It then gets as much as it has sent.
     *
     * @param connectionBytes all that the connection has received
     * @return whether anything has left
     */
    boolean tick(long connectionBytes) {
        long credit = acknowledged ? 0 : connectionBytes - receivedBytes;
        acknowledged = false;
        receivedBytes = connectionBytes;
        if (credit < UPLOAD_BYTES_MIN || waiting.isEmpty()) {
            return false;
        }
        while (credit > 0 && !waiting.isEmpty()) {
            credit -= sendFirst(credit);
        }
        return true;
    }

    private void add(Waiting next) {
        waiting.add(next);
        drain();
        while (waiting.size() > WAITING_MAX) {
            sendFirst(Integer.MAX_VALUE);
        }
    }

    private void drain() {
        SendWindow pace = window;
        long now = time.nanoTime();
        for (int room = 1; room > 0 && !waiting.isEmpty(); ) {
            room = pace == null || waiting.peek() instanceof Event ? Integer.MAX_VALUE : pace.room(now);
            int bytes = room == 0 ? 0 : sendFirst(room);
            if (pace != null && pace.send(bytes, 0, now)) {
                stream.accept(FrameBytes.of(PROBE));
            }
        }
    }

    /** Sends an event, or the messages that fit, but at least one. Returns the bytes of those messages. */
    private int sendFirst(long room) {
        Waiting first = waiting.remove();
        if (!(first instanceof Batch batch)) {
            stream.accept(FrameBytes.of(((Event) first).frame));
            return 0;
        }
        List<TailMessage> all = batch.messages;
        long bytesMax = Math.min(room, frameBytesMax);
        int count = 0;
        int bytes = 0;
        do {
            bytes += all.get(count++).encoded().size();
        } while (count < all.size() && bytes + all.get(count).encoded().size() <= bytesMax);
        if (count < all.size()) {
            waiting.addFirst(new Batch(batch.subscription, batch.epoch, all.subList(count, all.size())));
        }
        stream.accept(FrameBytes.ofMessages(batch.subscription, batch.epoch, all.subList(0, count)));
        return bytes;
    }
}
