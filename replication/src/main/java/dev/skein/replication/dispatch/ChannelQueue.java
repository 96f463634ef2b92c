package dev.skein.replication.dispatch;

import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.DoneSerials;
import dev.skein.proto.replication.v1.MessageRetry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One channel's messages that a group has yet to finish. Every message up to {@link #loadedThrough} is either done or
 * has a slot. The queue exists only while the channel has such work.
 */
final class ChannelQueue {

    static final long UNKNOWN = -1;

    /** Keeps a row within its size limit. Further failures of the channel are stored without their reason. */
    private static final int REASONS_MAX = 128;

    final String name;

    /** The slots that may be leased: redeliveries first, then the rest in serial order. */
    final ArrayDeque<Slot> waiting = new ArrayDeque<>(2);

    long loadedThrough;

    /** The last serial that the scan has passed. {@link #UNKNOWN} after loading a row. */
    long scannedThrough;

    /** Whether the scan may have passed messages after {@link #loadedThrough}. They are read by serial. */
    boolean behind;

    /** While it is behind: no message after {@link #loadedThrough} is older than this. */
    long behindMillis;

    /** How many of its {@link #unloaded} messages were no longer readable in the survey of this number. */
    long unreadable;

    long survey;

    /** Slots in all, and those of them that are leased or failed. */
    int slots;

    int held;

    /** The highest shard serial that is done or has failed. The row stays until the floor has reached it. */
    long settledShardSerial;

    /** The latest contiguous run of acknowledged serials. */
    long acknowledgedFrom;

    long acknowledgedThrough;

    /** Whether the channel needs a row, whether one was proposed, and whether that one is outdated. */
    boolean hasRow;

    boolean stored;
    boolean dirty;

    /** Whether it is in the window's queue of ready channels. */
    boolean queued;

    /** In an ordered group: whether its last lease left messages waiting. */
    boolean lagging;

    @Nullable
    Slot first;

    @Nullable
    Slot last;

    private long highestDone;
    private long highestFailed;

    // From the stored row: ranges that are done (first serial to last), and failures that have no slot yet.
    private NavigableMap<Long, Long> storedDone = Collections.emptyNavigableMap();
    private NavigableMap<Long, MessageRetry> storedRetries = Collections.emptyNavigableMap();

    /** The stored failures that are retried as soon as they have a slot. */
    private Set<Long> storedEarly = Set.of();

    /** A channel whose messages before this serial are done. */
    ChannelQueue(String name, long firstSerial) {
        this.name = name;
        this.loadedThrough = firstSerial - 1;
    }

    static ChannelQueue of(ChannelProgress row) {
        ChannelQueue channel = new ChannelQueue(row.getChannel(), row.getDoneThrough() + 1);
        channel.scannedThrough = UNKNOWN;
        channel.behind = true;
        channel.behindMillis = row.getTimeMs();
        channel.settledShardSerial = row.getShardSerial();
        channel.hasRow = true;
        channel.stored = true;
        if (row.getDoneAheadCount() + row.getRetriesCount() > 0) {
            channel.storedEarly = new HashSet<>();
            channel.storedDone = new TreeMap<>();
            channel.storedRetries = new TreeMap<>();
            row.getDoneAheadList().forEach(range -> channel.storedDone.put(range.getFirst(), range.getLast()));
            row.getRetriesList().forEach(retry -> channel.storedRetries.put(retry.getSerial(), retry));
        }
        return channel;
    }

    boolean isIdle() {
        return first == null && !behind;
    }

    /** Whether messages may be waiting for a lease, in the buffer or in the log. */
    boolean hasWaiting() {
        return behind || !waiting.isEmpty();
    }

    boolean hasStoredRetries() {
        return !storedRetries.isEmpty();
    }

    /** Adds the next message, with its stored failures. Returns null if it is done already. */
    @Nullable
    Slot load(long serial, long shardSerial, long timeMillis) {
        MessageRetry retry = hasStoredRetries() ? storedRetries.get(serial) : null;
        skipThrough(serial);
        Map.Entry<Long, Long> done = storedDone.floorEntry(serial);
        if (done != null && serial <= done.getValue()) {
            return null;
        }
        Slot slot = new Slot(this, serial, shardSerial, timeMillis);
        if (retry != null) {
            failed(slot, retry);
            slot.early = storedEarly.remove(serial);
        }
        slot.previous = last;
        if (last == null) {
            first = slot;
        } else {
            last.next = slot;
        }
        last = slot;
        slots++;
        return slot;
    }

    /** Passes serials that have no message any more. */
    void skipThrough(long serial) {
        loadedThrough = Math.max(loadedThrough, serial);
        if (hasStoredRetries()) {
            storedRetries.headMap(loadedThrough, true).clear();
        }
    }

    /** Records that a message was acknowledged or dead-lettered. */
    void done(Slot slot) {
        highestDone = Math.max(highestDone, slot.serial);
        if (slot.serial != acknowledgedThrough + 1) {
            acknowledgedFrom = slot.serial;
        }
        acknowledgedThrough = slot.serial;
    }

    void failed(Slot slot, MessageRetry retry) {
        slot.retry = retry;
        highestFailed = Math.max(highestFailed, slot.serial);
    }

    /** Whether the slot can be forgotten and read again later, provided that it is the last one. */
    boolean canUnload(Slot slot) {
        return slot.state == Slot.State.WAITING && slot.retry == null && slot.serial > highestDone;
    }

    void unlink(Slot slot) {
        if (slot.previous == null) {
            first = slot.next;
        } else {
            slot.previous.next = slot.next;
        }
        if (slot.next == null) {
            last = slot.previous;
        } else {
            slot.next.previous = slot.previous;
        }
        slot.previous = null;
        slot.next = null;
        slots--;
    }

    /** Messages that the scan has passed, that are not done and have no slot. Needs {@link #scannedThrough}. */
    long unloaded() {
        return unloaded((from, through) -> through - from + 1);
    }

    /** The same, with a function that counts the messages in a range of serials. */
    long unloaded(LongBinaryOperator messages) {
        if (!behind) {
            return 0;
        }
        long count = 0;
        long from = loadedThrough + 1;
        for (Map.Entry<Long, Long> done : storedDone.entrySet()) {
            long through = Math.min(done.getKey() - 1, scannedThrough);
            count += from <= through ? messages.applyAsLong(from, through) : 0;
            from = Math.max(from, done.getValue() + 1);
        }
        return count + (from <= scannedThrough ? messages.applyAsLong(from, scannedThrough) : 0);
    }

    /** A message that has failed and is not done. It has no slot until this dispatcher has read it. */
    record Failure(
            ChannelQueue channel,
            MessageRetry retry,
            @Nullable Slot slot) {}

    List<Failure> failures() {
        List<Failure> failures = new ArrayList<>();
        for (Slot slot = first; slot != null && slot.serial <= highestFailed; slot = slot.next) {
            if (slot.retry != null && !slot.removed) {
                failures.add(new Failure(this, slot.retry, slot));
            }
        }
        storedRetries.values().forEach(retry -> failures.add(new Failure(this, retry, null)));
        return failures;
    }

    void retryWhenLoaded(long serial) {
        storedEarly.add(serial);
    }

    void replaceStored(MessageRetry retry) {
        storedRetries.put(retry.getSerial(), retry);
    }

    /** Drops the stored failures in a range of serials. Returns whether there were any. */
    boolean removeStored(long from, long through) {
        return hasStoredRetries() && storedRetries.keySet().removeIf(serial -> from <= serial && serial <= through);
    }

    /** Log time of the first message that is not done, or a lower bound. */
    long oldestMillis() {
        return first == null ? behindMillis : first.timeMillis;
    }

    /** The channel's progress. It is exact wherever the group's floor is. */
    ChannelProgress row() {
        long doneThrough = first == null ? loadedThrough : first.serial - 1;
        ChannelProgress.Builder row = ChannelProgress.newBuilder()
                .setChannel(name)
                .setDoneThrough(doneThrough)
                .setShardSerial(settledShardSerial)
                .setTimeMs(oldestMillis());
        long touched = Math.max(highestDone, highestFailed);
        for (Slot slot = first; slot != null && slot.serial <= touched; slot = slot.next) {
            if (slot.retry != null) {
                addRetry(row, slot.retry);
            }
            long nextOpen = slot.next == null ? loadedThrough + 1 : slot.next.serial;
            addDone(row, slot.serial + 1, Math.min(nextOpen - 1, highestDone));
        }
        long described = Math.max(doneThrough, highestDone);
        storedDone.forEach((from, through) -> addDone(row, Math.max(from, described + 1), through));
        storedRetries.values().forEach(retry -> addRetry(row, retry));
        return row.build();
    }

    private static void addDone(ChannelProgress.Builder row, long from, long through) {
        if (from <= through) {
            row.addDoneAhead(DoneSerials.newBuilder().setFirst(from).setLast(through));
        }
    }

    private static void addRetry(ChannelProgress.Builder row, MessageRetry retry) {
        row.addRetries(
                row.getRetriesCount() < REASONS_MAX
                        ? retry
                        : retry.toBuilder().clearReason().build());
    }
}
