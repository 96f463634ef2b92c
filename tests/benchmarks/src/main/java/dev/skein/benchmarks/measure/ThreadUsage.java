package dev.skein.benchmarks.measure;

/**
 * What a thread, or a group of threads, has used.
 *
 * @param threads in the group
 * @param voluntarySwitches context switches because the thread had to wait; each ends with a wake-up
 * @param involuntarySwitches context switches because the scheduler preempted the thread
 * @param ioCalls system calls, as {@link ProcessGauge#ioCalls} counts them
 */
public record ThreadUsage(int threads, long cpuNanos, long voluntarySwitches, long involuntarySwitches, long ioCalls) {

    static final ThreadUsage NONE = new ThreadUsage(0, 0, 0, 0, 0);

    /** Context switches of both kinds. */
    public long switches() {
        return voluntarySwitches + involuntarySwitches;
    }

    ThreadUsage plus(ThreadUsage other) {
        return new ThreadUsage(
                threads + other.threads,
                cpuNanos + other.cpuNanos,
                voluntarySwitches + other.voluntarySwitches,
                involuntarySwitches + other.involuntarySwitches,
                ioCalls + other.ioCalls);
    }

    ThreadUsage since(ThreadUsage earlier) {
        return new ThreadUsage(
                threads,
                cpuNanos - earlier.cpuNanos,
                voluntarySwitches - earlier.voluntarySwitches,
                involuntarySwitches - earlier.involuntarySwitches,
                ioCalls - earlier.ioCalls);
    }
}
