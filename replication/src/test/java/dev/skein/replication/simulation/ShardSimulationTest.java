package dev.skein.replication.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.Schedules;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A shard's replicas live through seeded schedules: leaders that change at any moment, crashes, snapshots written
 * and installed, answers lost, requests doubled. After each everything that was promised is checked.
 */
final class ShardSimulationTest {

    /** The first few; {@link ShardSimulationIT} runs them all. */
    private static final int SCHEDULES = 300;

    /** A defect that stays unseen for so many schedules would be a gap in the checks. */
    static final int SCHEDULES_TO_NOTICE = 2_000;

    private static final int SCHEDULES_TO_REPEAT = 100;

    @TempDir(factory = InMemoryDirectory.class)
    Path directory;

    @Test
    void everyScheduleKeepsEveryPromise() {
        run(SCHEDULES, seed -> true, directory);
    }

    static void run(int schedules, LongPredicate chosen, Path directory) {
        long[] messages = {0};
        long[] members = {0};
        Schedules.run(schedules, seed -> {
            if (!chosen.test(seed)) {
                return;
            }
            SimulatedWorld world = new SimulatedWorld(seed, Defect.NONE, directory);
            world.run();
            messages[0] += world.messages();
            members[0] += world.members();
        });
        assertTrue(messages[0] > 0, "nothing was published");
        assertTrue(members[0] > 0, "nobody was present");
    }

    @Test
    void aSeedIsTheSameScheduleEachTime() {
        for (long seed = 0; seed < SCHEDULES_TO_REPEAT; seed++) {
            assertEquals(trace(seed), trace(seed), "seed " + seed);
        }
    }

    private long trace(long seed) {
        SimulatedWorld world = new SimulatedWorld(seed, Defect.NONE, directory);
        world.run();
        return world.time().trace();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDefectBelowTheShardIsNoticed(Defect defect) {
        assertNoticed(defect);
    }

    private void assertNoticed(Defect defect) {
        Optional<String> found =
                Schedules.firstBroken(SCHEDULES_TO_NOTICE, seed -> new SimulatedWorld(seed, defect, directory).run());
        assertTrue(found.isPresent(), defect + " went unseen in " + SCHEDULES_TO_NOTICE + " schedules");
    }
}
