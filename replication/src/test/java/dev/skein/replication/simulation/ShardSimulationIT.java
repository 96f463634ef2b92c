package dev.skein.replication.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.OtherJvm;
import dev.skein.replication.Mutation;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The long runs of {@link ShardSimulationTest}.  */
@Tag("slow")
@Tag("long")
final class ShardSimulationIT {

    private static final int SCHEDULES = 28_000;

    /** What the checks here throw, and the state's own. Anything else would be trouble of the simulation's. */
    private static final Pattern BROKEN_PROMISE = Pattern.compile(
            "schedule \\d+: (java.lang.AssertionError|dev.skein.replication.shard.row.StateBrokenException): ");

    @TempDir(factory = InMemoryDirectory.class)
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Execution(ExecutionMode.CONCURRENT)
    void everyScheduleKeepsEveryPromise(int half) {
        ShardSimulationTest.run(SCHEDULES, seed -> seed % 2 == half, directory);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ack-before-commit",
                "serial-at-propose",
                "delivery-before-commit",
                "condition-at-propose",
                "dedup-by-connection",
                "snapshot-without-dedup",
                "snapshot-lacks-a-run"
            })
    void aDefectInTheShardIsNoticed(String mutation, @TempDir Path run) throws Exception {
        String schedules = Integer.toString(ShardSimulationTest.SCHEDULES_TO_NOTICE);
        String printed =
                OtherJvm.run(run, Mutation.Switch.class, BrokenShard.class, mutation, schedules, directory.toString());
        assertTrue(BROKEN_PROMISE.matcher(printed).find(), () -> mutation + " went unseen; printed: " + printed);
    }
}
