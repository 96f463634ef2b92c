package dev.skein.server.messaging.fanout;

import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.Position;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.Mutation;
import dev.skein.replication.RemovalGrace;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The newest messages of a channel, ephemeral ones in place. Thread-safe: a short lock, never held across a call elsewhere.
 *
 * <p>Every entry has a slot number that grows by one. A reader keeps the slot it wants next; when that has left the ring the
 * reader must go to the store and may {@link #join} again later.
 *
 * <p>Invariant: the ring holds every stored message with a serial from {@code coveredFrom} to {@code lastSerial}. Ephemeral
 * messages share a serial with the stored message they came after; the log time tells which of them a source that is behind the
 * one before it repeats.
 *
 * <p>Nothing is handed out once it has expired: it leaves the ring with everything before it, and the store tells the gap. So does a
 * deleted message, and a trimmed or superseded one after its {@link RemovalGrace}.
 *
 * <p>For a {@link #filtered} ring, all of this holds of the messages that pass its test.
 */
final class TailRing {

    /** Returned by {@link #join} when the wanted serial isn't covered. */
    static final long NOT_COVERED = -1;

    private final int messagesMax;
    private final long bytesMax;
    private final RingBudget budget;
    private final TimeSource time;

    private final Predicate<TailMessage> keeps;
    private final MessageQueue entries = new MessageQueue();
    private long firstSlot;
    private long bytes;
    private boolean started;
    private boolean closed;
    private volatile long epoch;
    private long lastSerial;
    private long coveredFrom;

    /** Log time of the newest entry. */
    private long newestMillis;

    /** A source has come after another and has shown nothing new yet. */
    private boolean repeating;

    /** The source has started and misses nothing, so a hole means that the channel's serials jumped. */
    private boolean exact;

    // The last such jump: no message ever had a serial in this range.
    private long unusedFrom;
    private long unusedTo = -1;

    /** Messages up to this serial may have been trimmed or superseded. */
    private long outdatedThrough;

    /** Nothing in the ring expires before this. */
    private long soonestExpiry = Long.MAX_VALUE;

    /** Of the batch that is being appended. */
    private Growth growth = Growth.NONE;

    /** What a batch has brought a ring's readers. */
    enum Growth {
        NONE,
        EPHEMERAL,
        /** Stored messages, in the ring or only in the store. */
        STORED
    }

    TailRing(int messagesMax, long bytesMax, RingBudget budget, TimeSource time) {
        this(messagesMax, bytesMax, budget, time, every -> true);
    }

    private TailRing(int messagesMax, long bytesMax, RingBudget budget, TimeSource time, Predicate<TailMessage> keeps) {
        this.keeps = keeps;
        this.messagesMax = messagesMax;
        this.bytesMax = bytesMax;
        this.budget = budget;
        this.time = time;
    }

    /** A ring that continues from this one's state, and holds only the messages that pass a test. */
    synchronized TailRing filtered(Predicate<TailMessage> test) {
        TailRing copy = new TailRing(messagesMax, bytesMax, budget, time, test);
        copy.startFrom(this);
        return copy;
    }

    private synchronized void startFrom(TailRing all) {
        closed = all.closed;
        if (all.started) {
            restart(all.epoch, all.coveredFrom - 1);
            for (int number = 0; number < all.entries.size(); number++) {
                append(all.epoch, all.entries.get(number), all.entries.addedNanos(number));
            }
            lastSerial = all.lastSerial;
            outdatedThrough = all.outdatedThrough;
            repeating = all.repeating;
            exact = all.exact;
        }
    }

    /** A source follows from this extent on. */
    synchronized void started(ChannelExtent extent) {
        if (closed) {
            return;
        }
        if (!started || differs(extent.epoch()) || extent.lastSerial() > lastSerial) {
            restart(extent.epoch(), extent.lastSerial());
        }
        // This source does not report deletions from before its start.
        dropThrough(extent.lastSerial());
        epoch = extent.epoch() == 0 ? epoch : extent.epoch();
        repeating = true;
        exact = true;
    }

    /** The shard has removed earlier messages. */
    synchronized void removed(HistoryGap gap) {
        if (RemovalGrace.appliesTo(gap.getCause())) {
            outdatedThrough = Math.max(outdatedThrough, gap.getLastSerial());
        } else if (!Mutation.DELETED_STAYS_CACHED.isOn()) {
            dropThrough(gap.getLastSerial());
        }
    }

    /** A new reader must take the messages up to this serial from the store, which knows the removed ones. */
    synchronized long outdatedThrough() {
        return outdatedThrough;
    }

    /** The source is gone; messages and removals may be missed until the next one has started. */
    synchronized void interrupted() {
        exact = false;
        outdatedThrough = Math.max(outdatedThrough, lastSerial);
    }

    /** Whether the channel was seen to jump over these serials, as it does after its shard has forgotten channels. */
    synchronized boolean wereUnused(long first, long last) {
        return unusedFrom <= first && last <= unusedTo;
    }

    /** New messages. What the ring has already is dropped; what leaves a hole empties it first. */
    synchronized Growth append(TailBatch batch) {
        if (closed) {
            return Growth.NONE;
        }
        growth = Growth.NONE;
        if (differs(batch.epoch())) {
            started = false;
        }
        long nowNanos = time.nanoTime();
        for (TailMessage each : batch.messages()) {
            append(batch.epoch(), each, nowNanos);
        }
        epoch = batch.epoch();
        evict();
        return growth;
    }

    /**
     * Where a reader that wants {@code nextSerial} enters the ring.
     *
     * @param attachSlot ephemeral messages before this slot aren't for the reader
     * @return a slot, or {@link #NOT_COVERED}
     */
    synchronized long join(long nextSerial, long attachSlot) {
        dropUnreadable();
        if (!started || nextSerial < coveredFrom) {
            return NOT_COVERED;
        }
        int number = firstFrom(nextSerial - 1);
        while (number < entries.size() && !isWanted(number, nextSerial, attachSlot)) {
            number++;
        }
        return firstSlot + number;
    }

    /** Where somebody goes on who has seen everything up to a position; null when the ring can't tell. */
    synchronized @Nullable StartPoint after(Position seen) {
        dropUnreadable();
        long next = StartResolver.nextAfter(seen.getSerial());
        boolean known =
                started && epoch != 0 && epoch == seen.getEpoch() && next >= coveredFrom && next <= lastSerial + 1;
        return known ? new StartPoint(epoch, next, lastSerial) : null;
    }

    private boolean isWanted(int number, long nextSerial, long attachSlot) {
        TailMessage each = entries.get(number);
        return each.ephemeral()
                ? firstSlot + number >= attachSlot && each.serial() >= nextSerial - 1
                : each.serial() >= nextSerial;
    }

    /** The first entry with at least that serial; serials never fall. */
    private int firstFrom(long serial) {
        int low = 0;
        int high = entries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).serial() < serial) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Entries from a slot on; {@code lost} when the slot has left the ring. */
    synchronized Slice take(long slot, int countMax, long sliceBytesMax) {
        dropUnreadable();
        if (slot < firstSlot) {
            return Slice.LOST;
        }
        int from = (int) Math.min(slot - firstSlot, entries.size());
        int until = Math.min(entries.size(), from + Math.min(countMax, entries.size()));
        List<TailMessage> taken = new ArrayList<>(until - from);
        long size = 0;
        for (int number = from; number < until; number++) {
            TailMessage each = entries.get(number);
            size += each.encoded().size();
            if (!taken.isEmpty() && size > sliceBytesMax) {
                break;
            }
            taken.add(each);
        }
        return new Slice(
                false,
                epoch,
                taken,
                from + taken.size() == entries.size() ? lastSerial : 0,
                taken.isEmpty() ? 0 : entries.addedNanos(from + taken.size() - 1));
    }

    /** Whether it has started, and has not reached this serial. */
    synchronized boolean endsBefore(long serial) {
        return started && lastSerial < serial;
    }

    synchronized long lastSerial() {
        return lastSerial;
    }

    /** The slot after the newest entry. */
    synchronized long endSlot() {
        return firstSlot + entries.size();
    }

    long epoch() {
        return epoch;
    }

    synchronized boolean isStarted() {
        return started;
    }

    /** Gives all memory back, for good. */
    synchronized void close() {
        closed = true;
        started = false;
        drop(entries.size());
    }

    /** Gives back what is more than its share, so that rings which come later have room, too. */
    synchronized void shrink(long share) {
        dropUnreadable();
        while (bytes > share) {
            drop(1);
        }
    }

    private void append(long batchEpoch, TailMessage each, long nowNanos) {
        if (!started) {
            restart(batchEpoch, each.ephemeral() ? each.serial() : each.serial() - 1);
        }
        boolean logged = !each.ephemeral() || !each.stored().getUnlogged();
        if (each.ephemeral()
                ? each.serial() < lastSerial || (logged && isRepeated(each))
                : each.serial() <= lastSerial) {
            return;
        }
        repeating &= !logged;
        long before = each.ephemeral() ? each.serial() : each.serial() - 1;
        if (before > lastSerial) {
            if (exact) {
                unusedFrom = lastSerial == unusedTo ? unusedFrom : lastSerial + 1;
                unusedTo = before;
            }
            restart(batchEpoch, before);
        }
        if (keeps.test(each)) {
            growth = each.ephemeral() && growth != Growth.STORED ? Growth.EPHEMERAL : Growth.STORED;
            entries.add(each, nowNanos);
            soonestExpiry = Math.min(soonestExpiry, each.expiresMillis());
            add(each.encoded().size());
        }
        lastSerial = each.serial();
        newestMillis = logged ? each.timeMillis() : newestMillis;
    }

    /** Log time never goes back, so what is older was here before. Within a millisecond the bytes tell, and only after a change of source. */
    private boolean isRepeated(TailMessage ephemeral) {
        if (ephemeral.serial() > lastSerial || ephemeral.timeMillis() > newestMillis) {
            return false;
        }
        return ephemeral.timeMillis() < newestMillis || repeating && isAmongTheNewest(ephemeral);
    }

    private boolean isAmongTheNewest(TailMessage ephemeral) {
        for (int number = entries.size() - 1; number >= 0; number--) {
            TailMessage each = entries.get(number);
            if (each.timeMillis() < newestMillis) {
                return false;
            }
            if (each.encoded().equals(ephemeral.encoded())) {
                return true;
            }
        }
        return false;
    }

    /** Empties the ring. The slot numbers skip one, so that a reader at the end notices. */
    private void restart(long newEpoch, long serial) {
        drop(entries.size());
        firstSlot++;
        growth = Growth.STORED;
        started = true;
        epoch = newEpoch;
        outdatedThrough = 0;
        lastSerial = serial;
        coveredFrom = serial + 1;
        newestMillis = 0;
    }

    private void evict() {
        while (entries.size() > 0
                && (entries.size() > messagesMax || bytes > bytesMax || budget.exceeded(entries.size() == 1))) {
            drop(1);
        }
    }

    private void dropUnreadable() {
        dropExpired();
        while (coveredFrom <= outdatedThrough
                && entries.size() > 0
                && time.nanoTime() - entries.addedNanos(0) > RemovalGrace.NANOS) {
            drop(1);
        }
    }

    private void dropExpired() {
        if (soonestExpiry == Long.MAX_VALUE || time.wallMillis() < soonestExpiry) {
            return;
        }
        long now = time.wallMillis();
        int gone = 0;
        soonestExpiry = Long.MAX_VALUE;
        for (int number = 0; number < entries.size(); number++) {
            TailMessage each = entries.get(number);
            if (each.expiresMillis() <= now) {
                gone = number + 1;
                soonestExpiry = Long.MAX_VALUE;
            } else {
                soonestExpiry = Math.min(soonestExpiry, each.expiresMillis());
            }
        }
        drop(gone);
    }

    /** Drops the stored messages up to a serial, and the ephemeral ones among them. */
    private void dropThrough(long serial) {
        int count = firstFrom(serial + 1);
        while (count > 0 && entries.get(count - 1).ephemeral()) {
            count--;
        }
        drop(count);
    }

    private void drop(int count) {
        for (int i = 0; i < count; i++) {
            TailMessage gone = entries.remove();
            firstSlot++;
            add(-gone.encoded().size());
            if (!gone.ephemeral()) {
                coveredFrom = gone.serial() + 1;
            }
        }
    }

    private void add(long size) {
        bytes += size;
        budget.add(size);
    }

    private boolean differs(long otherEpoch) {
        return started && epoch != 0 && otherEpoch != 0 && epoch != otherEpoch;
    }

    /**
     * Part of the ring.
     *
     * @param lost the wanted slot has left the ring
     * @param epoch of the messages
     * @param messages in order; empty at the end of the ring
     * @param lastSerial the ring's, if the slice reaches its end; otherwise 0
     * @param arrivedNanos when its newest message entered the ring
     */
    record Slice(boolean lost, long epoch, List<TailMessage> messages, long lastSerial, long arrivedNanos) {

        static final Slice LOST = new Slice(true, 0, List.of(), 0, 0);
    }
}
