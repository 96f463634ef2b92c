package dev.skein.replication.consumer;

import dev.skein.proto.client.v1.HistoryGap;
import java.util.List;
import java.util.Optional;

/**
 * Messages of one channel that one worker holds. In an ordered group a channel has one lease at a time. In an unordered
 * group a lease has one message.
 *
 * @param id positive, and increasing among the leases of one {@link ShardWorker}
 * @param channel full name
 * @param deliveryCount of the first message: 1, plus its failed deliveries. It is 1 for the other messages
 * @param messages in order; serials skip messages that were deleted, superseded or have expired. Empty with a gap
 * @param gap messages that retention removed before they were consumed. It takes one credit, and the worker
 *     acknowledges it through its last serial
 * @param generation of the group
 * @param suspect its one message may have stopped workers before. A worker must hold at most one such lease from all
 *     shards together, so that the next loss identifies the cause
 */
public record Lease(
        long id,
        String channel,
        long epoch,
        int deliveryCount,
        List<LeasedMessage> messages,
        Optional<HistoryGap> gap,
        long generation,
        boolean suspect) {

    /** The credit that the lease has used. */
    public int credit() {
        return Math.max(1, messages.size());
    }

    /** The size of its messages; at least 1. */
    public long bytes() {
        long bytes = 0;
        for (LeasedMessage message : messages) {
            bytes += message.encoded().size();
        }
        return Math.max(1, bytes);
    }

    /** The serial that acknowledges the whole lease. */
    public long lastSerial() {
        return gap.map(HistoryGap::getLastSerial)
                .orElseGet(() -> messages.getLast().serial());
    }
}
