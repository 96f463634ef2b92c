package dev.skein.backup.internal.format;

import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ChannelRecord;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.PendingChannels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Turns the chunks of one export or file into numbered channel records. */
final class ChannelRecords {

    static final Comparator<ChannelRecord> ORDER = Comparator.<ChannelRecord, ByteString>comparing(
                    record -> record.getState().getChannelBytes(), ByteString.unsignedLexicographicalComparator())
            .thenComparingInt(ChannelRecord::getOrdinal);

    private ByteString name = ByteString.EMPTY;
    private int ordinal;

    /** The records of the next chunk. */
    List<ChannelRecord> of(ExportChunk chunk) {
        Map<ByteString, List<PendingChannels>> pending = pendingByChannel(chunk);
        List<ChannelRecord> records = new ArrayList<>(chunk.getChangedChannelsList());
        for (ChannelState state : chunk.getChannelsList()) {
            ordinal = state.getChannelBytes().equals(name) ? ordinal + 1 : 0;
            name = state.getChannelBytes();
            records.add(ChannelRecord.newBuilder()
                    .setState(state)
                    .setOrdinal(ordinal)
                    .addAllPending(Objects.requireNonNullElse(pending.remove(name), List.of()))
                    .build());
        }
        return records;
    }

    private static Map<ByteString, List<PendingChannels>> pendingByChannel(ExportChunk chunk) {
        Map<ByteString, List<PendingChannels>> pending = new HashMap<>();
        for (PendingChannels group : chunk.getPendingList()) {
            PendingChannels empty = group.toBuilder().clearChannels().build();
            for (ChannelProgress row : group.getChannelsList()) {
                pending.computeIfAbsent(row.getChannelBytes(), channel -> new ArrayList<>())
                        .add(empty.toBuilder().addChannels(row).build());
            }
        }
        return pending;
    }
}
