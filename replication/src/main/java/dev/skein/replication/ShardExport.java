package dev.skein.replication;

import dev.skein.proto.replication.v1.ExportChunk;

/**
 * A consistent export of one shard, read chunk by chunk in constant memory. It pins a view of the store until it is
 * closed. One thread at a time may use it.
 */
public interface ShardExport extends AutoCloseable {

    /**
     * Reads the next chunk, which may be empty. The last one has {@code end} set. Waits for the disk.
     *
     * @param bytesMax the chunk ends with the Raft entry or channel record that reaches this size
     * @throws ReplicationException when the replica cannot go on; another can, after the last {@code through_index}
     */
    ExportChunk next(int bytesMax);

    @Override
    void close();
}
