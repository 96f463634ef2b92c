package dev.skein.replication.dispatch;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.LeasedMessage;
import dev.skein.replication.consumer.ShardWorker;
import dev.skein.replication.dispatch.Failures.Cause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Grants and ends a group's leases. A call for a lease that has ended changes nothing, which fences its worker. */
final class Leases {

    private static final Duration BACKOFF = Duration.ofMillis(-1);

    /** Looking for expired leases visits all of them, so it is not done more often than this. */
    private static final long EXPIRY_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How often a lease is looked at again that is still in transit after its time. */
    private static final long TRANSIT_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A lease may be in transit for its lease time, and at least so long. A paced link needs less than half of it. */
    private static final long TRANSIT_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    /** What a lease's end affects. */
    record Parts(
            Window window, Workers workers, Commits commits, Failures failures, LossReports losses, Timers timers) {}

    private final Dispatcher.Host host;

    private final Window window;
    private final Workers workers;
    private final Commits commits;
    private final Failures failures;
    private final LossReports losses;
    private final Timers timers;
    private long nextExpiryNanos = Long.MAX_VALUE;
    private int inFlight;

    Leases(Dispatcher.Host host, Parts parts) {
        this.host = host;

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
        HeldLease lease = hold(worker, slots, null);
        for (Slot slot : slots) {
            worker.bytes += slot.bytes;
            slot.lease = lease;
            lease.expiresMillis = Math.min(lease.expiresMillis, slot.expiresMillis);
        }
        watch(lease);
        worker.inFlight += slots.size();
        inFlight += slots.size();
        Slot first = slots.get(0);
        lease.suspect = failures.isSuspect(first);
        give(lease, first.channel.name, first.attempts(), messages);
    }

    void grant(Attachment worker, LossReports.Report report) {
        give(hold(worker, List.of(), report), report.loss.getChannel(), report.attempts, List.of());
    }

    private void give(HeldLease lease, String channel, int attempts, List<LeasedMessage> messages) {
        long generation = host.spec().generation();
        long epoch = window.position().epoch();
        Optional<HistoryGap> gap = Optional.ofNullable(lease.report).map(LossReports.Report::gap);
        workers.give(
                lease.worker,
                new Lease(lease.id, channel, epoch, attempts + 1, messages, gap, generation, lease.suspect));
    }

    private long leaseNanos(Attachment worker) {
        return Math.max(host.spec().lease().toNanos(), worker.leaseNanosMin);
    }

    private HeldLease hold(Attachment worker, List<Slot> slots, LossReports.@Nullable Report report) {
        HeldLease lease = new HeldLease(worker, ++worker.lastLeaseId, slots, report);
        worker.leases.put(lease.id, lease);
        worker.responseNanos = Long.MAX_VALUE;
        lease.grantedNanos = host.nanos();
        setDeadline(lease, lease.grantedNanos + leaseNanos(worker));
        return lease;
    }

    private void setDeadline(HeldLease lease, long deadlineNanos) {
        lease.deadlineNanos = deadlineNanos;
        watch(lease);
    }

    /** Lets {@link #expire} run when the lease or one of its messages expires. */
    private void watch(HeldLease lease) {
        long nanos = lease.deadlineNanos - host.nanos();
        if (lease.expiresMillis != Long.MAX_VALUE) {
            nanos = Math.min(nanos, TimeUnit.MILLISECONDS.toNanos(lease.expiresMillis - host.wallMillis()));
        }
        nextExpiryNanos = Math.min(nextExpiryNanos, host.nanos() + nanos);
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
        if (before == 0) {
            worker.responseNanos = host.nanos() - lease.grantedNanos;
        }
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
            lease.deadlineNanos = Math.max(lease.deadlineNanos, host.nanos() + leaseNanos(worker));
            return;
        }
        worker.leases.remove(lease.id);
        if (lease.report != null) {
            losses.acknowledge(lease.report);
        }
    }

    private void letGo(Attachment worker, Slot slot) {
        slot.lease = null;
        worker.bytes -= slot.bytes;
        worker.inFlight--;
        inFlight--;
    }

    void extend(Attachment worker, long id, Duration duration) {
        HeldLease lease = worker.leases.get(id);
        // A worker does not start on what it has not reported, and the report restarts the lease.
        if (lease != null && !lease.isInTransit()) {
            boolean standard = duration.isZero() || duration.isNegative();
            setDeadline(
                    lease,
                    host.nanos()
                            + (standard
                                    ? leaseNanos(worker)
                                    : failures.delay(1, duration).toNanos()));
        }
        workers.resume(worker);
    }

    /** See {@link ShardWorker#arrived}. */
    void arrived(Attachment worker, long id, long bytesLimit) {
        long through = Math.min(id, worker.lastLeaseId);
        for (long each = through; each > worker.arrivedLeaseId; each--) {
            HeldLease lease = worker.leases.get(each);
            if (lease != null) {
                lease.deadlineNanos = Math.max(lease.deadlineNanos, host.nanos() + leaseNanos(worker));
            }
        }
        worker.arrivedLeaseId = Math.max(0, through);
        workers.limitBytes(worker, bytesLimit);
    }

    void reject(Attachment worker, long id, Duration delay, String reason) {
        HeldLease lease = worker.leases.remove(id);
        if (lease != null) {
            boolean lost = lease.suspect && reason.equals(ShardWorker.WORKER_LOST);
            fail(lease, lost ? Cause.INTERRUPTED_ALONE : Cause.REJECTED, delay, reason);
        }
        workers.resume(worker);
    }

    void release(Attachment worker, long id, Duration delay) {
        HeldLease lease = worker.leases.remove(id);
        if (lease != null) {
            release(lease, delay);
        }
        workers.resume(worker);
    }

    /** Takes a lease from its worker without a failure. */
    void revoke(HeldLease lease) {
        lease.worker.leases.remove(lease.id);
        release(lease, Duration.ZERO);
        lease.worker.listener.expired(List.of(lease.id));
    }

    /** Ends all leases of a worker that has left. */
    void endAll(Attachment worker, boolean failed) {
        List<HeldLease> leases = new ArrayList<>(worker.leases.values());
        worker.leases.clear();
        // Each lease goes back to the front of its channel, so the newest goes first.
        Collections.reverse(leases);
        for (HeldLease lease : leases) {
            if (failed) {
                // Only its node knows whether a suspect had reached the worker, and has rejected it if so.
                fail(lease, Cause.INTERRUPTED, BACKOFF, ShardWorker.WORKER_LOST);
            } else {
                release(lease, Duration.ZERO);
            }
        }
    }

    private void release(HeldLease lease, Duration delay) {
        LossReports.Report report = lease.report;
        if (report != null) {
            timers.after(delay.toNanos(), () -> losses.giveBack(report));
            return;
        }
        end(lease, delay.isZero() ? null : first -> failures.release(first, delay));
    }

    /**
     * Returns a lease's open messages to their channel, except for those that were removed.
     *
     * @param holdBack takes the first message instead, unless that was removed
     */
    private void end(HeldLease lease, @Nullable Consumer<Slot> holdBack) {
        Slot first = lease.open().get(0);
        List<Slot> returned = new ArrayList<>();
        for (Slot slot : lease.open()) {
            letGo(lease.worker, slot);
            if (slot.removed) {
                window.skip(slot);
            } else if (slot == first && holdBack != null) {
                holdBack.accept(slot);
            } else {
                returned.add(slot);
            }
        }
        window.giveBack(first.channel, returned);
    }

    private void fail(HeldLease lease, Cause cause, Duration delay, String reason) {
        LossReports.Report report = lease.report;
        if (report == null) {
            end(lease, first -> failures.fail(first, cause, delay, reason));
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
        long nowMillis = host.wallMillis();
        List<Long> expired = new ArrayList<>();
        boolean stuckInTransit = false;
        for (Iterator<HeldLease> leases = worker.leases.values().iterator(); leases.hasNext(); ) {
            HeldLease lease = leases.next();
            if (now >= lease.deadlineNanos && lease.isInTransit()) {
                lease.deadlineNanos = now + TRANSIT_CHECK_NANOS;
                stuckInTransit |= now - lease.grantedNanos >= TRANSIT_NANOS_MIN;
            }
            if (now >= lease.deadlineNanos) {
                leases.remove();
                fail(lease, lease.suspect ? Cause.INTERRUPTED_ALONE : Cause.INTERRUPTED, BACKOFF, "the lease expired");
                expired.add(lease.id);
            } else {
                if (nowMillis >= lease.expiresMillis) {
                    lease.markRemoved(slot -> nowMillis >= slot.expiresMillis);
                }
                watch(lease);
            }
        }
        if (stuckInTransit) {
            revokeBacklogInTransit(worker);
        }
        if (!expired.isEmpty()) {
            suspend(worker, now + leaseNanos(worker));
            worker.listener.expired(expired);
        }
    }

    /** A single lease stays, or two slow workers could take a large message from each other for ever. */
    private void revokeBacklogInTransit(Attachment worker) {
        List<HeldLease> inTransit = new ArrayList<>(worker.leases.values());
        inTransit.removeIf(lease -> !lease.isInTransit());
        if (inTransit.size() > 1 && workers.findReliefFor(worker)) {
            // Each lease goes back to the front of its channel, so the newest goes first.
            Collections.reverse(inTransit);
            inTransit.forEach(this::revoke);
        }
    }

    private void suspend(Attachment worker, long untilNanos) {
        if (!workers.suspend(worker, untilNanos)) {
            workers.resume(worker);
            return;
        }
        timers.after(leaseNanos(worker), () -> {
            if (worker.suspendedUntilNanos == untilNanos) {
                workers.resume(worker);
            }
        });
    }
}
