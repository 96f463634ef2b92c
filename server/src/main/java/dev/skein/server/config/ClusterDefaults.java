package dev.skein.server.config;

import java.time.Duration;

/**
 * The defaults of the file's {@code cluster:} part. They are part of the {@link ClusterHash}, and the hash is part of
 * the cluster id in every data directory, so they never change; neither do the {@link Timing} presets. They are copies
 * on purpose: the defaults of the admin API may change without locking a node out.
 */
final class ClusterDefaults {

    static final int SHARDS = 24;
    static final Duration DEDUP_WINDOW = Duration.ofMinutes(10);
    static final long MESSAGE_BYTES = 256 << 10;
    static final Duration PRESENCE_LEASE = Duration.ofSeconds(15);
    static final int PRESENCE_MEMBERS = 50_000;

    private ClusterDefaults() {}
}
