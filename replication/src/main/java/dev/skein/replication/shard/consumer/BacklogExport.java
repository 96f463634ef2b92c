package dev.skein.replication.shard.consumer;

import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ConsumerBacklog;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.PendingChannels;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.replication.store.StoreView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Adds the progress of consumer groups to the chunks of one export. It is read after the export's messages, so it
 * accounts for every one of them. Blocks for the disk.
 */
public final class BacklogExport {

    private final Supplier<StoreView> views;

    /** The groups when the export began. Only those that keep their generation are listed in all chunks. */
    private final Map<String, ConsumerProgress> initial;

    BacklogExport(Supplier<StoreView> views, Map<String, ConsumerProgress> headers) {
        this.views = views;
        this.initial = new TreeMap<>(headers);
    }

    /** Each of them may repeat all channel names of a chunk. */
    public int groups() {
        return initial.size();
    }

    public ExportChunk addTo(ExportChunk chunk) {
        if (initial.isEmpty() || (chunk.getChannelsCount() == 0 && !chunk.hasEnd())) {
            return chunk;
        }
        ExportChunk.Builder extended = chunk.toBuilder();
        try (StoreView view = views.get()) {
            for (ConsumerProgress header : initial.values()) {
                ConsumerReader.find(view, header.getGroup()).ifPresent(group -> {
                    extended.addPending(pending(view, group, chunk.getChannelsList()));
                    if (chunk.hasEnd()) {
                        extended.addConsumers(
                                summary(view, group).setListed(group.header.getGeneration() == header.getGeneration()));
                    }
                });
            }
        }
        return extended.build();
    }

    private static ConsumerBacklog.Builder summary(StoreReader view, GroupRows group) {
        long losses = group.losses.list(Integer.MAX_VALUE).stream()
                .mapToLong(ChannelLoss::getMessages)
                .sum();
        ConsumerBacklog.Builder backlog = ConsumerBacklog.newBuilder()
                .setGroup(group.name())
                .setGeneration(group.header.getGeneration())
                .setUnreportedLosses(losses + group.header.getLostUnlisted());
        long oldest = Backlog.oldestMillis(view, group);
        return oldest == Backlog.NONE ? backlog : backlog.setOldestMs(oldest);
    }

    private static PendingChannels pending(StoreReader view, GroupRows group, List<ChannelState> channels) {
        PendingChannels.Builder pending =
                PendingChannels.newBuilder().setGroup(group.name()).setGeneration(group.header.getGeneration());
        for (ChannelState state : channels) {
            String channel = state.getChannel();
            if (!group.matches(channel)) {
                continue;
            }
            ChannelProgress row = group.channels.get(channel);
            long done =
                    row == null ? doneThrough(view, Backlog.head(view, channel), group.floor()) : row.getDoneThrough();
            if (done < state.getLastSerial()) {
                pending.addChannelsBuilder()
                        .setChannel(channel)
                        .setDoneThrough(done)
                        .addAllDoneAhead(row == null ? List.of() : row.getDoneAheadList());
            }
        }
        return pending.build();
    }

    /** The last serial at or below a floor, by binary search. The first probe settles a channel that is done. */
    private static long doneThrough(StoreReader view, ChannelHead head, long floor) {
        long low = head.firstReadable() - 1;
        long high = head.lastSerial;
        for (long probe = high; low < high; probe = low + (high - low + 1) / 2) {
            long next = Backlog.readableFrom(view, head, probe);
            if (next <= head.lastSerial && next < RunCursor.at(view, head, next).firstSerialAbove(floor)) {
                low = next;
            } else {
                high = probe - 1;
            }
        }
        return Backlog.readableFrom(view, head, low + 1) > head.lastSerial ? head.lastSerial : low;
    }
}
