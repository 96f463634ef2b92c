package dev.skein.local.drill;

/**
 * How the machine carried a drill.
 *
 * @param load at the last outage, which has the lightest one
 * @param reduced whether a backlog kept the load below the highest one
 * @param cpuPercent the highest CPU use by all processes, before or during a failover; 0 if unknown
 */
public record LoadReport(Load load, boolean reduced, int cpuPercent) {

    private static final int SATURATED_PERCENT = 90;

    /** Whether the machine is likely to have lengthened the pauses. */
    public boolean isSaturated() {
        return reduced || cpuPercent >= SATURATED_PERCENT;
    }
}
