package dev.skein.replication.shard.row;

/** A decoded row with what {@link RecentRows} note of it, so that finding it touches little else. */
public abstract class RecentRow<K> {

    /** Since it was last looked at whether to let it go. */
    boolean used;

    /** In this batch. */
    boolean changed;

    /** Whether it is the row of this key. */
    public abstract boolean isOf(K key);
}
