package dev.skein.replication.shard.read;

import com.google.protobuf.ByteString;
import dev.skein.replication.nodelog.RecordBytes;
import java.util.Optional;

/** The Raft log as message store. Thread-safe; may wait for the disk. */
public interface EntrySource {

    /** Bytes of a committed shard entry, also below Raft's own first index; empty when the log doesn't have it. */
    Optional<ByteString> read(long index);

    /** The same entry for reading parts of it; empty if only {@link #read} can tell. */
    default Optional<RecordBytes> open(long index) {
        return Optional.empty();
    }
}
