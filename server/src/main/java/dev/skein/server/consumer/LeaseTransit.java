package dev.skein.server.consumer;

import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.ShardWorker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Paces leases from the shards' leaders to one worker. It reads no clock. Owned by the worker's loop.
 *
 * <p>Each leader grants one {@link TransitWindow} beyond what has reached the worker, whichever link on the way is the
 * slowest, and starts a lease's time when it has arrived. Every shard may exceed its window by a message. So leases
 * also wait here, behind a window for the whole worker, where heartbeats and responses can overtake them.
 *
 * @param <S> the caller's name for a source
 */
final class LeaseTransit<S> {
    /** A batch of several leases is at most this large, so that it is one frame, and arrives as a whole. */
    private static final int BATCH_BYTES_MAX = 64 << 10;

    private final TransitWindow window;
    private final Deque<Batch<S>> waiting = new ArrayDeque<>();
    private final Deque<Batch<S>> sent = new ArrayDeque<>();
    private long sentBytes;
    private long confirmedDelivery;

    /** One attachment to a leader. */
    static final class Source<S> {
        final S name;
        private final ShardWorker leader;
        private final TransitWindow window;

        /** Leases that were withdrawn before they came. They are still held on the way, which bounds their number. */
        private final Set<Long> withdrawn = new HashSet<>();

        private long addedLease;
        private long arrivedLease;
        private long arrivedBytes;
        private boolean reportedLarge;
        private boolean ended;

        /** Gives the leader its first window. */
        Source(S name, ShardWorker leader, long nowNanos) {
            this.name = name;
            this.leader = leader;
            this.window = new TransitWindow(nowNanos);
            report(nowNanos);
        }

        private void report(long nowNanos) {
            long bytes = window.bytes(nowNanos);
            if (!ended) {
                leader.arrived(arrivedLease, arrivedBytes + bytes);
            }
            reportedLarge = bytes > TransitWindow.BYTES_MIN;
        }

        /** Tells the leader how far its window has decayed, because the link may slow down while it is idle. */
        void decay(long nowNanos) {
            if (reportedLarge) {
                report(nowNanos);
            }
        }

        private void arrived(Batch<S> batch, long nowNanos) {
            arrivedLease = batch.lastLease;
            arrivedBytes += batch.grantedBytes;
            window.arrived(batch.sentBytes, nowNanos);
            report(nowNanos);
        }
    }

    /** Consecutive leases of one source. */
    private static final class Batch<S> {
        final Source<S> from;
        final long lastLease;
        final long grantedBytes;

        /** Without those that were dropped. Empty once they are sent. */
        List<Lease> leases;

        long sentBytes;
        long lastDelivery;

        Batch(Source<S> from, List<Lease> leases) {
            this.from = from;
            this.leases = leases;
            this.lastLease = leases.getLast().id();
            this.grantedBytes = bytes(leases);
        }
    }

    /** Sends leases to the worker. It may drop others, but must not send or confirm any. */
    interface Sender<S> {
        /** Returns the id of the last delivery that the worker was sent so far. */
        long send(S from, List<Lease> leases);
    }

    /** @param confirms whether the worker confirms deliveries. Otherwise, they have arrived once they are sent */
    LeaseTransit(boolean confirms, long nowNanos) {
        confirmedDelivery = confirms ? 0 : Long.MAX_VALUE;
        window = new TransitWindow(nowNanos);
    }

    /** Queues new leases. Returns those that were {@linkplain #withdraw withdrawn} before, which will not be sent. */
    List<Lease> add(Source<S> from, List<Lease> leases) {
        queue(from, leases);
        if (from.withdrawn.isEmpty()) {
            return List.of();
        }
        List<Lease> dropped = drop(from, lease -> from.withdrawn.contains(lease.id()));
        from.withdrawn.removeIf(id -> id <= from.addedLease);
        return dropped;
    }

    /** Keeps leases from being sent, also if they are yet to be added. Returns those that were waiting. */
    List<Lease> withdraw(Source<S> from, Set<Long> ids) {
        ids.stream().filter(id -> id > from.addedLease).forEach(from.withdrawn::add);
        return drop(from, lease -> ids.contains(lease.id()));
    }

    private void queue(Source<S> from, List<Lease> leases) {
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < leases.size(); i++) {
            from.addedLease = leases.get(i).id();
            long size = leases.get(i).bytes();
            if (i > first && bytes + size > BATCH_BYTES_MAX) {
                waiting.add(new Batch<>(from, leases.subList(first, i)));
                first = i;
                bytes = 0;
            }
            bytes += size;
        }
        if (first < leases.size()) {
            waiting.add(new Batch<>(from, leases.subList(first, leases.size())));
        }
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Whether the worker has yet to confirm something that it was sent. */
    boolean hasUnconfirmed() {
        return !sent.isEmpty();
    }

    /** Sends the oldest batch if the window has room. Returns whether it did. */
    boolean sendNext(Sender<S> sender, long nowNanos) {
        if (waiting.isEmpty() || (sentBytes > 0 && sentBytes >= window.bytes(nowNanos))) {
            return false;
        }
        Batch<S> batch = waiting.remove();
        List<Lease> leases = batch.leases;
        batch.leases = List.of();
        batch.sentBytes = bytes(leases);
        batch.lastDelivery = leases.isEmpty() ? 0 : sender.send(batch.from.name, leases);
        sentBytes += batch.sentBytes;
        sent.add(batch);
        // If all of its leases were dropped, the worker has nothing new to confirm.
        confirm(confirmedDelivery, nowNanos);
        return true;
    }

    /** The deliveries through this id have reached the worker. Returns whether that is news. */
    boolean confirm(long delivery, long nowNanos) {
        confirmedDelivery = Math.max(confirmedDelivery, delivery);
        int before = sent.size();
        while (!sent.isEmpty() && sent.element().lastDelivery <= confirmedDelivery) {
            Batch<S> batch = sent.remove();
            sentBytes -= batch.sentBytes;
            window.arrived(batch.sentBytes, nowNanos);
            batch.from.arrived(batch, nowNanos);
        }
        return sent.size() < before;
    }

    /** Takes all leases of a source out of the queue, and returns them. */
    List<Lease> dropAll(Source<S> from) {
        return drop(from, lease -> true);
    }

    private List<Lease> drop(Source<S> from, Predicate<Lease> which) {
        List<Lease> dropped = new ArrayList<>();
        for (Batch<S> batch : waiting) {
            if (batch.from == from) {
                batch.leases.stream().filter(which).forEach(dropped::add);
                batch.leases = batch.leases.stream().filter(which.negate()).toList();
            }
        }
        return dropped;
    }

    /** An attachment has ended, with all its leases. */
    void ended(Source<S> from) {
        from.ended = true;
        waiting.removeIf(batch -> batch.from == from);
    }

    private static long bytes(List<Lease> leases) {
        long bytes = 0;
        for (Lease lease : leases) {
            bytes += lease.bytes();
        }
        return bytes;
    }
}
