package dev.skein.local.drill;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Keeps the highest mean CPU use of the machine, or of the container, among some intervals. */
final class CpuMeter {

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private int peakPercent;

    /** Begins an interval: each reading covers the time since the previous one. */
    void begin() {
        system.getCpuLoad();
    }

    /** Ends an interval, and begins the next. */
    void sample() {
        peakPercent = Math.max(peakPercent, (int) Math.round(100 * system.getCpuLoad()));
    }

    int peakPercent() {
        return peakPercent;
    }
}
