package dev.skein.local.drill;

import dev.skein.local.history.History;
import java.util.List;
import java.util.Map;

/**
 * What a drill leaves behind, for the report.
 *
 * @param plan what was done
 * @param history what was seen
 * @param rounds the outages
 * @param load how the machine carried the traffic
 * @param stalls traffic that did not resume
 * @param problems what could not be read or done; a run with one has not been proved
 * @param failures reasons of failed and open publishes
 * @param residentMebibytes by node, in the end
 * @param followerLagMillis samples of sparse delivery; empty when not measured
 * @param startNanos when the traffic started
 * @param endNanos when it ended
 */
public record DrillRun(
        DrillPlan plan,
        History history,
        List<Round> rounds,
        LoadReport load,
        List<String> stalls,
        List<String> problems,
        Map<String, Long> failures,
        Map<String, Long> residentMebibytes,
        Map<String, List<Double>> followerLagMillis,
        long startNanos,
        long endNanos) {

    public DrillRun {
        rounds = List.copyOf(rounds);
        stalls = List.copyOf(stalls);
        problems = List.copyOf(problems);
    }
}
