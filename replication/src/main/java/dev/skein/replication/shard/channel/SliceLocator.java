package dev.skein.replication.shard.channel;

import org.jspecify.annotations.Nullable;

/** Tells where slices are in the bytes of the entry being applied. */
public interface SliceLocator {

    /** For an entry that is always read whole. */
    SliceLocator NONE = slice -> null;

    /** Null if the slice cannot be read alone. */
    Slice.@Nullable Place locate(Slice slice);
}
