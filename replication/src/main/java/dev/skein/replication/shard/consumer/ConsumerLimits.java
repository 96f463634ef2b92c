package dev.skein.replication.shard.consumer;

/** The limits that apply enforces. They decide its results, so changing one needs a feature level. */
public final class ConsumerLimits {

    /** Groups in one shard. Reached: a start is refused. The control group's limit is lower. */
    public static final int GROUPS_MAX = 4_096;

    /** Bytes of a group's name. */
    public static final int NAME_BYTES_MAX = 255;

    /** Channel rows of one group in one shard. An advance that would exceed it is refused. */
    public static final int CHANNELS_MAX = 65_536;

    /** Bytes of one channel row. An advance with a larger one is refused. */
    public static final int ROW_BYTES_MAX = 512 << 10;

    /** Channels with an unreported loss, for one group in one shard. Reached: further losses are only counted. */
    public static final int LOST_CHANNELS_MAX = 16_384;

    private ConsumerLimits() {}
}
