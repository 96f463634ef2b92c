package dev.skein.replication.dispatch;

import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.LeasedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Grants and ends a group's leases. A call for a lease that has ended changes nothing, which fences its worker. */
final class Leases {

    private static final Duration BACKOFF = Duration.ofMillis(-1);

    /** Looking for expired leases visits all of them, so it is not done more often than this. */
    private static final long EXPIRY_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** What a lease's end affects. */
    record Parts(
            Window window, Workers workers, Commits commits, Failures failures, LossReports losses, Timers timers) {}

    private final Dispatcher.Host host;
    private final long leaseNanos;
    private final Window window;
    private final Workers workers;
    private final Commits commits;
    private final Failures failures;
    private final LossReports losses;
    private final Timers timers;
    private long nextExpiryNanos = Long.MAX_VALUE;
    private int inFlight;

    Leases(Duration lease, Dispatcher.Host host, Parts parts) {
        this.host = host;
        this.leaseNanos = lease.toNanos();
        this.window = parts.window();
        this.workers = parts.workers();
        this.commits = parts.commits();
        this.failures = parts.failures();
        this.losses = parts.losses();
        this.timers = parts.timers();
    }

    int inFlight() {
        return inFlight;
    }

    void grant(Attachment worker, List<Slot> slots, List<LeasedMessage> messages) {
        for (Slot slot : slots) {
            worker.bytes += slot.bytes;
        }
        worker.inFlight += slots.size();
        inFlight += slots.size();
        Slot first = slots.get(0);
        long id = hold(worker, slots, null);
        workers.give(
                worker, new Lease(id, first.channel.name, epoch(), first.attempts() + 1, messages, Optional.empty()));
    }

    void grant(Attachment worker, LossReports.Report report) {
        long id = hold(worker, List.of(), report);
        String channel = report.loss.getChannel();
        workers.give(
                worker, new Lease(id, channel, epoch(), report.attempts + 1, List.of(), Optional.of(report.gap())));
    }

    private long epoch() {
        return window.position().epoch();
    }

    private long hold(Attachment worker, List<Slot> slots, LossReports.@Nullable Report report) {
        HeldLease lease = new HeldLease(++worker.lastLeaseId, slots, report);
        worker.leases.put(lease.id, lease);
        setDeadline(lease, host.nanos() + leaseNanos);
        return lease.id;
    }

    private void setDeadline(HeldLease lease, long deadlineNanos) {
        lease.deadlineNanos = deadlineNanos;
        nextExpiryNanos = Math.min(nextExpiryNanos, deadlineNanos);
    }

    void acknowledge(Attachment worker, List<Ack> acks) {
        AckResult result = new AckResult(new ArrayList<>(acks.size()), new ArrayList<>());
        for (Ack ack : acks) {
            HeldLease lease = worker.leases.get(ack.lease());
            if (lease == null) {
                result.fenced().add(ack);
            } else {
                acknowledge(worker, lease, ack.throughSerial());
                result.confirmed().add(ack);
            }
        }
        workers.resume(worker);
        commits.whenStored(() -> worker.listener.acknowledged(result));
    }

    private void acknowledge(Attachment worker, HeldLease lease, long throughSerial) {
        int before = lease.acknowledged;
        while (lease.acknowledged < lease.slots.size() && lease.slots.get(lease.acknowledged).serial <= throughSerial) {
            Slot slot = lease.slots.get(lease.acknowledged++);
            letGo(worker, slot);
            window.done(slot);
        }
        if (lease.acknowledged > before) {
            ConsumerAdvance.Builder commit = commits.request();
            commit.setAcknowledged(commit.getAcknowledged() + lease.acknowledged - before);
        }
        if (lease.acknowledged < lease.slots.size()) {
            lease.deadlineNanos = Math.max(lease.deadlineNanos, host.nanos() + leaseNanos);
            return;
        }
        worker.leases.remove(lease.id);
        if (lease.report != null) {
            losses.acknowledge(lease.report);
        }
    }

    private void letGo(Attachment worker, Slot slot) {
        worker.bytes -= slot.bytes;
        worker.inFlight--;
        inFlight--;
    }

    void extend(Attachment worker, long id, Duration duration) {
        HeldLease lease = worker.leases.get(id);
        if (lease != null) {
            boolean standard = duration.isZero() || duration.isNegative();
            setDeadline(
                    lease,
                    host.nanos()
                            + (standard
                                    ? leaseNanos
                                    : failures.delay(1, duration).toNanos()));
        }
        workers.resume(worker);
    }

    void reject(Attachment worker, long id, Duration delay, String reason) {
        HeldLease lease = worker.leases.remove(id);
        if (lease != null) {
            fail(worker, lease, delay, reason);
        }
        workers.resume(worker);
    }

    void release(Attachment worker, long id) {
        HeldLease lease = worker.leases.remove(id);
        if (lease != null) {
            release(worker, lease);
        }
        workers.resume(worker);
    }

    /** Ends all leases of a worker that has left. */
    void endAll(Attachment worker, boolean failed) {
        List<HeldLease> leases = new ArrayList<>(worker.leases.values());
        worker.leases.clear();
        // Each lease goes back to the front of its channel, so the newest goes first.
        Collections.reverse(leases);
        for (HeldLease lease : leases) {
            if (failed) {
                fail(worker, lease, BACKOFF, "the worker was lost");
            } else {
                release(worker, lease);
            }
        }
    }

    private void release(Attachment worker, HeldLease lease) {
        if (lease.report != null) {
            losses.giveBack(lease.report);
            return;
        }
        List<Slot> open = lease.open();
        open.forEach(slot -> letGo(worker, slot));
        window.giveBack(open.get(0).channel, open);
    }

    private void fail(Attachment worker, HeldLease lease, Duration delay, String reason) {
        LossReports.Report report = lease.report;
        if (report == null) {
            List<Slot> open = lease.open();
            open.forEach(slot -> letGo(worker, slot));
            failures.fail(open.get(0), delay, reason);
            window.giveBack(open.get(0).channel, open.subList(1, open.size()));
        } else if (failures.isLast(++report.attempts)) {
            losses.acknowledge(report);
        } else {
            timers.after(failures.delay(report.attempts, delay).toNanos(), () -> losses.giveBack(report));
        }
    }

    /** Fails the leases that have run out. Returns when to call again. */
    long expire() {
        long now = host.nanos();
        if (now >= nextExpiryNanos) {
            nextExpiryNanos = Long.MAX_VALUE;
            workers.all().forEach(worker -> expire(worker, now));
            nextExpiryNanos = Math.max(nextExpiryNanos, now + EXPIRY_STEP_NANOS);
        }
        return nextExpiryNanos;
    }

    private void expire(Attachment worker, long now) {
        List<Long> expired = new ArrayList<>();
        for (Iterator<HeldLease> leases = worker.leases.values().iterator(); leases.hasNext(); ) {
            HeldLease lease = leases.next();
            if (now >= lease.deadlineNanos) {
                leases.remove();
                fail(worker, lease, BACKOFF, "the lease expired");
                expired.add(lease.id);
            } else {
                nextExpiryNanos = Math.min(nextExpiryNanos, lease.deadlineNanos);
            }
        }
        if (!expired.isEmpty()) {
            suspend(worker, now + leaseNanos);
            worker.listener.expired(expired);
        }
    }

    private void suspend(Attachment worker, long untilNanos) {
        if (!workers.suspend(worker, untilNanos)) {
            workers.resume(worker);
            return;
        }
        timers.after(leaseNanos, () -> {
            if (worker.suspendedUntilNanos == untilNanos) {
                workers.resume(worker);
            }
        });
    }
}
