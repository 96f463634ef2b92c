package dev.skein.client.internal.core;

import org.jspecify.annotations.Nullable;

/** Channels by the names that the application writes, so that a name is checked once and not with every publish. Thread-safe. */
public final class KnownChannels {

    /** A few megabytes at most. Each name has one slot and takes it from whoever has it, which costs that one a check. */
    private static final int SLOT_BITS = 13;

    /** The golden ratio's digits: neighbouring hashes end up far from each other. */
    private static final int SPREAD = 0x9E3779B9;

    /** Without a lock: what is in a slot is immutable, and a thread that sees an older one checks the name again. */
    private final @Nullable Known[] slots = new Known[1 << SLOT_BITS];

    private record Known(int hash, String name, Channel channel) {}

    /**
     * The channel of this name.
     *
     * @throws IllegalArgumentException see {@link Channel#parse}
     */
    public Channel get(String name) {
        int hash = name.hashCode();
        int slot = hash * SPREAD >>> Integer.SIZE - SLOT_BITS;
        Known known = slots[slot];
        if (known == null || known.hash != hash || !known.name.equals(name)) {
            known = new Known(hash, name, Channel.parse(name));
            slots[slot] = known;
        }
        return known.channel;
    }
}
