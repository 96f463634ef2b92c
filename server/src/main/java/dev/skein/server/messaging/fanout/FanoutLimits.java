package dev.skein.server.messaging.fanout;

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

    /** For a node with a few hundred MiB. */
    public static final FanoutLimits DEFAULT = new FanoutLimits(4_096, 1 << 20, 24L << 20, 100_000, 256, 128 << 10, 16);
}
