package dev.skein.systemtests.faults.soak;

import com.google.common.math.Quantiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One resource over the time of a soak run.
 *
 * @param noise growth by this much is never a finding
 */
record Plot(String title, double noise, List<Sample> samples) {
    static final double GROWTH_MAX = 1.15;

    /** A new process warms up for this long. In a new cluster, retention has freed its first space by then. */
    private static final double WARM_UP_MINUTES = 10;

    private static final double JUDGED_MINUTES_MIN = 10;

    /** @param life a process id where a restart would hide a leak, and otherwise 0 */
    record Sample(String series, long life, double minute, double value) {}

    /** The medians of the first and of the last third of a series, after its warm-up. */
    record Trend(String series, double minutes, double early, double late) {}

    Plot(String title, double noise) {
        this(title, noise, new ArrayList<>());
    }

    /** Whether a run is long enough for a trend. */
    static boolean isJudged(Duration run) {
        return run.toSeconds() / 60.0 > WARM_UP_MINUTES + JUDGED_MINUTES_MIN;
    }

    /** The trend that is nearest to its limit, or farthest beyond it; empty if the run was too short. */
    Optional<Trend> steepest() {
        return Stream.concat(
                        samples.stream().collect(Collectors.groupingBy(Sample::series)).values().stream(),
                        samples.stream()
                                .collect(Collectors.groupingBy(sample -> List.of(sample.series, sample.life)))
                                .values()
                                .stream())
                .flatMap(series -> trend(series).stream())
                .max(Comparator.comparingDouble(this::excess));
    }

    boolean grows() {
        return steepest().filter(trend -> excess(trend) > 0).isPresent();
    }

    private double excess(Trend trend) {
        return trend.late - Math.max(GROWTH_MAX * trend.early, trend.early + noise);
    }

    private static Optional<Trend> trend(List<Sample> series) {
        double from = series.get(0).minute + WARM_UP_MINUTES;
        double minutes = series.getLast().minute - from;
        List<Double> values = series.stream()
                .filter(sample -> sample.minute >= from)
                .map(Sample::value)
                .toList();
        int third = values.size() / 3;
        return minutes < JUDGED_MINUTES_MIN || third == 0
                ? Optional.empty()
                : Optional.of(new Trend(
                        series.get(0).series,
                        minutes,
                        Quantiles.median().compute(values.subList(0, third)),
                        Quantiles.median().compute(values.subList(values.size() - third, values.size()))));
    }
}
