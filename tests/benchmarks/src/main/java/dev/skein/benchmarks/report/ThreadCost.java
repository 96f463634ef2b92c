package dev.skein.benchmarks.report;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * What the servers' threads of one name used per message, or per second in a workload without messages.
 *
 * @param threads of that name, in all servers together
 * @param wakeUps voluntary context switches
 * @param preemptions involuntary context switches
 */
public record ThreadCost(
        String name, int threads, double cpuMicros, double wakeUps, double preemptions, double ioCalls) {

    /** The medians of each name over the runs that have it, the most CPU time first. */
    static List<ThreadCost> median(List<ThreadCost> ofAllRuns) {
        return ofAllRuns.stream().collect(Collectors.groupingBy(ThreadCost::name)).entrySet().stream()
                .map(named -> new ThreadCost(
                        named.getKey(),
                        (int) median(named.getValue(), ThreadCost::threads),
                        median(named.getValue(), ThreadCost::cpuMicros),
                        median(named.getValue(), ThreadCost::wakeUps),
                        median(named.getValue(), ThreadCost::preemptions),
                        median(named.getValue(), ThreadCost::ioCalls)))
                .sorted(Comparator.comparingDouble(ThreadCost::cpuMicros)
                        .reversed()
                        .thenComparing(ThreadCost::name))
                .toList();
    }

    private static double median(List<ThreadCost> runs, ToDoubleFunction<ThreadCost> value) {
        return Figures.median(runs.stream().mapToDouble(value).sorted().toArray());
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", name);
        json.put("threads", threads);
        json.put("cpuMicros", Row.rounded(cpuMicros));
        json.put("wakeUps", Row.rounded(wakeUps));
        json.put("preemptions", Row.rounded(preemptions));
        json.put("ioCalls", Row.rounded(ioCalls));
        return json;
    }
}
