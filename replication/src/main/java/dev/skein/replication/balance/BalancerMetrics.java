package dev.skein.replication.balance;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import dev.skein.proto.admin.v1.AbsentNode;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.MovePhase;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The balancer's metrics. Gauges are 0 except on the control leader, so they can be summed over a cluster. */
final class BalancerMetrics {

    private static final Map<String, ToLongFunction<BalancerStatus>> GAUGES = Map.of(
            "balancer.moves_running", BalancerStatus::getMovesRunning,
            "balancer.moves_pending", BalancerStatus::getMovesPending,
            "balancer.moves_blocked", BalancerMetrics::blocked,
            "balancer.oldest_move_seconds", BalancerMetrics::oldestSeconds,
            "balancer.paused", status -> status.getSettings().getPaused() ? 1 : 0,
            "balancer.dead_nodes", BalancerMetrics::dead);

    final Meter started;
    final Meter finished;
    final Meter redirected;

    BalancerMetrics(MetricRegistry metrics, Supplier<BalancerStatus> own) {
        GAUGES.forEach((name, value) -> metrics.gauge(name, () -> (Gauge<Long>) () -> value.applyAsLong(own.get())));
        started = metrics.meter("balancer.moves_started");
        finished = metrics.meter("balancer.moves_finished");
        redirected = metrics.meter("balancer.moves_redirected");
    }

    private static long blocked(BalancerStatus status) {
        return status.getMovesList().stream()
                .filter(move -> move.getPhase() == MovePhase.MOVE_PHASE_BLOCKED)
                .count();
    }

    private static long oldestSeconds(BalancerStatus status) {
        return status.getMovesCount() == 0 ? 0 : status.getMoves(0).getAgeMs() / 1_000;
    }

    private static long dead(BalancerStatus status) {
        return status.getAbsentList().stream().filter(AbsentNode::getDead).count();
    }
}
