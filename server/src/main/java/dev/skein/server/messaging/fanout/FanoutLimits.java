package dev.skein.server.messaging.fanout;

import com.google.common.primitives.Ints;

/**
 * Limits of the fan-out. A subscriber that needs more than a ring holds reads from the store.
 *
 * @param ringMessagesMax messages in one ring
 * @param ringBytesMax bytes in one ring
 * @param ringBytesOfNodeMax bytes in all rings of the node
 * @param channelsMax channels followed at once; reached: OVERLOADED
 * @param batchMessagesMax messages of one frame and of one store page
 * @param batchBytesMax bytes of one frame and of one store page
 * @param readsMax store pages that a session reads at a time: each is sent when it has come, whatever the transport says by then
 */
public record FanoutLimits(
        int ringMessagesMax,
        long ringBytesMax,
        long ringBytesOfNodeMax,
        int channelsMax,
        int batchMessagesMax,
        int batchBytesMax,
        int readsMax) {

    private static final int CHANNELS_MIN = 100_000;
    private static final int HEAP_BYTES_PER_CHANNEL = 8 << 10;
    private static final int SUBSCRIPTIONS_PER_CHANNEL = 4;

    /** For the heap of this process. */
    public static final FanoutLimits DEFAULT = ofHeap(Runtime.getRuntime().maxMemory());

    static FanoutLimits ofHeap(long bytes) {
        int channels = Ints.saturatedCast(Math.max(CHANNELS_MIN, bytes / HEAP_BYTES_PER_CHANNEL));
        return new FanoutLimits(4_096, 1 << 20, Math.max(24L << 20, bytes / 32), channels, 256, 128 << 10, 16);
    }

    /** Subscriptions to all channels together; reached: OVERLOADED. */
    public int subscriptionsMax() {
        return Ints.saturatedCast((long) Math.max(CHANNELS_MIN, channelsMax) * SUBSCRIPTIONS_PER_CHANNEL);
    }
}
