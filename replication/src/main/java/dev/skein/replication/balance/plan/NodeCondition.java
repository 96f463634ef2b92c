package dev.skein.replication.balance.plan;

/**
 * What was observed about a storage node.
 *
 * @param capacityBytes size of its data volume; 0: unknown, so the disk sets no limit
 * @param freeBytes free space on that volume
 */
public record NodeCondition(Health health, long capacityBytes, long freeBytes) {

    /** Alive, with an unknown disk. */
    public static final NodeCondition ALIVE = of(Health.ALIVE);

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
