package dev.skein.replication.dispatch;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A lease as the leader keeps it: messages of one channel, or one gap. */
final class HeldLease {

    final long id;
    final List<Slot> slots;
    final LossReports.@Nullable Report report;

    /** The slots before this one are acknowledged. */
    int acknowledged;

    long deadlineNanos;

    HeldLease(long id, List<Slot> slots, LossReports.@Nullable Report report) {
        this.id = id;
        this.slots = slots;
        this.report = report;
    }

    List<Slot> open() {
        return slots.subList(acknowledged, slots.size());
    }
}
