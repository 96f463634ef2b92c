package dev.skein.server.consumer.webhook;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.Backoff;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.client.v1.Deliveries;
import dev.skein.proto.client.v1.Rejection;
import dev.skein.proto.client.v1.Settle;
import dev.skein.server.runtime.loop.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's worker of one webhook. It sends the deliveries that it gets in batches, and settles them by the
 * responses. All methods run on the host's loop.
 *
 * <p>A failed request with one message rejects that message, and the group's backoff, attempts and dead-letter channel
 * apply. A failed batch cannot be treated so: the group would deliver its messages in other batches, with other ids,
 * and one bad message would use up the attempts of the rest. The worker therefore keeps the leases and repeats the
 * batch unchanged. If the endpoint still refuses it, the messages are sent one by one. If the endpoint is still
 * unavailable, the first message of each channel is rejected. A 429, and a 413 for several messages, use no attempt.
 */
final class WebhookWorker {
    /** How often a failed batch of several messages is sent again with the same id. */
    static final int BATCH_REPEATS = 2;

    private static final Logger log = LoggerFactory.getLogger(WebhookWorker.class);
    private static final long REPEAT_DELAY_MILLIS_MAX = 1_000;
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long STAGGER_MILLIS = 500;
    private static final int HELD_MAX = 4_096;

    /** The worker's side of its membership in the group. */
    interface Membership {
        void credit(int deliveries);

        void settle(Settle.Builder settle);

        /** Hands deliveries back without using an attempt. Returns them and all others that end with them. */
        List<Long> release(Collection<Long> ids, Duration delay);

        /** Ends the backoff of the group's failed messages. */
        void retryWaiting();

        /** Leaves the group once everything that was settled has been answered. */
        void leave();
    }

    /**
     * What the workers of a node share.
     *
     * @param pause pauses a group for the whole cluster
     */
    record Shared(
            Loop loop,
            TimeSource time,
            RandomGenerator random,
            RequestSlots slots,
            MetricRegistry metrics,
            Consumer<ConsumerGroup> pause) {}

    private final ConsumerGroup group;
    private final GroupSpec spec;
    private final Endpoint endpoint;
    private final Membership membership;
    private final Shared shared;
    private final Backlog backlog;
    private final Throttle throttle;
    private final SizeLimit sizeLimit;
    private final RecoveryDetector recovery;
    private final WebhookMetrics metrics;
    /** One instance, so that the worker waits for a slot only once. */
    private final Runnable advance = this::advance;
    /** Failed batches that will be repeated. Their lanes stay busy. */
    private final List<Repeat> repeats = new ArrayList<>();
    /** The requests in progress. */
    private final Set<Batch> running = new HashSet<>();
    /** Ids of messages that must not be sent again, and wait for their request to end. */
    private final Set<Long> removed = new HashSet<>();

    private int unusedCredit;
    private long quietUntilNanos;
    private long nextWarningNanos;
    private long nextPauseNanos;
    private boolean throttled;
    private boolean extending;
    private boolean stopping;
    private boolean stopped;

    WebhookWorker(ConsumerGroup group, Endpoint endpoint, Membership membership, Shared shared) {
        this.group = group;
        this.spec = group.getSpec();
        this.endpoint = endpoint;
        this.membership = membership;
        this.shared = shared;
        sizeLimit = new SizeLimit(shared.time());
        recovery = new RecoveryDetector(shared.loop(), shared.time(), membership::retryWaiting);
        backlog = new Backlog(spec.getUnordered(), spec.getWebhook().getBatchMessagesMax(), sizeLimit);
        throttle = new Throttle(spec.getWebhook().getConcurrency(), shared.random());
        metrics = new WebhookMetrics(shared.metrics(), spec.getName());
        quietUntilNanos = shared.time().nanoTime();
        nextWarningNanos = quietUntilNanos;
        nextPauseNanos = quietUntilNanos;
    }

    void start() {
        advance();
    }

    void deliver(Deliveries deliveries) {
        unusedCredit -= deliveries.getDeliveriesCount();
        deliveries.getDeliveriesList().forEach(delivery -> backlog.add(new Leased(deliveries.getEpoch(), delivery)));
        advance();
    }

    void revoke(List<Long> ids) {
        backlog.revoke(ids);
        advance();
    }

    /** These messages were deleted, or have expired: no further request may carry them. */
    void remove(List<Long> ids) {
        removed.addAll(ids);
        advance();
    }

    /** Starts no further request, settles those in progress, hands back the rest and leaves the group. */
    void stop() {
        stopping = true;
        advance();
    }

    private void advance() {
        if (stopped) {
            return;
        }
        shared.slots().setIdle(advance, running.isEmpty() && !stopping);
        releaseRemoved();
        abandonRepeats();
        if (!stopping && hasPassed(quietUntilNanos)) {
            startRequests();
            grantCredit();
        } else if (stopping || !throttled) {
            // Another node may be able to send them. After a 429 they stay, so that the next request is a full batch.
            releaseWaiting();
        }
        if (stopping && running.isEmpty()) {
            stopped = true;
            membership.leave();
        }
        extendLater();
    }

    /** A message in a request keeps its lease, so that no other node overtakes that request. */
    private void releaseRemoved() {
        if (removed.isEmpty()) {
            return;
        }
        Set<Long> unsent = new HashSet<>(removed);
        running.forEach(batch -> batch.items().forEach(item -> unsent.remove(item.id())));
        if (removed.removeAll(unsent)) {
            backlog.revoke(membership.release(unsent, Duration.ZERO));
            backlog.revoke(unsent);
        }
    }

    /** A batch that has lost a lease may be with another node by now. */
    private void abandonRepeats() {
        List<Repeat> abandoned = repeats.stream()
                .filter(repeat -> stopping || !repeat.batch().items().stream().allMatch(backlog::holds))
                .toList();
        repeats.removeAll(abandoned);
        abandoned.forEach(repeat -> backlog.putBack(repeat.batch().items()));
    }

    private void releaseWaiting() {
        List<Leased> waiting = backlog.removeWaiting();
        if (!waiting.isEmpty()) {
            membership.settle(Settle.newBuilder().addAllRelease(ids(waiting)));
        }
    }

    private void startRequests() {
        for (Repeat repeat : List.copyOf(repeats)) {
            if (hasPassed(repeat.dueNanos()) && acquireSlot()) {
                repeats.remove(repeat);
                send(repeat.batch(), repeat.number());
            }
        }
        while (backlog.hasBatch() && acquireSlot()) {
            send(new Batch(group, backlog.takeBatch(), shared.time().wallMillis()), 0);
        }
    }

    private boolean acquireSlot() {
        return running.size() < throttle.concurrency() && shared.slots().tryAcquire(advance);
    }

    /** Enough for the requests in progress and for those that follow them, or for a few probes during an outage. */
    private void grantCredit() {
        int concurrency = throttle.concurrency();
        int window = throttle.isOpen()
                ? concurrency
                : Math.min(HELD_MAX, 2 * concurrency * spec.getWebhook().getBatchMessagesMax());
        int credit = window - backlog.size() - unusedCredit;
        if (credit > 0) {
            unusedCredit += credit;
            membership.credit(credit);
        }
    }

    private void send(Batch batch, int repeated) {
        running.add(batch);
        long startNanos = shared.time().nanoTime();
        CompletableFuture<Outcome> response = endpoint.send(batch);
        response.thenAccept(outcome -> shared.loop().execute(() -> {
            metrics.record(outcome, batch.items().size(), shared.time().nanoTime() - startNanos);
            running.remove(batch);
            shared.slots().setIdle(advance, running.isEmpty());
            slowDown(outcome);
            settle(batch, repeated, outcome);
            shared.slots().release();
            advance();
        }));
    }

    private void settle(Batch batch, int repeated, Outcome outcome) {
        List<Leased> items = batch.items();
        if (outcome.kind() == Outcome.Kind.DELIVERED) {
            membership.settle(Settle.newBuilder().addAllAcknowledge(backlog.complete(items)));
            sizeLimit.accepted();
            recovery.succeeded();
            return;
        }
        warn(outcome);
        if (outcome.kind() == Outcome.Kind.GONE) {
            backlog.putBack(items);
            pauseGroup();
        } else if (outcome.kind() == Outcome.Kind.THROTTLED) {
            postpone(items, outcome);
        } else if (outcome.kind() == Outcome.Kind.TOO_LARGE && items.size() > 1) {
            sizeLimit.refused(items);
            backlog.putBack(items);
        } else if (items.size() == 1 || outcome.retryAfterMillis() > Throttle.RETRY_AFTER_MILLIS_MAX) {
            reject(items, outcome);
        } else if (repeated < BATCH_REPEATS) {
            repeatLater(batch, repeated, outcome);
        } else if (outcome.kind() == Outcome.Kind.REFUSED) {
            backlog.split(items);
        } else {
            reject(items, outcome);
        }
    }

    /**
     * The endpoint may be limiting only one of the batch's channels. They come back in two random parts, so that this
     * channel does not hold up the same others every time.
     */
    private void postpone(List<Leased> items, Outcome outcome) {
        long quietMillis =
                TimeUnit.NANOSECONDS.toMillis(quietUntilNanos - shared.time().nanoTime());
        Duration delay = Duration.ofMillis(Math.max(quietMillis, outcome.retryAfterMillis()));
        List<Long> early = new ArrayList<>();
        List<Long> late = new ArrayList<>();
        backlog.fail(items).forEach(lane -> (shared.random().nextBoolean() ? early : late).addAll(ids(lane)));
        backlog.revoke(membership.release(early, delay));
        backlog.revoke(membership.release(late, delay.plusMillis(STAGGER_MILLIS)));
    }

    private void pauseGroup() {
        // One proposal is enough for all requests that were in progress together.
        if (hasPassed(nextPauseNanos)) {
            nextPauseNanos = quietUntilNanos;
            shared.pause().accept(group);
        }
    }

    private void repeatLater(Batch batch, int repeated, Outcome outcome) {
        long backoffMillis = Math.min(spec.getBackoffMinMs(), REPEAT_DELAY_MILLIS_MAX) << repeated;
        long delayMillis = Math.max(backoffMillis, outcome.retryAfterMillis());
        repeats.add(new Repeat(batch, repeated + 1, advanceAfter(delayMillis)));
    }

    private void reject(List<Leased> items, Outcome outcome) {
        Settle.Builder settle = Settle.newBuilder();
        for (List<Leased> lane : backlog.fail(items)) {
            Leased failed = lane.get(0);
            recovery.failed(failed);
            Rejection.Builder rejection =
                    settle.addRejectBuilder().setId(failed.id()).setReason(outcome.reason());
            if (outcome.retryAfterMillis() > backoffMillis(failed)) {
                rejection.setDelayMs(Math.toIntExact(outcome.retryAfterMillis()));
            }
            settle.addAllRelease(ids(lane.subList(1, lane.size())));
        }
        membership.settle(settle);
    }

    /** The delay that the group applies by itself. */
    private long backoffMillis(Leased failed) {
        return Backoff.withoutJitter(
                        Duration.ofMillis(spec.getBackoffMinMs()), Duration.ofMillis(spec.getBackoffMaxMs()))
                .delay(failed.delivery().getDeliveryCount() - 1)
                .toMillis();
    }

    private void slowDown(Outcome outcome) {
        long millis = throttle.record(outcome);
        if (millis > 0) {
            throttled = outcome.kind() == Outcome.Kind.THROTTLED;
            long untilNanos = advanceAfter(millis);
            quietUntilNanos = untilNanos - quietUntilNanos > 0 ? untilNanos : quietUntilNanos;
        }
    }

    /** Returns the time at which the delay ends. */
    private long advanceAfter(long millis) {
        long dueNanos = shared.time().nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        shared.loop().schedule(millis, advance);
        return dueNanos;
    }

    private void extendLater() {
        if (extending || stopped || backlog.size() == 0) {
            return;
        }
        extending = true;
        shared.loop().schedule(spec.getLeaseMs() / 3, () -> {
            extending = false;
            membership.settle(Settle.newBuilder().addAllExtend(backlog.ids()));
            extendLater();
        });
    }

    private void warn(Outcome outcome) {
        if (hasPassed(nextWarningNanos)) {
            nextWarningNanos = shared.time().nanoTime() + WARNING_INTERVAL_NANOS;
            log.warn(
                    "webhook {}: a request to {} failed: {}; further failures are logged once a minute",
                    spec.getName(),
                    endpoint,
                    outcome.reason());
        }
    }

    private boolean hasPassed(long nanos) {
        return shared.time().nanoTime() - nanos >= 0;
    }

    private static List<Long> ids(List<Leased> items) {
        return items.stream().map(Leased::id).toList();
    }

    /** @param number 1 for the first repetition */
    private record Repeat(Batch batch, int number, long dueNanos) {}
}
