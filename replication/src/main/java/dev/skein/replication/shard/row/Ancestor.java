package dev.skein.replication.shard.row;

/**
 * An epoch from which a shard's history descends.
 *
 * @param era the shard's {@link Progress#era} after this epoch ended; 0 for an epoch of a backup
 * @param serialFloor the last serial that channels which did not exist then share with it
 * @param endIndex the last Raft index that the shard shares with this epoch, or {@link #UNKNOWN}
 * @param endShardSerial the last shard serial that it shares, or {@link #UNKNOWN}
 */
public record Ancestor(long epoch, long era, long serialFloor, long endIndex, long endShardSerial) {

    /** The end of an epoch of a backup, or of one that ended below feature level 6. */
    public static final long UNKNOWN = -1;

    /** Ancestors that a shard or a channel remembers. A position in an older one counts as lost. */
    public static final int REMEMBERED = 64;

    /** An ancestor whose end is not known. */
    public Ancestor(long epoch, long era, long serialFloor) {
        this(epoch, era, serialFloor, UNKNOWN, UNKNOWN);
    }

    /** Whether {@link #endIndex} and {@link #endShardSerial} are known. */
    public boolean hasEnd() {
        return endIndex != UNKNOWN;
    }

    Ancestor endingAt(long index, long shardSerial) {
        return new Ancestor(epoch, era, serialFloor, index, shardSerial);
    }
}
