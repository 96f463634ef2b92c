package dev.skein.backup.internal.format;

import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ChannelRecord;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
import java.util.Optional;

/** Writes the channels of one export as their differences from an earlier file. Used by one thread. */
public final class ChannelDelta implements AutoCloseable {

    /** A reader holds a chunk of each delta. */
    private static final int CHUNK_BYTES = 64 << 10;

    private final ChannelListReader earlier;
    private final ShardFileWriter target;
    private final ChannelRecords numbering = new ChannelRecords();
    private final ExportChunk.Builder changed = ExportChunk.newBuilder();
    private int changedBytes;

    public ChannelDelta(ShardFile previous, ShardFileWriter target) {
        this.earlier = previous.channels();
        this.target = target;
    }

    /** Like {@link ShardFileWriter#write}, for a chunk without runs and ids. */
    public Optional<ShardRecord> write(ExportChunk chunk) {
        for (ChannelRecord record : numbering.of(chunk)) {
            while (earlier.hasNext() && ChannelRecords.ORDER.compare(earlier.peek(), record) < 0) {
                add(removal(earlier.next()));
            }
            boolean known = earlier.hasNext() && ChannelRecords.ORDER.compare(earlier.peek(), record) == 0;
            if (!known || !earlier.next().equals(record)) {
                add(record);
            }
        }
        if (!chunk.hasEnd()) {
            return Optional.empty();
        }
        while (earlier.hasNext()) {
            add(removal(earlier.next()));
        }
        return target.write(chunk.toBuilder()
                .clearChannels()
                .clearPending()
                .addAllChangedChannels(changed.getChangedChannelsList())
                .build());
    }

    @Override
    public void close() {
        earlier.close();
    }

    private void add(ChannelRecord record) {
        changed.addChangedChannels(record);
        changedBytes += record.getSerializedSize();
        if (changedBytes >= CHUNK_BYTES) {
            target.write(changed.build());
            changed.clear();
            changedBytes = 0;
        }
    }

    private static ChannelRecord removal(ChannelRecord record) {
        return ChannelRecord.newBuilder()
                .setState(ChannelState.newBuilder()
                        .setChannelBytes(record.getState().getChannelBytes()))
                .setOrdinal(record.getOrdinal())
                .setRemoved(true)
                .build();
    }
}
