package dev.skein.replication.dispatch;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ConsumerFloor;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.TailMessage;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.consumer.ConsumerLimits;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One group's access to its shard: the messages, the stored progress and the Raft log. Reads may wait for the disk. */
final class GroupLog {

    private static final int PAGE_BYTES = 256 << 10;

    /** Each page of a scan opens a view of the store, and looks up its first entry again. */
    private static final int SCAN_BYTES = 1 << 20;

    /** Bounds a read by serial, whose entries also hold the messages of other channels. */
    private static final int LOG_BYTES_MAX = 4 << 20;

    private final GroupSpec spec;
    private final ShardMachine machine;
    private final ShardScanner scanner;
    private final LongSupplier bufferBytesMax;
    private int reads;

    GroupLog(GroupSpec spec, ShardMachine machine, LongSupplier bufferBytesMax) {
        this.spec = spec;
        this.machine = machine;
        this.scanner = machine.scanner();
        this.bufferBytesMax = bufferBytesMax;
    }

    ShardPosition end() {
        return scanner.end();
    }

    ShardPosition position(ConsumerFloor floor) {
        return new ShardPosition(machine.epoch(), floor.getIndex(), floor.getShardSerial(), floor.getTimeMs());
    }

    static ConsumerFloor floor(ShardPosition position) {
        return ConsumerFloor.newBuilder()
                .setIndex(position.index())
                .setShardSerial(position.shardSerial())
                .setTimeMs(position.timeMillis())
                .build();
    }

    long bufferBytesMax() {
        return bufferBytesMax.getAsLong();
    }

    ScanPage scan(ShardPosition from, int eventsMax) {
        int bytesMax = (int) Math.min(SCAN_BYTES, Math.max(PAGE_BYTES, bufferBytesMax() / 4));
        return scanner.scanRecent(spec.channels(), from, eventsMax, bytesMax)
                .orElseGet(() -> scanner.scan(spec.channels(), from, eventsMax, bytesMax));
    }

    ShardScanner.Count count(ShardPosition from, int runsMax) {
        return scanner.count(spec.channels(), from, runsMax);
    }

    ChannelPage read(String channel, long fromSerial, int messagesMax) {
        reads++;
        return machine.read(ChannelQuery.forward(channel, fromSerial, messagesMax, PAGE_BYTES)
                .withinLogBytes(LOG_BYTES_MAX));
    }

    /** How many messages of a range are still readable, from the index. */
    long countReadable(String channel, long firstSerial, long lastSerial) {
        reads++;
        return machine.countReadable(channel, firstSerial, lastSerial);
    }

    /** Counts the reads by serial, so that a caller can bound its work. */
    int reads() {
        return reads;
    }

    /** Null if the message was deleted, has expired or was removed by retention. */
    @Nullable
    TailMessage message(String channel, long serial) {
        List<TailMessage> found = read(channel, serial, 1).messages();
        return found.isEmpty() || found.get(0).serial() != serial ? null : found.get(0);
    }

    /** A channel's last serial at or before a position, by exponential search from a serial that is not after it. */
    long lastSerialAt(String channel, long from, ShardPosition position) {
        long low = from;
        long high = machine.extent(channel).lastSerial();
        for (long step = 1; low < high; step *= 2) {
            long probe = low + Math.min(step, (high - low + 1) / 2);
            List<TailMessage> found = read(channel, probe, 1).messages();
            if (!found.isEmpty() && shardSerial(found.get(0)) <= position.shardSerial()) {
                low = found.get(0).serial();
            } else {
                high = probe - 1;
            }
            step = Math.min(step, Integer.MAX_VALUE);
        }
        return low;
    }

    /** Retention has removed the serials before this one. */
    long firstSerial(String channel) {
        return machine.extent(channel).firstSerial();
    }

    ConsumerProgress header() {
        return machine.consumers().headers().getOrDefault(spec.name(), ConsumerProgress.getDefaultInstance());
    }

    List<ChannelLoss> losses() {
        return machine.consumers().losses(spec.name(), ConsumerLimits.LOST_CHANNELS_MAX);
    }

    /** Reads the shard serial without decoding the body. */
    static long shardSerial(TailMessage message) {
        CodedInputStream in = message.encoded().newCodedInput();
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == StoredMessage.SHARD_SERIAL_FIELD_NUMBER) {
                    return in.readUInt64();
                }
                in.skipField(tag);
            }
        } catch (IOException damaged) {
            throw new IllegalStateException("a stored message cannot be read", damaged);
        }
        throw new IllegalStateException("a stored message has no shard serial");
    }
}
