package dev.skein.client.internal.consumer;

import dev.skein.client.SkeinException;
import dev.skein.client.internal.consumer.Settlement.Kind;
import dev.skein.client.internal.core.Failures;
import dev.skein.proto.client.v1.Rejection;
import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.client.v1.SettleFailure;
import dev.skein.proto.client.v1.Settled;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The Settle frames of one stream that have no response yet. It belongs to the loop. */
final class SettleRequests {
    private static final int REASON_CHARS_MAX = 256;

    private final DeliveryQueue queue;
    private final Executor callbacks;
    private final Map<Long, Request> open = new HashMap<>();
    private long lastId;

    private record Request(List<Settlement> settlements, long sentNanos) {}

    SettleRequests(DeliveryQueue queue, Executor callbacks) {
        this.queue = queue;
        this.callbacks = callbacks;
    }

    /** The frame for these settlements, which the caller sends. */
    Settle begin(List<Settlement> settlements, long nowNanos) {
        Settle.Builder frame = Settle.newBuilder().setRequestId(++lastId);
        for (Settlement settlement : settlements) {
            long id = settlement.lease().id;
            switch (settlement.kind()) {
                case ACKNOWLEDGE -> frame.addAcknowledge(id);
                case REJECT -> frame.addReject(rejection(settlement));
                case RELEASE -> frame.addRelease(id);
                case EXTEND -> frame.addExtend(id);
            }
        }
        open.put(lastId, new Request(settlements, nowNanos));
        return frame.build();
    }

    void answered(Settled response) {
        Request request = open.remove(response.getRequestId());
        if (request == null) {
            return;
        }
        Map<Long, SkeinException> failures = new HashMap<>();
        for (SettleFailure failure : response.getFailuresList()) {
            SkeinException cause = Failures.of(failure.getError());
            failure.getIdsList().forEach(id -> failures.put(id, cause));
        }
        complete(request, failures.isEmpty() ? id -> null : failures::get);
    }

    /** The stream has ended. What was sent may have taken effect; the rest has not. */
    void failAll(SkeinException cause, List<Settlement> unsent) {
        SkeinException unknown = new SkeinException(
                cause.reason(), "the worker's stream ended before the confirmation: " + Failures.text(cause), true);
        open.values().forEach(request -> complete(request, id -> unknown));
        open.clear();
        SkeinException expired = RunningWorker.leaseEnded();
        complete(new Request(unsent, 0), id -> expired);
    }

    private void complete(Request request, LongFunction<@Nullable SkeinException> failures) {
        for (Settlement settlement : request.settlements) {
            Lease lease = settlement.lease();
            if (settlement.returnsMessage()) {
                queue.returned(lease);
            } else if (settlement.kind() == Kind.EXTEND && failures.apply(lease.id) == null) {
                queue.extended(lease, request.sentNanos);
            }
        }
        callbacks.execute(() -> request.settlements.forEach(settlement -> {
            SkeinException failure = failures.apply(settlement.lease().id);
            if (failure == null) {
                settlement.result().complete(null);
            } else {
                settlement.result().completeExceptionally(failure);
            }
        }));
    }

    private static Rejection rejection(Settlement settlement) {
        String reason = settlement.reason();
        Rejection.Builder rejection = Rejection.newBuilder()
                .setId(settlement.lease().id)
                .setReason(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
        if (settlement.delay() != null) {
            rejection.setDelayMs((int) settlement.delay().toMillis());
        }
        return rejection.build();
    }
}
