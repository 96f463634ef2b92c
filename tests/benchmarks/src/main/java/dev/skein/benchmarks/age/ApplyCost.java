package dev.skein.benchmarks.age;

import static dev.skein.benchmarks.age.Finding.secondsSince;
import static dev.skein.benchmarks.age.Finding.text;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import dev.skein.benchmarks.age.Finding.Verdict;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.store.RocksStore;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies 30 simulated days to one shard on RocksDB, with a new producer every 10 s. Producers are forgotten after
 * seven days, so day 7 is the last without removals. The scale does not apply.
 */
final class ApplyCost {

    private static final int DAYS = 30;
    private static final int BASELINE_DAY = 7;
    private static final long PRODUCER_MILLIS = 10_000;
    private static final int ENTRIES_PER_DAY = 8_640;

    /** From day 8 on each entry also removes a producer, which is a step in cost. After this day it must stay level. */
    private static final int STEADY_DAY = 9;

    private static final double STEP_MAX = 3;
    private static final double GROWTH_MAX = 1.5;

    /** A cost that explodes ends the simulation early. */
    private static final double SECONDS_MAX = 60;

    private final ShardMachine machine;
    private long index;

    private ApplyCost(ShardMachine machine) {
        this.machine = machine;
    }

    static void measure(Run run) {
        ShardId shard = new ShardId("bench", 0);
        try (RocksStore store = RocksStore.open(run.directory());
                ShardMachine machine = new ShardMachine(
                        shard,
                        store.shardStore(shard),
                        any -> Optional.empty(),
                        TimeSource.system(),
                        new ShardMetrics(new MetricRegistry()),
                        new IndexFiles(shard, run.directory()))) {
            new ApplyCost(machine).simulate(run, store);
        }
    }

    private void simulate(Run run, RocksStore store) {
        apply(Entries.policy());
        store.enableBlobs();
        long started = System.nanoTime();
        List<Double> days = new ArrayList<>();
        while (days.size() < DAYS && (days.size() < STEADY_DAY || secondsSince(started) < SECONDS_MAX)) {
            days.add(microsPerEntryOfNextDay());
        }
        run.say("us per entry, day by day: " + days.stream().map(Math::round).toList());
        run.found(finding(days));
    }

    private static Finding finding(List<Double> days) {
        double baseline = days.get(BASELINE_DAY - 1);
        double steady = days.get(STEADY_DAY - 1);
        double last = days.getLast();
        return new Finding(
                Part.APPLY,
                "processor time to apply an entry, with a new producer every 10 s",
                text("%.0f us on day 7, %.0f us on day 9, %.0f us on day %d", baseline, steady, last, days.size()),
                text("flat: day 30 at most %.1f times day 9 and %.0f times day 7", GROWTH_MAX, STEP_MAX),
                Verdict.of(days.size() == DAYS && last <= GROWTH_MAX * steady && last <= STEP_MAX * baseline),
                Map.of("day7Micros", baseline, "day9Micros", steady, "lastMicros", last, "lastDay", days.size()));
    }

    private double microsPerEntryOfNextDay() {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int entry = 0; entry < ENTRIES_PER_DAY; entry++) {
            ByteString token = Entries.token(index);
            List<PublishOutcome> outcomes =
                    apply(Entries.message(index * PRODUCER_MILLIS, token, 1, "bench:c" + index % 100, token));
            if (!(outcomes.get(0) instanceof PublishOutcome.Accepted)) {
                throw new IllegalStateException("entry " + index + ": " + outcomes + " (expected: accepted)");
            }
        }
        return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before) / 1e3 / ENTRIES_PER_DAY;
    }

    private List<PublishOutcome> apply(ByteString entry) {
        ApplyBatch batch = machine.begin();
        List<PublishOutcome> outcomes = batch.apply(++index, 1, entry);
        batch.finish();
        return outcomes;
    }
}
