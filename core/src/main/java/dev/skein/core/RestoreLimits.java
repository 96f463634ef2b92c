package dev.skein.core;

/** The limits of a restore that apply enforces and the client reports. Changing one needs a feature level. */
public final class RestoreLimits {

    /**
     * Channels with a backlog whose progress is kept, for one consumer group in one shard: half of the channels that a
     * dispatcher holds. Reached: the group repeats messages, and the result says so.
     */
    public static final int PENDING_CHANNELS_MAX = 16_384;

    /** Forced recoveries whose times a shard or the control group remembers for backups. Reached: the oldest goes. */
    public static final int RECOVERIES_MAX = 16;

    private RestoreLimits() {}
}
