package dev.skein.server.consumer;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.client.v1.Rejection;
import dev.skein.proto.client.v1.Revoked;
import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.client.v1.Settled;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.WorkerListener;
import dev.skein.replication.control.GroupSpecs;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One worker of a consumer group. It stays attached to the leader of each of the group's shards, through leader changes
 * and resets. Owned by the loop that it was created with: call it there, and its listener is called there.
 */
public final class Worker {
    /** Unsettled deliveries of a worker, and ids in one Settle frame. Reached: deliveries wait; INVALID_ARGUMENT. */
    public static final int IN_FLIGHT_MAX = 16_384;

    /** The payload that a worker holds or has credit for, judged by recent messages. Reached: deliveries wait. */
    static final int IN_FLIGHT_BYTES_MAX = 64 << 20;

    private static final long RETRY_MILLIS_MIN = 25;
    private static final long RETRY_MILLIS_MAX = 400;

    private static final long DECAY_MILLIS = 2_000;

    /** A suspect that must wait for another one returns after this long, and this much after the one before it. */
    private static final long SUSPECT_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long SUSPECT_SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Receives the frames of the Consume protocol. It must not block; it may call the worker. */
    public interface Listener {
        void deliveries(DeliveryBatch batch);

        void settled(Settled settled);

        void revoked(Revoked revoked);

        /** The messages of these deliveries are no longer readable. Release those that are not in progress. */
        default void removed(List<Long> ids) {}

        /** The last call, unless the worker was closed: for example, the group was deleted. All leases have ended. */
        void ended(Error error);

        /** False stops new credit from reaching the shards, until {@link Worker#resume} is called. */
        default boolean isReady() {
            return true;
        }

        /** False makes deliveries wait, until {@link Worker#resume} is called. */
        default boolean takesDeliveries() {
            return true;
        }

        /** Whether it calls {@link Worker#received}. Otherwise, a delivery counts as received once it is passed on. */
        default boolean confirmsReceipt() {
            return false;
        }

        /** A batch ends with the message that reaches this size. */
        default int batchBytesMax() {
            return DeliveryBatch.BYTES_MAX;
        }
    }

    private final ConsumerGroups node;
    private final ConsumerGroup group;
    private final ChannelPattern channels;
    private final String name;
    private final Loop loop;
    private final Listener listener;
    private final List<Slot> slots = new ArrayList<>();
    private final CreditPool credit;
    private final LeaseTable leases;
    private final LeaseTransit<Slot> transit;

    /**
     * What the table has for the listener. It is passed on between tasks, so the listener never re-enters the table.
     */
    private final Queue<Runnable> outbox = new ArrayDeque<>();

    private long messageBytes = 1;
    private long suspectsDueNanos;
    private boolean distributing;
    private boolean recallTimerSet;
    private boolean closed;

    /** @param name unique in the cluster */
    Worker(ConsumerGroups node, ConsumerGroup group, List<ShardId> shards, String name, Loop loop, Listener listener) {
        this.node = node;
        this.group = group;
        this.channels = ShardDefinitions.channels(group);
        this.name = name;
        this.loop = loop;
        this.listener = listener;
        this.suspectsDueNanos = node.time().nanoTime();
        shards.forEach(shard -> slots.add(new Slot(slots.size(), shard)));
        this.credit = new CreditPool(shards.size(), new CreditSender());
        this.transit =
                new LeaseTransit<>(listener.confirmsReceipt(), node.time().nanoTime());
        this.leases = new LeaseTable(
                settled -> outbox.add(() -> listener.settled(settled)),
                revoked -> outbox.add(() -> listener.revoked(revoked)));
    }

    /** The group as it was when the worker joined. */
    public ConsumerGroup group() {
        return group;
    }

    /** Allows that many more deliveries. */
    public void credit(long deliveries) {
        credit.add(deliveries);
        resume();
    }

    /** Drops the unused credit. Deliveries that are on their way still arrive. */
    public void withdrawCredit() {
        if (!closed) {
            slots.forEach(Slot::releaseWaiting);
            credit.withdraw();
        }
    }

    /** The deliveries through this id have reached the worker. Returns whether that is news. */
    public boolean received(long id) {
        boolean news = !closed && transit.confirm(id, node.time().nanoTime());
        if (news && transit.hasWaiting()) {
            resume();
        }
        return news;
    }

    /** Whether deliveries have left that the worker has not confirmed as {@linkplain #received received}. */
    public boolean hasUnconfirmed() {
        return transit.hasUnconfirmed();
    }

    /** Acknowledges, rejects, releases and extends. An invalid frame ends the worker. */
    public void settle(Settle request) {
        if (closed) {
            return;
        }
        String problem = problem(request);
        if (problem != null) {
            fail(Errors.of(Reason.REASON_INVALID_ARGUMENT, problem));
            return;
        }
        node.metrics().settled(request);
        leases.settle(request);
        resume();
    }

    /**
     * Gives deliveries back without using an attempt. No frame follows, and unknown ids are ignored.
     *
     * @param delay before they are delivered again
     * @return the deliveries that are void now: these, and the later ones of their leases
     */
    public List<Long> release(Collection<Long> ids, Duration delay) {
        resume();
        return leases.release(ids, delay);
    }

    /** Ends the backoff of the group's failing messages, because their receiver is back. This uses no attempt. */
    public void retryWaiting() {
        for (Slot slot : slots) {
            if (slot.attachment != null) {
                slot.attachment.leader.retryWaiting();
            }
        }
    }

    /** Whether so much waits for leaders that the caller should stop reading Settle frames. */
    public boolean isBackedUp() {
        return leases.unanswered() >= IN_FLIGHT_MAX || leases.unansweredIds() >= 4 * IN_FLIGHT_MAX;
    }

    /** Sends the leases that wait, and distributes credit, soon. Call it when the listener is ready again. */
    public void resume() {
        if (!distributing) {
            distributing = true;
            onLoop(this::distribute);
        }
    }

    /** Leaves the group, and releases the deliveries that are not settled. The listener is not called again. */
    public void close() {
        close(false);
    }

    /** Leaves the group because the worker was lost: its unsettled deliveries count as failed. */
    public void abandon() {
        close(true);
    }

    void start() {
        onLoop(() -> slots.forEach(Slot::attach));
        loop.schedule(DECAY_MILLIS, this::decayWindows);
    }

    private void decayWindows() {
        if (!closed) {
            for (Slot slot : slots) {
                if (slot.source != null) {
                    slot.source.decay(node.time().nanoTime());
                }
            }
            loop.schedule(DECAY_MILLIS, this::decayWindows);
        }
    }

    /** The error that ends the worker when its group no longer exists. */
    Error deleted() {
        return Errors.of(
                Reason.REASON_NOT_FOUND, "consumer group " + group.getSpec().getName() + " was deleted");
    }

    /** Ends the worker from any thread. */
    void end(Error error) {
        onLoop(() -> fail(error));
    }

    private void fail(Error error) {
        close(false);
        listener.ended(error);
    }

    private void close(boolean failed) {
        if (!closed) {
            closed = true;
            node.left(this);
            if (failed) {
                leases.blameSuspect();
            }
            for (Slot slot : slots) {
                slot.releaseWaiting();
                if (slot.attachment != null) {
                    slot.attachment.leader.close(failed);
                }
            }
        }
    }

    private void sendWaiting() {
        long now = node.time().nanoTime();
        boolean more = true;
        while (more && !closed && listener.takesDeliveries()) {
            more = transit.sendNext(Slot::send, now);
        }
    }

    private void distribute() {
        distributing = false;
        sendWaiting();
        if (closed || !listener.isReady() || transit.hasWaiting()) {
            return;
        }
        int limit = (int) Math.min(IN_FLIGHT_MAX, Math.max(1, IN_FLIGHT_BYTES_MAX / messageBytes));
        if (credit.distribute(leases.held(), limit, node.time().nanoTime()) && !recallTimerSet) {
            recallTimerSet = true;
            loop.schedule(TimeUnit.NANOSECONDS.toMillis(CreditPool.RECALL_AFTER_NANOS), () -> {
                recallTimerSet = false;
                resume();
            });
        }
    }

    private void onLoop(Runnable task) {
        loop.execute(() -> {
            flushOutbox();
            if (!closed) {
                task.run();
            }
            flushOutbox();
        });
    }

    private void flushOutbox() {
        while (!closed && !outbox.isEmpty()) {
            outbox.remove().run();
        }
    }

    private static @Nullable String problem(Settle request) {
        int ids = request.getAcknowledgeCount()
                + request.getRejectCount()
                + request.getReleaseCount()
                + request.getExtendCount();
        if (ids > IN_FLIGHT_MAX) {
            return Checks.text("settle ids", ids, "at most " + IN_FLIGHT_MAX);
        }
        for (Rejection rejection : request.getRejectList()) {
            long delay = Integer.toUnsignedLong(rejection.getDelayMs());
            if (delay > GroupSpecs.DELAY_MS_MAX) {
                return Checks.text("reject.delay_ms", delay, "at most " + GroupSpecs.DELAY_MS_MAX);
            }
        }
        return null;
    }

    private final class CreditSender implements CreditPool.Shards {
        @Override
        public void grant(int slot, int amount) {
            slots.get(slot).current().leader.credit(amount);
        }

        @Override
        public void recall(int slot, int amount) {
            slots.get(slot).current().leader.recallCredit(amount);
        }
    }

    /**
     * The worker in one shard. It attaches again only after {@link #ended}, so every event belongs to the present
     * attachment. The listener methods are called on any thread.
     */
    private final class Slot implements WorkerListener {
        private final int number;
        private final ShardId shard;
        private LeaseTable.@Nullable Attachment attachment;
        private LeaseTransit.@Nullable Source<Slot> source;
        private Optional<NodeId> target = Optional.empty();
        private long retryMillis = RETRY_MILLIS_MIN;

        Slot(int number, ShardId shard) {
            this.number = number;
            this.shard = shard;
        }

        @Override
        public void attached() {
            handle(() -> {
                retryMillis = RETRY_MILLIS_MIN;
                current().leader.leaseAtLeast(Duration.ofMillis(group.getSpec().getLeaseMs()));
                source = new LeaseTransit.Source<>(
                        this, current().leader, node.time().nanoTime());
                credit.attached(number);
            });
        }

        @Override
        public void leased(List<Lease> granted) {
            handle(() -> {
                release(transit.add(source(), granted));
                sendWaiting();
            });
        }

        @Override
        public void acknowledged(AckResult result) {
            handle(() -> leases.acknowledged(current(), result));
        }

        @Override
        public void expired(List<Long> ids) {
            handle(() -> {
                release(transit.withdraw(source(), Set.copyOf(ids)));
                leases.expired(current(), ids);
            });
        }

        @Override
        public void removed(long lease, List<Long> serials) {
            handle(() -> {
                release(transit.withdraw(source(), Set.of(lease)));
                List<Long> ids = leases.ids(current(), lease, serials);
                if (!ids.isEmpty()) {
                    listener.removed(ids);
                }
            });
        }

        @Override
        public void creditReturned(int messages) {
            handle(() -> credit.returned(number, messages));
        }

        @Override
        public void starved() {
            handle(() -> credit.starved(number));
        }

        @Override
        public void ended(Optional<Error> error) {
            handle(() -> detached(error.orElse(Error.getDefaultInstance())));
        }

        private LeaseTable.Attachment current() {
            return Objects.requireNonNull(attachment);
        }

        private void attach() {
            if (closed) {
                return;
            }
            target = node.leaders().target(shard);
            attachment = target.flatMap(leader ->
                            node.links().attach(leader, shard, group.getSpec().getName(), name, this))
                    .map(LeaseTable.Attachment::new)
                    .orElse(null);
            if (attachment == null) {
                attachLater();
            }
        }

        private LeaseTransit.Source<Slot> source() {
            return Objects.requireNonNull(source);
        }

        private void releaseWaiting() {
            if (source != null) {
                release(transit.dropAll(source));
            }
        }

        /** Hands back leases that the worker has not been sent. This uses no attempt. */
        private void release(List<Lease> unsent) {
            for (Lease lease : unsent) {
                current().leader.release(lease.id(), Duration.ZERO);
                credit.returned(number, lease.credit());
            }
        }

        private long send(List<Lease> granted) {
            deliver(withOneSuspect(granted));
            return leases.lastId();
        }

        /** Hands back the leases that would give the worker a second {@linkplain Lease#suspect suspect}. */
        private List<Lease> withOneSuspect(List<Lease> granted) {
            List<Lease> kept = new ArrayList<>(granted.size());
            boolean holdsSuspect = leases.holdsSuspect();
            for (Lease lease : granted) {
                if (lease.suspect() && holdsSuspect) {
                    long now = node.time().nanoTime();
                    long delayNanos = Math.max(SUSPECT_DELAY_NANOS, suspectsDueNanos - now + SUSPECT_SPACING_NANOS);
                    suspectsDueNanos = now + delayNanos;
                    current().leader.release(lease.id(), Duration.ofNanos(delayNanos));
                    credit.returned(number, lease.credit());
                } else {
                    holdsSuspect |= lease.suspect();
                    kept.add(lease);
                }
            }
            return kept;
        }

        private void deliver(List<Lease> granted) {
            if (!granted.stream().allMatch(lease -> lease.channel().isEmpty() || channels.covers(lease.channel()))) {
                // The leader runs a later group of this name, which the worker may have no permission for.
                fail(deleted());
                return;
            }
            long firstId = leases.add(current(), granted);
            for (DeliveryBatch batch : DeliveryBatch.of(shard.number(), firstId, granted, listener.batchBytesMax())) {
                credit.used(number, batch.count());
                // Follows larger messages at once, and smaller ones gradually.
                messageBytes = Math.max(batch.bytes() / batch.count(), messageBytes - messageBytes / 8);
                node.metrics().delivered(batch.count());
                if (!closed) {
                    listener.deliveries(batch);
                }
            }
        }

        private void detached(Error error) {
            if (source != null) {
                transit.ended(source);
                source = null;
            }
            leases.ended(current());
            credit.detached(number);
            attachment = null;
            if (error.getReason() == Reason.REASON_OVERLOADED) {
                end(error);
                return;
            }
            if (error.getReason() != Reason.REASON_NO_LEADER) {
                target.ifPresent(refuser -> node.leaders().refused(shard, refuser, PeerErrors.leader(error)));
            }
            attachLater();
        }

        private void attachLater() {
            loop.schedule(retryMillis / 2 + ThreadLocalRandom.current().nextLong(retryMillis), this::attach);
            retryMillis = Math.min(RETRY_MILLIS_MAX, 2 * retryMillis);
        }

        private void handle(Runnable event) {
            onLoop(() -> {
                event.run();
                resume();
            });
        }
    }
}
