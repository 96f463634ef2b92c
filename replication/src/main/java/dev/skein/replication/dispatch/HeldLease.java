package dev.skein.replication.dispatch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A lease as the leader keeps it: messages of one channel, or one gap. */
final class HeldLease {

    final Attachment worker;
    final long id;
    final List<Slot> slots;
    final LossReports.@Nullable Report report;

    /** The slots before this one are acknowledged. */
    int acknowledged;

    long grantedNanos;
    long deadlineNanos;

    /** When the next of its messages expires. */
    long expiresMillis = Long.MAX_VALUE;

    boolean suspect;

    HeldLease(Attachment worker, long id, List<Slot> slots, LossReports.@Nullable Report report) {
        this.worker = worker;
        this.id = id;
        this.slots = slots;
        this.report = report;
    }

    boolean isInTransit() {
        return id > worker.arrivedLeaseId;
    }

    List<Slot> open() {
        return slots.subList(acknowledged, slots.size());
    }

    /** Tells the worker of each open message that was removed, once. */
    void markRemoved(Predicate<Slot> isRemoved) {
        List<Long> serials = new ArrayList<>();
        expiresMillis = Long.MAX_VALUE;
        for (Slot slot : open()) {
            if (!slot.removed && isRemoved.test(slot)) {
                slot.removed = true;
                serials.add(slot.serial);
            } else if (!slot.removed) {
                expiresMillis = Math.min(expiresMillis, slot.expiresMillis);
            }
        }
        if (!serials.isEmpty()) {
            worker.listener.removed(id, serials);
        }
    }
}
