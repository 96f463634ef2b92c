package dev.skein.replication.balance;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.BalancerSettings;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import java.time.Duration;

/** Defaults and bounds of the balancer's settings. */
public final class BalancerRules {

    private static final int MOVES_DEFAULT = 8;

    /** Also the most moves that a status lists. */
    static final int MOVES_MAX = 256;

    private static final long DEAD_AFTER_MILLIS_DEFAULT = Duration.ofMinutes(10).toMillis();
    private static final long DEAD_AFTER_MILLIS_MIN = Duration.ofSeconds(5).toMillis();
    private static final long DEAD_AFTER_MILLIS_MAX = Duration.ofDays(30).toMillis();

    private BalancerRules() {}

    /** The settings with defaults in place of zeros. */
    static BalancerSettings complete(BalancerSettings stored) {
        return stored.toBuilder()
                .setMovesMax(stored.getMovesMax() == 0 ? MOVES_DEFAULT : stored.getMovesMax())
                .setDeadAfterMs(stored.getDeadAfterMs() == 0 ? DEAD_AFTER_MILLIS_DEFAULT : stored.getDeadAfterMs())
                .build();
    }

    /** @throws IllegalArgumentException if the request changes nothing, or a value is out of bounds */
    public static void check(ConfigureBalancerRequest change) {
        Checks.check(
                change.hasPaused() || change.hasMovesMax() || change.hasDeadAfterMs(),
                "settings",
                "none",
                "paused, movesMax or deadAfter");
        int moves = change.getMovesMax();
        Checks.check(
                !change.hasMovesMax() || (moves >= 1 && moves <= MOVES_MAX), "movesMax", moves, "1 to " + MOVES_MAX);
        long millis = change.getDeadAfterMs();
        Checks.check(
                !change.hasDeadAfterMs() || (millis >= DEAD_AFTER_MILLIS_MIN && millis <= DEAD_AFTER_MILLIS_MAX),
                "deadAfter",
                millis + "ms",
                "5s to 30d");
    }
}
