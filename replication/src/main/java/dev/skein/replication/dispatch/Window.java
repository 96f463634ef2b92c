package dev.skein.replication.dispatch;

import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.MessageRetry;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ScanEvent;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.TailMessage;
import dev.skein.replication.consumer.LeasedMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a group has read and not finished, by channel.
 *
 * <p>One scan in log order feeds all channels. A channel that cannot keep up, because it is failing, slow or hot, falls
 * behind: the scan passes its messages, and they are read by serial when their turn comes. So it blocks no other
 * channel, and its backlog costs neither memory nor rows.
 */
final class Window {

    static final int PAGE_MESSAGES = 4_096;

    /** A channel with this part of a full buffer is hot. Reading it by serial costs little more than the scan. */
    private static final int HOT_SHARE = 4;

    /** A channel with this part of a full buffer has a long backlog. */
    private static final int BACKLOG_SHARE = 128;

    final ChannelRows rows = new ChannelRows();

    private final GroupLog log;
    private final boolean ordered;
    private final Backlog backlog;
    private final Consumer<Slot> onStoredFailure;

    /** Channels that may have something to lease, in the order of their turns. */
    private final ArrayDeque<ChannelQueue> ready = new ArrayDeque<>();

    private ShardPosition position;
    private int bufferedMessages;
    private long bufferedBytes;

    /** @param onStoredFailure gets each slot that is loaded with failures from an earlier dispatcher */
    Window(GroupLog log, boolean ordered, ShardPosition floor, Backlog backlog, Consumer<Slot> onStoredFailure) {
        this.log = log;
        this.ordered = ordered;
        this.position = floor;
        this.backlog = backlog;
        this.onStoredFailure = onStoredFailure;
    }

    ChannelQueue restore(ChannelProgress row) {
        ChannelQueue channel = ChannelQueue.of(row);
        rows.add(channel);
        offer(channel);
        return channel;
    }

    /** How far the scan has come. */
    ShardPosition position() {
        return position;
    }

    int bufferedMessages() {
        return bufferedMessages;
    }

    boolean canScan() {
        return position.shardSerial() < log.end().shardSerial() && rows.all().size() < DispatchLimits.CHANNELS_MAX;
    }

    boolean hasRoom() {
        return bufferedMessages + PAGE_MESSAGES <= DispatchLimits.BUFFER_MESSAGES_MAX
                && bufferedBytes < log.bufferBytesMax();
    }

    private boolean isHalfFull() {
        return bufferedMessages > DispatchLimits.BUFFER_MESSAGES_MAX / 2 || bufferedBytes > log.bufferBytesMax() / 2;
    }

    /** Reads the next page of the log, with at most that many messages. */
    void scan(int messagesMax) {
        int room = DispatchLimits.CHANNELS_MAX - rows.all().size();
        ScanPage page = log.scan(position, Math.min(messagesMax, room));
        for (ScanEvent event : page.events()) {
            backlog.scanned(event);
            if (event instanceof ScanEvent.Message message) {
                scanned(message);
            }
        }
        position = page.next();
        rows.raiseFloor(position);
    }

    private void scanned(ScanEvent.Message event) {
        TailMessage message = event.message();
        ChannelQueue channel = rows.get(event.channel());
        if (channel == null) {
            channel = new ChannelQueue(event.channel(), message.serial());
            rows.add(channel);
        }
        channel.scannedThrough = message.serial();
        if (channel.behind || message.serial() <= channel.loadedThrough) {
            return;
        }
        if (isFailing(channel)) {
            fallBehind(channel, message.timeMillis());
            return;
        }
        Slot slot = load(channel, message, event.after().shardSerial());
        if (slot != null) {
            slot.index = event.after().index();
            rows.scanned(slot);
            offer(channel);
        }
    }

    private boolean isFailing(ChannelQueue channel) {
        return ordered && channel.first != null && channel.first.retry != null;
    }

    private void fallBehind(ChannelQueue channel, long timeMillis) {
        channel.behind = true;
        channel.behindMillis = timeMillis;
        if (!channel.hasRow) {
            rows.requireRow(channel);
        }
    }

    private @Nullable Slot load(ChannelQueue channel, TailMessage message, long shardSerial) {
        Slot slot = channel.load(message.serial(), shardSerial, message.timeMillis());
        if (slot != null && slot.retry != null) {
            slot.state = Slot.State.FAILED;
            slot.expiresMillis = message.expiresMillis();
            channel.held++;
            onStoredFailure.accept(slot);
        } else if (slot != null) {
            buffer(slot, message);
            channel.waiting.add(slot);
        }
        return slot;
    }

    private void buffer(Slot slot, TailMessage message) {
        slot.encoded = message.encoded();
        slot.expiresMillis = message.expiresMillis();
        slot.bytes = message.encoded().size();
        bufferedMessages++;
        bufferedBytes += slot.bytes;
    }

    /** Reads the next messages of a channel that is behind, but none that the scan has yet to pass. */
    void catchUp(ChannelQueue channel, int messagesMax) {
        if (!channel.behind || isFailing(channel)) {
            return;
        }
        ChannelPage page = log.read(channel.name, channel.loadedThrough + 1, messagesMax);
        long through = page.nextSerial() == 0 ? page.extent().lastSerial() : page.nextSerial() - 1;
        boolean more = page.nextSerial() != 0;
        for (TailMessage message : page.messages()) {
            long shardSerial = GroupLog.shardSerial(message);
            if (shardSerial > position.shardSerial() || isFailing(channel)) {
                through = message.serial() - 1;
                more = shardSerial <= position.shardSerial();
                break;
            }
            load(channel, message, shardSerial);
            channel.behindMillis = message.timeMillis();
        }
        channel.skipThrough(through);
        channel.behind = more;
        if (channel.isIdle()) {
            rows.changed(channel);
        }
    }

    /** Gives the channel a turn, if it has something to lease. */
    void offer(ChannelQueue channel) {
        if (!channel.queued && isReady(channel)) {
            channel.queued = true;
            ready.add(channel);
        }
    }

    private boolean isReady(ChannelQueue channel) {
        return channel.hasWaiting() && channel.held < (ordered ? 1 : DispatchLimits.CHANNEL_HELD_MAX);
    }

    int readyChannels() {
        return ready.size();
    }

    /** The channel whose turn it is. The caller must {@link #offer} it again. */
    @Nullable
    ChannelQueue nextReady() {
        for (ChannelQueue channel = ready.poll(); channel != null; channel = ready.poll()) {
            channel.queued = false;
            if (isReady(channel)) {
                return channel;
            }
        }
        return null;
    }

    /**
     * Leases a ready channel's next messages. One that has failed before goes alone, so that a further failure is
     * certainly its own.
     *
     * @param messages gets the contents of the returned slots
     * @return may be empty
     */
    List<Slot> take(ChannelQueue channel, int max, long bytesMax, long nowMillis, List<LeasedMessage> messages) {
        if (channel.waiting.isEmpty()) {
            catchUp(channel, isHalfFull() ? max : DispatchLimits.LEASE_MESSAGES_MAX);
            if (!isReady(channel)) {
                return new ArrayList<>();
            }
        }
        List<Slot> slots = new ArrayList<>(Math.min(max, channel.waiting.size()));
        long bytes = 0;
        while (slots.size() < max && bytes < bytesMax && !channel.waiting.isEmpty()) {
            Slot slot = channel.waiting.remove();
            TailMessage reread = slot.encoded == null ? log.message(channel.name, slot.serial) : null;
            if (reread != null) {
                buffer(slot, reread);
            }
            ByteString encoded = slot.encoded;
            if (encoded == null || nowMillis >= slot.expiresMillis) {
                skip(slot);
                continue;
            }
            unbuffer(slot);
            slot.state = Slot.State.LEASED;
            channel.held++;
            bytes += slot.bytes;
            slots.add(slot);
            messages.add(new LeasedMessage(slot.serial, slot.timeMillis, encoded));
            if (slot.retry != null) {
                break;
            }
        }
        return slots;
    }

    /** A leased or failed message was acknowledged or dead-lettered. */
    void done(Slot slot) {
        rows.done(slot);
        skip(slot);
    }

    /** Ends a slot that is not among the waiting ones, or was just taken from them. */
    void skip(Slot slot) {
        forget(slot);
        rows.changed(slot.channel);
        offer(slot.channel);
    }

    private void forget(Slot slot) {
        slot.channel.held -= slot.state == Slot.State.WAITING ? 0 : 1;
        slot.state = Slot.State.GONE;
        slot.cancelTimer();
        slot.channel.unlink(slot);
        unbuffer(slot);
    }

    private void unbuffer(Slot slot) {
        if (slot.encoded != null) {
            slot.encoded = null;
            bufferedMessages--;
            bufferedBytes -= slot.bytes;
        }
    }

    void fail(Slot slot, MessageRetry retry) {
        if (slot.state == Slot.State.WAITING) {
            slot.channel.waiting.remove(slot);
            slot.channel.held++;
        }
        slot.cancelTimer();
        slot.early = false;
        slot.state = Slot.State.FAILED;
        rows.failed(slot, retry);
    }

    /** Makes leased or failed slots of one channel, in serial order, the next ones to be leased. */
    void giveBack(ChannelQueue channel, List<Slot> slots) {
        for (int i = slots.size() - 1; i >= 0; i--) {
            slots.get(i).state = Slot.State.WAITING;
            slots.get(i).cancelTimer();
            channel.held--;
            channel.waiting.addFirst(slots.get(i));
        }
        if (ordered) {
            // One read by serial is cheaper than one for each slot, and a failing channel must not hold the buffer.
            unload(channel);
        }
        offer(channel);
    }

    /** A range of a channel's messages is no longer readable. */
    void removed(String name, long firstSerial, long lastSerial) {
        ChannelQueue channel = rows.get(name);
        if (channel != null) {
            if (channel.removeStored(firstSerial, lastSerial)) {
                rows.changed(channel);
            }
            remove(channel, lastSerial, slot -> slot.serial >= firstSerial);
        }
    }

    void removeExpired(long nowMillis) {
        List.copyOf(rows.all())
                .forEach(channel -> remove(channel, Long.MAX_VALUE, slot -> nowMillis >= slot.expiresMillis));
    }

    /** Drops buffered and failed messages. A leased one is only marked, and its worker is told. */
    private void remove(ChannelQueue channel, long lastSerial, Predicate<Slot> isRemoved) {
        int before = channel.slots;
        Set<HeldLease> leases = new LinkedHashSet<>();
        for (Slot slot = channel.first; slot != null && slot.serial <= lastSerial; ) {
            Slot next = slot.next;
            if (isRemoved.test(slot)) {
                if (slot.lease == null) {
                    forget(slot);
                } else {
                    leases.add(slot.lease);
                }
            }
            slot = next;
        }
        leases.forEach(lease -> lease.markRemoved(slot -> slot.serial <= lastSerial && isRemoved.test(slot)));
        if (channel.slots < before) {
            channel.waiting.removeIf(slot -> slot.state == Slot.State.GONE);
            rows.changed(channel);
            offer(channel);
        }
    }

    /**
     * Frees the buffer from channels that cannot be leased now, largest first, so that the scan reaches others.
     *
     * @param hotOnly spares all but the channels that dominate the buffer
     */
    void shed(boolean hotOnly) {
        shedFrom(hotOnly ? Math.max(1, bufferedMessages / HOT_SHARE) : 1);
    }

    /** The same for channels with a long backlog, which keep their turns. */
    void shedBacklogs() {
        shedFrom(Math.max(2, bufferedMessages / BACKLOG_SHARE));
    }

    private void shedFrom(int min) {
        List<ChannelQueue> largest = rows.all().stream()
                .filter(channel -> channel.waiting.size() >= min)
                .sorted(Comparator.comparingInt(channel -> -channel.waiting.size()))
                .toList();
        for (int i = 0; i < largest.size() && isHalfFull(); i++) {
            unload(largest.get(i));
        }
    }

    private void unload(ChannelQueue channel) {
        int before = channel.slots;
        for (Slot slot = channel.last; slot != null && channel.canUnload(slot); slot = channel.last) {
            forget(slot);
            channel.loadedThrough = slot.serial - 1;
            fallBehind(channel, slot.timeMillis);
        }
        if (channel.slots < before) {
            channel.waiting.removeIf(slot -> slot.state == Slot.State.GONE);
        }
    }
}
