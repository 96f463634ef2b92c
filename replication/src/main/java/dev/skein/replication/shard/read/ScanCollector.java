package dev.skein.replication.shard.read;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.replication.ScanEvent;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.row.ErasedBody;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.List;

/** Gathers the events of one scan within its limits, and tracks the position that it has reached. */
final class ScanCollector {

    /** Hidden messages that a page may pass. They merge into few events, so the other limits do not bound them. */
    private static final int HIDDEN_MAX = 65_536;

    private final ShardPosition end;
    private final long nowMillis;
    private final int eventsMax;
    private final int bytesMax;
    private final List<ScanEvent> events = new ArrayList<>();

    private long index;
    private long shardSerial;
    private long timeMillis;
    private long bytes;
    private long hidden;

    ScanCollector(ShardPosition from, ShardPosition end, long wallMillis, int eventsMax, int bytesMax) {
        this.end = end;
        this.nowMillis = Math.max(wallMillis, end.timeMillis());
        this.eventsMax = Math.max(1, eventsMax);
        this.bytesMax = Math.max(1, bytesMax);
        this.index = from.index();
        this.shardSerial = from.shardSerial();
        this.timeMillis = from.timeMillis();
    }

    /** The position reached. */
    ShardPosition position() {
        return new ShardPosition(end.epoch(), index, shardSerial, timeMillis);
    }

    /** Of the last message that was taken or passed. */
    long shardSerial() {
        return shardSerial;
    }

    boolean isFull() {
        return events.size() >= eventsMax || bytes >= bytesMax || hidden >= HIDDEN_MAX;
    }

    /** Takes the messages of a slice that lie after the position, until the page is full. */
    void take(String channel, long entry, TailSlice slice) {
        long first = Math.max(0, shardSerial + 1 - slice.shardSerial());
        for (long offset = first; offset < slice.count() && !isFull(); offset++) {
            take(channel, entry, slice, (int) offset);
        }
    }

    /** Takes one message, or notes that it has expired or was erased. */
    void take(String channel, long entry, TailSlice slice, int offset) {
        PlacedMessage message = slice.at(offset);
        pass(entry, message.shardSerial(), message.timeMillis());
        GapCause erased = ErasedBody.causeOf(message.body());
        long expiresMillis = erased == null ? expiry(slice, offset) : 0;
        if (nowMillis < expiresMillis) {
            TailMessage encoded = message.encode(expiresMillis);
            events.add(new ScanEvent.Message(channel, encoded, position()));
            bytes += channel.length() + encoded.encoded().size();
        } else {
            hide(channel, message.serial(), erased == null ? GapCause.GAP_CAUSE_EXPIRED : erased);
        }
    }

    private static long expiry(TailSlice slice, int offset) {
        SectionView section = slice.section();
        long ttlMillis = MessageFields.ttlMillis(section, slice.ordinal() + offset, section.reader());
        return TailMessage.expiry(slice.timeMillis(), ttlMillis);
    }

    /** Notes that the message which was just passed cannot be read. */
    void hide(String channel, long serial, GapCause cause) {
        hidden++;
        int last = events.size() - 1;
        if (last >= 0
                && events.get(last) instanceof ScanEvent.Hidden before
                && before.lastSerial() + 1 == serial
                && before.cause() == cause
                && before.channel().equals(channel)) {
            events.set(last, new ScanEvent.Hidden(channel, before.firstSerial(), serial, cause, position()));
        } else {
            events.add(new ScanEvent.Hidden(channel, serial, serial, cause, position()));
            bytes += channel.length();
        }
    }

    /** Notes that the messages which were just passed are no longer indexed. */
    void trimmed(long messages) {
        events.add(new ScanEvent.Trimmed(messages, position()));
    }

    /** Moves on through a shard serial, unless the position is already beyond it. */
    void pass(long entry, long through, long millis) {
        if (through > shardSerial) {
            index = entry;
            shardSerial = through;
            timeMillis = millis;
        }
    }

    /** No retained message after the position is in this entry or an earlier one. */
    void finished(long entry) {
        index = Math.max(index, entry + 1);
    }

    ScanPage page() {
        return new ScanPage(events, shardSerial == end.shardSerial() ? end : position(), end);
    }
}
