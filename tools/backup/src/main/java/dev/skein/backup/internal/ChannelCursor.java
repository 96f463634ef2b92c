package dev.skein.backup.internal;

import com.google.protobuf.ByteString;
import dev.skein.backup.internal.format.ChannelListReader;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.replication.v1.ChannelState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Looks up channels of a shard file in ascending order, to join it with another file in one pass. */
final class ChannelCursor implements AutoCloseable {

    private final Optional<ChannelListReader> reader;
    private final boolean withParticipants;
    private ByteString name = ByteString.EMPTY;
    private List<ChannelState> records = List.of();

    /** @param file without one, no channel is found */
    ChannelCursor(Optional<ShardFile> file) {
        this(file, false);
    }

    private ChannelCursor(Optional<ShardFile> file, boolean withParticipants) {
        this.reader = file.map(ShardFile::channels);
        this.withParticipants = withParticipants;
    }

    /** A cursor that also finds the records of a room's participants. */
    static ChannelCursor withParticipants(ShardFile file) {
        return new ChannelCursor(Optional.of(file), true);
    }

    /** The serials and gaps of a channel whose name is not before the previous one; none if the file lacks it. */
    List<ChannelState> find(ByteString channel) {
        if (!channel.equals(name)) {
            name = channel;
            records = new ArrayList<>();
            while (hasNextUpTo(channel)) {
                ChannelState next = reader.orElseThrow().next().getState();
                if (next.getChannelBytes().equals(channel) && (withParticipants || next.getParticipantsCount() == 0)) {
                    records.add(next);
                }
            }
        }
        return records;
    }

    /** 0 if the file lacks the channel. */
    long lastSerial(ByteString channel) {
        return find(channel).isEmpty() ? 0 : records.get(0).getLastSerial();
    }

    @Override
    public void close() {
        reader.ifPresent(ChannelListReader::close);
    }

    private boolean hasNextUpTo(ByteString channel) {
        return reader.isPresent()
                && reader.get().hasNext()
                && ByteString.unsignedLexicographicalComparator()
                                .compare(reader.get().peek().getState().getChannelBytes(), channel)
                        <= 0;
    }
}
