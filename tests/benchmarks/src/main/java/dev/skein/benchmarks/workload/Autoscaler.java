package dev.skein.benchmarks.workload;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/** The rule of Kubernetes' HorizontalPodAutoscaler, applied to the gateways' utilization. Used by one thread. */
final class Autoscaler {

    static final double TARGET = 0.6;

    private static final double TOLERANCE = 0.1;

    private final int max;
    private final int stabilizationTurns;
    private final Deque<Integer> recent = new ArrayDeque<>();

    /** @param stabilizationTurns it scales in only to the highest count that so many turns have proposed */
    Autoscaler(int max, int stabilizationTurns) {
        this.max = max;
        this.stabilizationTurns = stabilizationTurns;
    }

    /** The next count. Gateways that are not ready yet have no utilization, and count as idle. */
    int turn(int count, List<Double> utilizations) {
        double needed = utilizations.stream().mapToDouble(Double::doubleValue).sum() / TARGET;
        boolean waits = utilizations.size() < count && needed < count;
        int proposed = waits || Math.abs(needed / count - 1) <= TOLERANCE ? count : (int) Math.ceil(needed);
        recent.addLast(Math.max(1, Math.min(max, proposed)));
        if (recent.size() > stabilizationTurns) {
            recent.removeFirst();
        }
        return Math.max(recent.getLast(), Math.min(count, Collections.max(recent)));
    }
}
