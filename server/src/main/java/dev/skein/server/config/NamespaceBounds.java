package dev.skein.server.config;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.time.Duration;

/** The ranges of namespace options, which are the same in the configuration file and the admin API. */
public enum NamespaceBounds {
    SHARDS(1, Limits.SHARDS_MAX),
    /** The minimum covers the longest time for which a publish is retried. */
    DEDUP_WINDOW_MS(Limits.PUBLISH_TIMEOUT_MS_MAX, Duration.ofDays(7).toMillis()),
    MESSAGE_BYTES(1, Limits.MESSAGE_BYTES_CEILING),
    LEASE_MS(Limits.PRESENCE_LEASE_MS_MIN, Limits.PRESENCE_LEASE_MS_MAX),
    MEMBERS(1, Limits.MEMBERS_CEILING);

    final long min;
    final long max;

    NamespaceBounds(long min, long max) {
        this.min = min;
        this.max = max;
    }

    /** Whether a goal allows this many voters; 0 leaves the number to the cluster. */
    public static boolean allowsVoters(SurvivalGoal goal, int voters) {
        return voters == 0 || voters == 3 || (voters == 5 && goal != SurvivalGoal.SURVIVAL_GOAL_ZONE);
    }

    /** Throws {@link IllegalArgumentException} unless an unsigned field is in the range, or 0 for the default. */
    public void check(String field, long value, Object byDefault) {
        Checks.check(
                value == 0 || (value >= min && value <= max),
                field,
                Long.toUnsignedString(value),
                min + " to " + max + ", or 0 for " + byDefault);
    }
}
