package dev.skein.replication.dispatch;

import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.WorkerListener;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A worker as one shard's leader knows it. */
final class Attachment {

    final String name;
    final WorkerListener listener;
    final Map<Long, HeldLease> leases = new LinkedHashMap<>();

    /** The leases of this turn, which are sent together. */
    List<Lease> unsent = new ArrayList<>();

    long leaseNanosMin;
    long lastLeaseId;
    int credit;

    /** The messages in its leases, and their size. */
    int inFlight;

    long bytes;

    /** Later leases are in transit, and do not expire. Unlimited for a worker that reports no arrivals. */
    long arrivedLeaseId = Long.MAX_VALUE;

    /** The size of all its leases so far, and how far its link lets that grow. */
    long leasedBytes;

    long leasedBytesLimit = Long.MAX_VALUE;

    /** How soon it last began to acknowledge a lease: 0 before its first lease, and the maximum until it does. */
    long responseNanos;

    /** Whether it is in the rotation of workers that can take messages. */
    boolean queued;

    /** Whether it was told that messages wait, and has not given credit since. */
    boolean toldStarved;

    /** Whether a lease of this turn would have been larger with more credit. */
    boolean shortOfCredit;

    /** A worker that has let a lease expire gets no more until this time, or until it responds. 0: not suspended. */
    long suspendedUntilNanos;

    boolean closing;

    Attachment(String name, WorkerListener listener) {
        this.name = name;
        this.listener = listener;
    }

    boolean canTake() {
        return credit > 0
                && bytes < DispatchLimits.WORKER_BYTES_MAX
                && leasedBytes < leasedBytesLimit
                && suspendedUntilNanos == 0
                && !closing;
    }

    /** The next lease ends with the message that reaches this size. */
    long leaseBytesMax() {
        return Math.min(DispatchLimits.LEASE_BYTES_MAX, leasedBytesLimit - leasedBytes);
    }
}
