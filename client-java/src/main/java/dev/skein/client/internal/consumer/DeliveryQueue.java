package dev.skein.client.internal.consumer;

import dev.skein.client.ConsumeOptions;
import dev.skein.client.internal.consumer.Lease.State;
import dev.skein.client.internal.consumer.Settlement.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which delivery the handler gets next, and which leases are extended or released. Thread-safe; it does no I/O
 * and calls no application code.
 *
 * <p>In an ordered group, each channel with deliveries has a lane. Only the lane's head can be handled. The next one
 * becomes the head when the handler has returned and the head's lease has ended. Lanes span streams, so a redelivery
 * after a reconnect waits for the call that is still handling the lost lease.
 *
 * <p>Messages of a channel that arrived together are handled together. The server leases them as one, so the channel
 * gets its next messages sooner, and its progress is stored once.
 */
final class DeliveryQueue {
    /** A delivery that could be handled elsewhere is released after waiting so long for a busy handler. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** A delivery that has waited so long gets a copy of its bytes. */
    private static final long DETACH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A lease is extended after this fraction of it, which leaves time for a slow response. */
    private static final int EXTENSIONS_PER_LEASE = 3;

    private final LongSupplier clock;
    private final int concurrency;
    private final long processingNanos;
    private final Prefetch prefetch;
    private final HandlerCalls calls;
    private final Map<String, Lane> lanes = new HashMap<>();
    private final Deque<Lease> ready = new ArrayDeque<>();

    /** Leases that have not ended, and those of them that the handler has seen. */
    private int held;

    private int active;

    /** Tasks that call {@link #next}, except for those whose handler call was abandoned. */
    private int runners;

    /** The deliveries of one channel, in order. */
    static final class Lane {
        private final String channel;
        private final Deque<Lease> followers = new ArrayDeque<>(2);
        private @Nullable Lease head;

        /**
         * Rejections and releases without a response. Until it comes, an arriving delivery may have been sent before
         * the server knew of them, and is about to be revoked.
         */
        private int returning;

        private Lane(String channel) {
            this.channel = channel;
        }
    }

    DeliveryQueue(ConsumeOptions options, LongSupplier clock) {
        this.clock = clock;
        this.concurrency = options.concurrency();
        this.processingNanos = options.processingTimeout().toNanos();
        this.calls = new HandlerCalls(processingNanos);
        this.prefetch = new Prefetch(options.prefetch(), clock.getAsLong());
    }

    synchronized void add(List<Lease> arrived) {
        long now = clock.getAsLong();
        Lane lane = null;
        for (Lease lease : arrived) {
            lease.arrived(now);
            lease.stream.add(lease);
            held++;
            prefetch.received(lease.contentBytes, now);
            if (lease.stream.ordered && !lease.channel.isEmpty()) {
                // A lane without a head may have been removed.
                if (lane == null || lane.head == null || !lane.channel.equals(lease.channel)) {
                    lane = lanes.computeIfAbsent(lease.channel, Lane::new);
                }
                lease.lane = lane;
                lane.followers.add(lease);
                advance(lane, now);
            } else {
                offer(lease, false, now);
            }
        }
    }

    /** How many more tasks must be started. Each calls {@link #next} until that returns null. */
    synchronized int claimRunners() {
        if (!canStart(clock.getAsLong())) {
            return 0;
        }
        int more = Math.max(0, Math.min(concurrency - runners, ready.size() - (runners - calls.running())));
        runners += more;
        return more;
    }

    /** A claimed task could not be started. */
    synchronized void runnerRefused() {
        runners--;
    }

    /**
     * Ends one handler call and begins the next.
     *
     * @param more whether the calling task takes another delivery
     * @return null if the calling task must end
     */
    synchronized @Nullable Lease next(@Nullable Lease handled, boolean more) {
        long now = clock.getAsLong();
        if (handled != null) {
            if (!calls.end(handled)) {
                return null;
            }
            prefetch.handled(handled.sinceNanos, now);
            advance(handled.lane, now);
        }
        while (more && canStart(now)) {
            Lease lease = ready.remove();
            if (lease.removed || now - lease.deadlineNanos >= 0) {
                release(lease);
                continue;
            }
            lease.state = State.ACTIVE;
            calls.begin(lease);
            lease.sinceNanos = now;
            active++;
            return lease;
        }
        runners--;
        return null;
    }

    /** The ready leases all belong to the one stream that is not draining. */
    private boolean canStart(long now) {
        return !ready.isEmpty() && ready.element().stream.freshUntilNanos - now > 0;
    }

    synchronized void freshUntil(StreamLeases stream, long nanos) {
        stream.freshUntilNanos = nanos;
    }

    /** Deliveries have waited for a fresh stream. They are reported only now, and their leases begin with that. */
    synchronized void startLeasesAfter(StreamLeases stream, long id) {
        long deadlineNanos = clock.getAsLong() + stream.leaseNanos;
        stream.held().stream().filter(lease -> lease.id > id).forEach(lease -> lease.deadlineNanos = deadlineNanos);
    }

    /** Queues a settlement for its stream. Returns false if the lease has ended. */
    synchronized boolean settle(Settlement settlement) {
        Lease lease = settlement.lease();
        if (lease.state == State.ENDED) {
            return false;
        }
        lease.stream.unsent.add(settlement);
        if (settlement.kind() == Kind.EXTEND) {
            return true;
        }
        end(lease);
        Lane lane = lease.lane;
        if (lane != null && settlement.returnsMessage()) {
            lane.returning++;
            lane.followers.stream()
                    .filter(follower -> follower.stream == lease.stream)
                    .forEach(this::end);
        }
        advance(lane, clock.getAsLong());
        return true;
    }

    synchronized List<Settlement> takeUnsent(StreamLeases stream) {
        if (stream.unsent.isEmpty()) {
            return List.of();
        }
        List<Settlement> unsent = stream.unsent;
        stream.unsent = new ArrayList<>();
        return unsent;
    }

    /** The server has confirmed or refused a rejection or release, or never will. */
    synchronized void returned(Lease lease) {
        if (lease.lane != null) {
            lease.lane.returning--;
            advance(lease.lane, clock.getAsLong());
        }
    }

    /** The server has confirmed an extension that was sent at this time. */
    synchronized void extended(Lease lease, long sentNanos) {
        lease.deadlineNanos = sentNanos + lease.stream.leaseNanos;
    }

    synchronized boolean isLeased(Lease lease) {
        return lease.state != State.ENDED && clock.getAsLong() - lease.deadlineNanos < 0;
    }

    synchronized void revoke(StreamLeases stream, List<Long> ids) {
        Set<Long> revoked = new HashSet<>(ids);
        lose(stream.held().stream().filter(lease -> revoked.contains(lease.id)).toList());
    }

    synchronized void removed(StreamLeases stream, List<Long> ids) {
        Set<Long> removed = new HashSet<>(ids);
        stream.held().forEach(lease -> lease.removed |= removed.contains(lease.id));
    }

    /** Lets channels continue whose handler call is overdue. Returns how many threads abandoned calls occupy. */
    synchronized int stopOverdueCalls() {
        long now = clock.getAsLong();
        for (Lease abandoned : calls.stopOverdue(now)) {
            runners--;
            advance(abandoned.lane, now);
        }
        return calls.abandoned();
    }

    /** The stream has ended, and its leases with it. */
    synchronized void revokeAll(StreamLeases stream) {
        lose(stream.held());
    }

    /** Releases the stream's deliveries that the handler has not seen, each when it is the next of its channel. */
    synchronized void drain(StreamLeases stream) {
        stream.draining = true;
        List<Lease> unseen =
                ready.stream().filter(lease -> lease.stream == stream).toList();
        ready.removeIf(lease -> lease.stream == stream);
        unseen.forEach(this::release);
    }

    /** Whether a draining stream has nothing more to send. */
    synchronized boolean isDrained(StreamLeases stream) {
        return stream.unsent.isEmpty() && stream.held().stream().noneMatch(lease -> lease.state == State.ACTIVE);
    }

    synchronized boolean isHandling() {
        return calls.running() > 0;
    }

    /** The unused credit that the server should have. */
    synchronized int credit() {
        long now = clock.getAsLong();
        if (held == 0 && calls.running() == 0) {
            prefetch.pause(now);
        }
        return prefetch.credit(held, held - active, concurrency - calls.running() - ready.size(), now);
    }

    synchronized boolean isStalled() {
        return prefetch.isStalled();
    }

    /** Releases the stream's deliveries that have waited too long, and extends the leases that are still needed. */
    synchronized void maintain(StreamLeases stream) {
        long now = clock.getAsLong();
        stream.staleNanos = stream.freshUntilNanos - now > 0 ? stream.staleNanos : now;
        for (Lease lease : stream.held()) {
            if (lease.state == State.WAITING && now - lease.sinceNanos >= DETACH_NANOS) {
                lease.detachFromFrame();
            }
            // A delivery that has waited for a slow link would only have to cross it again.
            long waitedNanos = Math.min(now - lease.sinceNanos, now - stream.staleNanos);
            if (lease.state == State.WAITING && waitedNanos >= WAIT_NANOS_MAX && isIndependent(lease)) {
                ready.remove(lease);
                release(lease);
            } else if (now - lease.extendedNanos >= stream.leaseNanos / EXTENSIONS_PER_LEASE && isNeeded(lease, now)) {
                lease.extendedNanos = now;
                settle(Settlement.of(lease, Kind.EXTEND));
            }
        }
    }

    /** Whether the worker holds no earlier message of the channel, so that another worker could handle this one. */
    private static boolean isIndependent(Lease lease) {
        Lane lane = lease.lane;
        return lane == null
                || lane.head == lease
                || (lane.head != null && lane.head.state == State.ENDED && lane.followers.peek() == lease);
    }

    /** Followers share the fate of their head: extending one of them would extend its lease too. */
    private boolean isNeeded(Lease lease, long now) {
        Lease head = lease.lane == null || lease.lane.head == null ? lease : lease.lane.head;
        return head.state != State.ACTIVE || now - head.sinceNanos < processingNanos;
    }

    private void lose(Collection<Lease> leases) {
        leases.forEach(this::end);
        ready.removeIf(lease -> lease.state == State.ENDED);
        long now = clock.getAsLong();
        leases.forEach(lease -> advance(lease.lane, now));
    }

    private void end(Lease lease) {
        if (lease.state != State.ENDED) {
            active -= lease.state == State.ACTIVE ? 1 : 0;
            held--;
            lease.state = State.ENDED;
            lease.stream.trim();
        }
    }

    private void advance(@Nullable Lane lane, long now) {
        if (lane == null) {
            return;
        }
        while (!lane.followers.isEmpty() && lane.followers.element().state == State.ENDED) {
            lane.followers.remove();
        }
        if (lane.returning > 0 || (lane.head != null && (lane.head.running || lane.head.state != State.ENDED))) {
            return;
        }
        Lease previous = lane.head;
        Lease next = lane.followers.poll();
        lane.head = next;
        if (next == null) {
            lanes.remove(lane.channel, lane);
        } else {
            offer(next, previous != null && previous.stream == next.stream && previous.id + 1 == next.id, now);
        }
    }

    /** @param continues whether it directly follows the delivery that has just been handled, and so keeps its turn */
    private void offer(Lease lease, boolean continues, long now) {
        if (lease.stream.draining) {
            release(lease);
        } else {
            lease.sinceNanos = now;
            if (continues) {
                ready.addFirst(lease);
            } else {
                ready.addLast(lease);
            }
        }
    }

    private void release(Lease lease) {
        settle(Settlement.of(lease, Kind.RELEASE));
    }
}
