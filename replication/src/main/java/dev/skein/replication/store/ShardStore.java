package dev.skein.replication.store;

/**
 * One shard's rows. Writes come from one thread, the shard's apply thread; reads from any. Failures are {@link StoreException}:
 * the replica can't go on and is fenced.
 */
public interface ShardStore extends StoreReader {

    /** The first byte of the keys of channel heads: small rows that change with most writes. */
    byte HEADS = 'H';

    /** The first byte of the keys that the store keeps for itself. */
    byte HEAD_JOURNAL = 'h';

    /** Lets the store journal changed heads instead of writing each. Only format 7 and later can read it then. */
    default void journalHeads() {}

    /** Writes all changes or none, seen by readers at once or not at all. */
    void write(StoreChanges changes);

    /** Removes every row, atomically. */
    void clear();

    /** Makes everything written so far survive a crash; blocks for the disk. A store in memory has nothing to do. */
    default void persist() {}

    /** The rows as they are now. */
    StoreView view();
}
