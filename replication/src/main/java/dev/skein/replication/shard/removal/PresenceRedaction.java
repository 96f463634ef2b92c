package dev.skein.replication.shard.removal;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.skein.proto.replication.v1.PresenceChange;
import dev.skein.proto.replication.v1.PresenceEnter;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.shard.read.EntryView;
import dev.skein.wire.ByteRange;
import dev.skein.wire.WireReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Overwrites the members that an entry lets enter. Once the entry is applied, nothing reads them again. */
final class PresenceRedaction {
    private PresenceRedaction() {}

    /** No channel's name begins with a zero byte. */
    static boolean isRedacted(EntryView entry) {
        return enters(entry).anyMatch(enter -> enter.getChannel().startsWith("\0"));
    }

    static boolean isNeeded(EntryView entry) {
        return enters(entry).findAny().isPresent() && !isRedacted(entry);
    }

    /** Sets every text and byte string of each member to zeros. */
    static void overwrite(byte[] entry) throws InvalidProtocolBufferException {
        for (ByteRange change :
                fields(new ByteRange(entry, 0, entry.length), field -> field == ShardEntry.PRESENCE_FIELD_NUMBER)) {
            for (ByteRange enter : fields(change, field -> field == PresenceChange.ENTERS_FIELD_NUMBER)) {
                fields(enter, any -> true).forEach(value -> Arrays.fill(entry, value.from(), value.to(), (byte) 0));
            }
        }
    }

    private static Stream<PresenceEnter> enters(EntryView entry) {
        return entry.presence().stream().flatMap(change -> change.getEntersList().stream());
    }

    private static List<ByteRange> fields(ByteRange message, IntPredicate wanted)
            throws InvalidProtocolBufferException {
        List<ByteRange> values = new ArrayList<>();
        WireReader in = new WireReader(message.array(), message.from(), message.to());
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    && wanted.test(WireFormat.getTagFieldNumber(tag))) {
                int length = in.length();
                values.add(new ByteRange(message.array(), in.position() - length, in.position()));
            } else {
                in.skip(tag);
            }
        }
        return values;
    }
}
