package dev.skein.server.consumer;

import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.client.v1.SettleFailure;
import dev.skein.proto.client.v1.Settled;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A Settle frame that has not been answered, with the failures so far. Owned by the worker's loop. */
final class PendingSettle {
    private static final String EXPIRED =
            "the lease has ended or the delivery was settled before; another worker may hold the message";
    private static final String UNKNOWN = "the shard's leader was lost; the message may be delivered again";

    /** The results that are missing: one for the frame itself, and one for each batch sent to a leader. */
    int parts = 1;

    private final long requestId;
    private final List<Long> acknowledged;
    private final Map<Reason, SettleFailure.Builder> failures = new EnumMap<>(Reason.class);
    private final TreeMap<Long, FailedRange> failedRanges = new TreeMap<>();

    PendingSettle(Settle request) {
        this.requestId = request.getRequestId();
        this.acknowledged = request.getAcknowledgeList();
    }

    int acknowledgedIds() {
        return acknowledged.size();
    }

    void fail(long id, Reason reason) {
        failures.computeIfAbsent(
                        reason,
                        key -> SettleFailure.newBuilder()
                                .setError(Errors.of(reason, reason == Reason.REASON_LEASE_EXPIRED ? EXPIRED : UNKNOWN)))
                .addIds(id);
    }

    /** Fails the frame's acknowledgements within a range of ids. */
    void failAcknowledged(long firstId, int count, Reason reason) {
        failedRanges.put(firstId, new FailedRange(firstId + count, reason));
    }

    Settled response() {
        if (!failedRanges.isEmpty()) {
            for (long id : acknowledged) {
                Map.Entry<Long, FailedRange> range = failedRanges.floorEntry(id);
                if (range != null && id < range.getValue().endId()) {
                    fail(id, range.getValue().reason());
                }
            }
        }
        Settled.Builder response = Settled.newBuilder().setRequestId(requestId);
        failures.values().forEach(response::addFailures);
        return response.build();
    }

    private record FailedRange(long endId, Reason reason) {}
}
