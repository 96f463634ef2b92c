package dev.skein.replication.dispatch;

import dev.skein.replication.consumer.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A group's workers in one shard. Those with credit take turns, one lease each. */
final class Workers {

    /** A lease may always have this part of what its worker takes at once, so that a backlog goes in batches. */
    private static final int BATCH_SHARE = 32;

    private final Set<Attachment> all = new LinkedHashSet<>();
    private final ArrayDeque<Attachment> rotation = new ArrayDeque<>();
    private final List<Attachment> served = new ArrayList<>();
    private long credit;
    private boolean mayHaveStarved;

    Collection<Attachment> all() {
        return all;
    }

    void add(Attachment worker) {
        all.add(worker);
        mayHaveStarved = true;
    }

    /** Takes a worker out of service. It stays listed until {@link #remove}. */
    void retire(Attachment worker) {
        worker.closing = true;
        addCredit(worker, -worker.credit);
        if (all.stream().noneMatch(Workers::isResponsive)) {
            all.forEach(this::resume);
        }
    }

    void remove(Attachment worker) {
        all.remove(worker);
    }

    /** The unused credit of all workers. */
    long credit() {
        return credit;
    }

    void addCredit(Attachment worker, int messages) {
        int next = (int) Math.max(0, Math.min(Integer.MAX_VALUE / 2, (long) worker.credit + messages));
        credit += next - worker.credit;
        worker.credit = next;
        worker.toldStarved &= messages <= 0;
        mayHaveStarved |= next == 0;
        offer(worker);
    }

    void recallCredit(Attachment worker, int messages) {
        if (!worker.closing) {
            int returned = Math.max(0, Math.min(messages, worker.credit));
            addCredit(worker, -returned);
            worker.listener.creditReturned(returned);
        }
    }

    /**
     * Keeps messages from a worker that may be stuck, so that it cannot use up their attempts. The last one goes on.
     */
    boolean suspend(Attachment worker, long untilNanos) {
        if (all.stream().noneMatch(other -> other != worker && isResponsive(other))) {
            return false;
        }
        worker.suspendedUntilNanos = untilNanos;
        return true;
    }

    private static boolean isResponsive(Attachment worker) {
        return worker.suspendedUntilNanos == 0 && !worker.closing;
    }

    void resume(Attachment worker) {
        worker.suspendedUntilNanos = 0;
        offer(worker);
    }

    /**
     * Whether another worker has received all of its leases, and could take more. Otherwise it asks them for credit,
     * which an idle worker may have given to other shards.
     */
    boolean findReliefFor(Attachment worker) {
        List<Attachment> others = all.stream()
                .filter(other -> other != worker && other.arrivedLeaseId >= other.lastLeaseId)
                .toList();
        if (others.stream().anyMatch(Attachment::canTake)) {
            return true;
        }
        others.stream().filter(other -> other.credit == 0).forEach(Workers::askForCredit);
        return false;
    }

    void limitBytes(Attachment worker, long leasedBytesLimit) {
        worker.leasedBytesLimit = leasedBytesLimit;
        offer(worker);
    }

    private void offer(Attachment worker) {
        if (!worker.queued && worker.canTake()) {
            worker.queued = true;
            rotation.add(worker);
        }
    }

    /** The worker whose turn it is; null if none can take a message. */
    @Nullable
    Attachment next() {
        while (!rotation.isEmpty() && !rotation.element().canTake()) {
            rotation.remove().queued = false;
        }
        return rotation.peek();
    }

    /** Gives the turn to an idle worker that responds faster than the one that {@link #next} has returned, if any. */
    Attachment promoteFastest() {
        Attachment fastest = rotation.element();
        for (Attachment worker : rotation) {
            if (worker.inFlight == 0 && worker.responseNanos < fastest.responseNanos && worker.canTake()) {
                fastest = worker;
            }
        }
        rotation.remove(fastest);
        rotation.addFirst(fastest);
        return fastest;
    }

    /**
     * How many messages of one channel a worker should get. The credit is spread over the ready channels, so that they
     * run in parallel. No channel gets more than half of what a worker takes at once.
     */
    int leaseSize(Attachment worker, int readyChannels) {
        long capacity = (long) worker.credit + worker.inFlight;
        long size = Math.min(Math.max(credit / readyChannels, capacity / BATCH_SHARE), (capacity + 1) / 2);
        return (int) Math.max(1, Math.min(size, Math.min(worker.credit, DispatchLimits.LEASE_MESSAGES_MAX)));
    }

    /** Gives a lease to the worker whose turn it is, and ends its turn. */
    void give(Attachment worker, Lease lease) {
        if (worker.unsent.isEmpty()) {
            served.add(worker);
        }
        worker.unsent.add(lease);
        worker.leasedBytes += lease.bytes();
        rotation.remove().queued = false;
        addCredit(worker, -lease.credit());
    }

    void sendLeases() {
        for (Attachment worker : served) {
            List<Lease> leases = worker.unsent;
            worker.unsent = new ArrayList<>();
            worker.listener.leased(leases);
            if (worker.shortOfCredit) {
                worker.shortOfCredit = false;
                askForCredit(worker);
            }
        }
        served.clear();
    }

    /** Tells the workers without credit that messages are waiting. */
    void tellStarved() {
        if (mayHaveStarved) {
            mayHaveStarved = false;
            for (Attachment worker : all) {
                if (worker.credit == 0) {
                    askForCredit(worker);
                }
            }
        }
    }

    private static void askForCredit(Attachment worker) {
        if (!worker.toldStarved && !worker.closing) {
            worker.toldStarved = true;
            worker.listener.starved();
        }
    }
}
