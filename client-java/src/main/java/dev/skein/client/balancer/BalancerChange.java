package dev.skein.client.balancer;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A change of the balancer's settings. Start with {@link #none()}; an empty value leaves its setting unchanged.
 *
 * @param movesMax the most shards whose replicas are being moved at a time, 1 to 256
 * @param deadAfter how long a node must be unreachable before its replicas are replaced, 5 seconds to 30 days
 */
public record BalancerChange(OptionalInt movesMax, Optional<Duration> deadAfter) {

    /** Changes nothing yet. */
    public static BalancerChange none() {
        return new BalancerChange(OptionalInt.empty(), Optional.empty());
    }

    /** This change, with a limit on the moves under way. */
    public BalancerChange withMovesMax(int moves) {
        return new BalancerChange(OptionalInt.of(moves), deadAfter);
    }

    /** This change, with the time after which an unreachable node counts as dead. */
    public BalancerChange withDeadAfter(Duration time) {
        return new BalancerChange(movesMax, Optional.of(time));
    }
}
