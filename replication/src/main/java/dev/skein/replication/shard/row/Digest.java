package dev.skein.replication.shard.row;

/** A rolling digest: order matters, one changed bit anywhere changes about half of the result. Not against an attacker. */
public final class Digest {

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private long value;

    Digest(long value) {
        this.value = value;
    }

    /** A seeded hash of a text. Stored rows depend on it. */
    public static long of(long seed, String text) {
        Digest digest = new Digest(seed);
        for (int i = 0; i < text.length(); i++) {
            digest.add(text.charAt(i));
        }
        return digest.value;
    }

    public void add(long effect) {
        long mixed = (value ^ effect) * MULTIPLIER;
        value = mixed ^ (mixed >>> 29);
    }

    public long value() {
        return value;
    }
}
