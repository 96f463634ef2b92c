package dev.skein.benchmarks.measure;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The counters of every thread of some processes, at one moment. Linux keeps context switches only per thread, so a
 * thread that ends between two readings is missing from their difference.
 */
final class ThreadCounters {

    /** The number of a thread in its pool. Linux keeps only the first 15 characters of a name. */
    private static final Pattern NUMBER = Pattern.compile("(?<=\\p{L})[-#_. \\d]+$");

    private record Counted(String group, ThreadUsage usage) {}

    private final Map<String, Counted> byThreadId = new HashMap<>();

    ThreadCounters(List<ProcessGauge> processes) {
        for (ProcessGauge process : processes) {
            process.threads()
                    .forEach((id, thread) -> thread.threadUsage()
                            .ifPresent(usage -> byThreadId.put(id, new Counted(group(thread.name()), usage))));
        }
    }

    private static String group(String name) {
        return NUMBER.matcher(name).replaceFirst("");
    }

    /** The usage since an earlier reading, by thread name without its number. */
    Map<String, ThreadUsage> since(ThreadCounters earlier) {
        Map<String, ThreadUsage> groups = new TreeMap<>();
        byThreadId.forEach((id, now) -> {
            Counted before = earlier.byThreadId.get(id);
            groups.merge(now.group, before == null ? now.usage : now.usage.since(before.usage), ThreadUsage::plus);
        });
        return groups;
    }
}
