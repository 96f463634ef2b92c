package dev.skein.replication.shard.row;

/**
 * An epoch from which a shard's history descends.
 *
 * @param era the shard's {@link Progress#era} after this epoch ended; 0 for an epoch of a backup
 * @param serialFloor the last serial that channels which did not exist then share with it
 */
public record Ancestor(long epoch, long era, long serialFloor) {

    /** Ancestors that a shard or a channel remembers. A position in an older one counts as lost. */
    public static final int REMEMBERED = 64;
}
