package dev.skein.replication.dispatch;

import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.MessageRetry;
import dev.skein.replication.ShardPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A group's active channels, and which of them need a replicated row.
 *
 * <p>The floor follows the newest message that is done or has failed. A channel gets a row when the floor passes one of
 * its open messages, when a message fails, or when it falls behind the scan. It keeps the row until it is idle. So
 * workers that finish messages in log order cause no rows, and the number of rows never depends on the number of
 * channels.
 */
final class ChannelRows {

    /** What a commit stores. The floor is valid only with the puts, and the removes only with the floor. */
    record Changes(List<ChannelProgress> puts, ShardPosition floor, List<String> removes) {}

    private final Map<String, ChannelQueue> channels = new HashMap<>();

    /** Scanned slots that the floor has not passed, in log order. */
    private final ArrayDeque<Slot> aboveFloor = new ArrayDeque<>();

    private List<ChannelQueue> dirty = new ArrayList<>();
    private boolean changed;
    private long settledShardSerial;

    @Nullable
    ChannelQueue get(String name) {
        return channels.get(name);
    }

    Collection<ChannelQueue> all() {
        return channels.values();
    }

    void add(ChannelQueue channel) {
        channels.put(channel.name, channel);
    }

    void scanned(Slot slot) {
        aboveFloor.add(slot);
    }

    void done(Slot slot) {
        slot.channel.done(slot);
        settled(slot);
    }

    void failed(Slot slot, MessageRetry retry) {
        slot.channel.failed(slot, retry);
        settled(slot);
        requireRow(slot.channel);
    }

    private void settled(Slot slot) {
        slot.channel.settledShardSerial = Math.max(slot.channel.settledShardSerial, slot.shardSerial);
        settledShardSerial = Math.max(settledShardSerial, slot.shardSerial);
    }

    /** The floor alone no longer describes the channel. */
    void requireRow(ChannelQueue channel) {
        channel.hasRow = true;
        changed(channel);
    }

    /** The channel's progress has changed. An idle channel is forgotten once it has no row. */
    void changed(ChannelQueue channel) {
        if (channel.hasRow) {
            changed |= channel.stored;
            if (!channel.dirty) {
                channel.dirty = true;
                dirty.add(channel);
            }
        } else if (channel.isIdle()) {
            channels.remove(channel.name, channel);
        }
    }

    /** Whether a commit would update a stored row, or make room for more channels. */
    boolean isOutdated() {
        return changed || (channels.size() >= DispatchLimits.CHANNELS_MAX && hasIdle());
    }

    private boolean hasIdle() {
        return dirty.stream().anyMatch(channel -> !channel.stored && channel.isIdle());
    }

    /** Raises the floor as far as possible without new rows for channels that nothing has overtaken. */
    ShardPosition raiseFloor(ShardPosition scanned) {
        for (Slot slot = aboveFloor.peek(); slot != null; slot = aboveFloor.peek()) {
            if (slot.state != Slot.State.GONE && !slot.channel.hasRow) {
                if (slot.shardSerial > settledShardSerial) {
                    return new ShardPosition(scanned.epoch(), slot.index, slot.shardSerial - 1, slot.timeMillis);
                }
                requireRow(slot.channel);
            }
            aboveFloor.poll();
        }
        return scanned;
    }

    /** Returns what has changed since the last call. */
    Changes takeChanges(ShardPosition scanned) {
        Changes changes = new Changes(new ArrayList<>(), raiseFloor(scanned), new ArrayList<>());
        List<ChannelQueue> ahead = new ArrayList<>();
        for (ChannelQueue channel : dirty) {
            if (!channel.isIdle()) {
                changes.puts().add(channel.row());
                channel.stored = true;
                channel.dirty = false;
            } else if (channel.settledShardSerial > changes.floor().shardSerial()) {
                // The previous leader stored this row, but not the floor that belonged to it.
                changes.puts().add(channel.row());
                ahead.add(channel);
            } else {
                channels.remove(channel.name);
                if (channel.stored) {
                    changes.removes().add(channel.name);
                }
            }
        }
        dirty = ahead;
        changed = false;
        return changes;
    }
}
