package dev.skein.replication.dispatch;

import java.time.Duration;

/** The limits of one consumer group in one shard. */
public final class DispatchLimits {

    /** Attached workers. Reached: another one is refused as OVERLOADED. */
    public static final int WORKERS_MAX = 10_000;

    /** Messages in leases. Reached: delivery waits for acknowledgements. */
    public static final int IN_FLIGHT_MAX = 65_536;

    /** Bytes in one worker's leases. Reached: the worker gets no more until it acknowledges. */
    public static final int WORKER_BYTES_MAX = 4 << 20;

    /** Channels with a message that is buffered, in flight or failing. Reached: further channels wait. */
    public static final int CHANNELS_MAX = 32_768;

    /** Messages of one channel of an unordered group that are in flight or failing. Reached: the channel waits. */
    public static final int CHANNEL_HELD_MAX = 8_192;

    /** Messages in one lease. */
    public static final int LEASE_MESSAGES_MAX = 512;

    /** A lease ends with the message that reaches this size. */
    static final int LEASE_BYTES_MAX = 1 << 20;

    /** Messages that are read ahead. Reached: the scan waits, or blocked channels give up their part. */
    static final int BUFFER_MESSAGES_MAX = 16_384;

    /** Bytes that are read ahead, if the node's budget allows it. */
    static final int BUFFER_BYTES_MAX = 8 << 20;

    /** Characters of the reason for a failure. A longer one is truncated. */
    static final int REASON_CHARS_MAX = 200;

    /** The longest delay of a rejection, and the longest extension of a lease. A longer one is shortened. */
    static final Duration DELAY_MAX = Duration.ofDays(7);

    private DispatchLimits() {}
}
