package dev.skein.replication.group;

import dev.skein.replication.CatchUpReport;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.read.RetainedEntries;
import java.util.function.Predicate;

/**
 * The shard's entries as its message store on this node: the part of the log that Raft itself doesn't need any more. Thread-safe.
 */
public interface MessageArchive {

    /**
     * Whether every entry from this index on is here; false after a snapshot was installed, until the older entries are fetched.
     */
    boolean isWholeFrom(long index);

    /** No other entries hold retained messages; later ones may. */
    void keepOnly(RetainedEntries retained);

    /**
     * The state will go on behind this index, by another node's snapshot perhaps: entries up to there that aren't known to be committed mustn't be read,
     * although the log may hold some until Raft has let go of them.
     */
    void jumpsTo(long index);

    /** The snapshot is loaded. The state's index is lower than the snapshot's if that ends with Raft's own entries. */
    default void jumped(long stateIndex) {}

    /** The entry of this index and term is committed, and with it all before. Means nothing if the log has another entry there. */
    void committed(long index, long term);

    /**
     * Starts fetching what is missing from an index on, unless that is under way or has just failed. Doesn't block.
     *
     * @param needed whether any entry of a stretch holds a retained message
     */
    void fetchMissing(long index, Predicate<IndexRange> needed);

    /** These committed entries are Raft's own and hold no command, so they need not be fetched. */
    default void skip(IndexRange entries) {}

    /** How far fetching the entries from an index on has come. */
    default CatchUpReport progress(long index) {
        return CatchUpReport.NONE;
    }

    /** The replica has stopped, so nothing more is fetched. */
    default void stopFetching() {}
}
