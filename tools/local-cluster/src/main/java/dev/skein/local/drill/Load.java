package dev.skein.local.drill;

import dev.skein.local.traffic.Probes;
import java.util.List;
import java.util.stream.Stream;

/**
 * How much the clients of a drill publish.
 *
 * @param rate chat messages per second
 * @param probeThinning multiplies the time between two probes
 */
public record Load(int rate, int probeThinning) {

    /** At their full rate, the probes of three regions are 150 messages per second, so light loads thin them too. */
    private static final List<Load> STEPS =
            List.of(new Load(10, 5), new Load(30, 2), new Load(75, 1), new Load(150, 1), new Load(300, 1));

    /** Ascending loads that end with this rate. */
    static List<Load> stepsTo(int rate) {
        return Stream.concat(STEPS.stream().filter(step -> step.rate < rate), Stream.of(new Load(rate, 1)))
                .toList();
    }

    /** The time between two probes. A measured pause can be too long by that much. */
    public long probeMillis() {
        return Probes.PERIOD_MILLIS * probeThinning;
    }

    @Override
    public String toString() {
        return rate + " chat messages per second, probes every " + probeMillis() + " ms";
    }
}
