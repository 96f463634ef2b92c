package dev.skein.client.internal.consumer;

import dev.skein.client.Delivery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.internal.consumer.Settlement.Kind;
import dev.skein.client.internal.core.Channel;
import dev.skein.core.Checks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A lease as the handler sees it. Thread-safe. */
final class LeasedDelivery implements Delivery {
    private static final Logger LOG = LoggerFactory.getLogger(LeasedDelivery.class);
    private static final Duration DELAY_MAX = Duration.ofDays(1);

    private final RunningWorker worker;
    private final Lease lease;
    private final Message message;
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    // Guarded by this.
    private boolean settled;
    private @Nullable Outputs outputs;

    LeasedDelivery(RunningWorker worker, Lease lease, Message message) {
        this.worker = worker;
        this.lease = lease;
        this.message = message;
    }

    @Override
    public Message message() {
        return message;
    }

    @Override
    public int deliveryCount() {
        return lease.deliveryCount;
    }

    @Override
    public CompletableFuture<Void> acknowledge() {
        Outputs published;
        synchronized (this) {
            if (!claim()) {
                return result;
            }
            published = outputs;
        }
        if (published == null) {
            worker.settle(new Settlement(lease, Kind.ACKNOWLEDGE, null, "", result));
        } else {
            published.stored().whenComplete((stored, failure) -> afterOutputs(failure));
        }
        return result;
    }

    private void afterOutputs(@Nullable Throwable failure) {
        if (failure == null) {
            worker.settle(new Settlement(lease, Kind.ACKNOWLEDGE, null, "", result));
            return;
        }
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        LOG.warn("Rejecting {} of group {}, because an output failed: {}", this, worker.group(), cause.toString());
        worker.settle(new Settlement(lease, Kind.REJECT, null, cause.toString(), new CompletableFuture<>()));
        result.completeExceptionally(cause);
    }

    @Override
    public CompletableFuture<Void> reject() {
        return settle(Kind.REJECT, null, "");
    }

    @Override
    public CompletableFuture<Void> reject(Duration delay) {
        Checks.check(!delay.isNegative() && delay.compareTo(DELAY_MAX) <= 0, "delay", delay, "0 to 1 day");
        return settle(Kind.REJECT, delay, "");
    }

    /** The handler has thrown. */
    void failed(Throwable cause) {
        LOG.warn("The handler of group {} failed on {}", worker.group(), this, cause);
        settle(Kind.REJECT, null, cause.toString());
    }

    @Override
    public CompletableFuture<Void> release() {
        return settle(Kind.RELEASE, null, "");
    }

    @Override
    public CompletableFuture<Void> extend() {
        Settlement extension = Settlement.of(lease, Kind.EXTEND);
        worker.settle(extension);
        return extension.result();
    }

    @Override
    public boolean isLeased() {
        return worker.isLeased(lease);
    }

    @Override
    public synchronized CompletableFuture<Receipt> publish(String channel, OutgoingMessage output) {
        if (settled) {
            throw new IllegalStateException(this + ": already settled (expected: outputs before the acknowledgement)");
        }
        String target = Channel.parse(channel).full();
        if (outputs == null) {
            outputs = new Outputs(lease.generation, message);
        }
        CompletableFuture<Receipt> receipt = worker.publish(target, outputs.identify(target, output));
        outputs.add(receipt);
        return receipt.copy();
    }

    @Override
    public String toString() {
        return "delivery " + deliveryCount() + " of serial " + message.serial() + " in " + message.channel();
    }

    private CompletableFuture<Void> settle(Kind kind, @Nullable Duration delay, String reason) {
        if (claim()) {
            worker.settle(new Settlement(lease, kind, delay, reason, result));
        }
        return result;
    }

    private synchronized boolean claim() {
        boolean first = !settled;
        settled = true;
        return first;
    }
}
