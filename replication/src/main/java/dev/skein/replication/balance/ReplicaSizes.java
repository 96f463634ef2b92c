package dev.skein.replication.balance;

import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.NodeLog;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Estimates the log bytes of each local replica. Sampling reads the log index, so only the mean record size is sampled,
 * and rarely. The balance thread samples; any thread may read.
 */
final class ReplicaSizes {

    private static final long SAMPLE_AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final int SAMPLES_PER_TICK = 32;

    private record Sample(long records, long bytes, long nanos) {}

    private final NodeLog log;
    private final Map<String, Sample> samples = new ConcurrentHashMap<>();
    private final Map<String, Long> bytes = new ConcurrentHashMap<>();

    ReplicaSizes(NodeLog log) {
        this.log = log;
    }

    long bytes(String group) {
        return bytes.getOrDefault(group, 0L);
    }

    /**
     * Returns whether every group has a size.
     *
     * @param fetching whether a group's replica is filling in older records
     */
    boolean refresh(Set<String> groups, Predicate<String> fetching, long now) {
        samples.keySet().retainAll(groups);
        bytes.keySet().retainAll(groups);
        int budget = SAMPLES_PER_TICK;
        for (String group : groups) {
            GroupLog entries = log.find(group).orElse(null);
            if (entries == null) {
                continue;
            }
            long records = Math.max(1, entries.lastIndex() - entries.retainedFrom() + 1);
            Sample sample = samples.get(group);
            boolean partial = fetching.test(group);
            if (budget > 0 && (sample == null || partial || isOutdated(sample, records, now))) {
                budget--;
                // A sample of a log with holes expires at once.
                sample = new Sample(records, entries.estimatedBytes(), partial ? now - SAMPLE_AGE_NANOS_MAX : now);
                samples.put(group, sample);
            }
            if (sample != null) {
                bytes.put(group, (long) ((double) sample.bytes() * records / sample.records()));
            }
        }
        return samples.size() == groups.size();
    }

    private static boolean isOutdated(Sample sample, long records, long now) {
        return now - sample.nanos() >= SAMPLE_AGE_NANOS_MAX
                || Math.abs(records - sample.records()) > sample.records() / 4;
    }
}
