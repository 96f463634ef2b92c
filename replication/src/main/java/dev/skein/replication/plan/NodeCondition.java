package dev.skein.replication.plan;

/**
 * What was observed about a storage node.
 *
 * @param capacityBytes size of its data volume; 0: unknown, so the disk sets no limit
 * @param freeBytes free space on that volume
 */
public record NodeCondition(Health health, long capacityBytes, long freeBytes) {

    /** Alive, with an unknown disk. */
    public static final NodeCondition ALIVE = of(Health.ALIVE);

    /** A node gets no replica that would take its shards above this share of its disk. */
    private static final double FILL_MAX = 0.8;

    /** Nor one that would leave less free space than this, or than a twentieth of a smaller disk. */
    private static final long HEADROOM_BYTES = 4L << 30;

    /** The most bytes that may be placed on the node, given those that are placed on it now. */
    public long bytesMax(long placedBytes) {
        long usable = freeBytes - Math.min(HEADROOM_BYTES, capacityBytes / 20);
        return capacityBytes > 0 ? Math.min((long) (capacityBytes * FILL_MAX), placedBytes + usable) : Long.MAX_VALUE;
    }

    /** With an unknown disk. */
    public static NodeCondition of(Health health) {
        return new NodeCondition(health, 0, 0);
    }

    /** Whether a node takes part. */
    public enum Health {
        ALIVE,
        /** Expected back: it keeps its replicas and gets no new ones. */
        UNREACHABLE,
        /** Unreachable for so long that its replicas are replaced, unless its whole region is unreachable. */
        DEAD
    }
}
