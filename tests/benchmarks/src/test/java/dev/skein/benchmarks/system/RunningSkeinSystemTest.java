package dev.skein.benchmarks.system;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.benchmarks.harness.Durability;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.TargetPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RunningSkeinSystemTest {

    @Test
    void findsTheLeaderOfAShardThatIsElectingOne(@TempDir Path directory) throws IOException {
        SkeinTarget skein = new SkeinTarget("skein", SkeinJvm.c1(List.of()), false);
        TargetPlan plan = new TargetPlan(Durability.FSYNC_QUORUM, 1, 3, false, directory, Duration.ZERO);
        try (RunningTarget cluster = skein.start(plan, line -> {})) {
            ServerProcess first = cluster.leaderOf("room");
            first.kill();

            ServerProcess second = cluster.leaderOf("room");

            assertNotEquals(first.name(), second.name());
            assertTrue(second.isAlive());
        }
    }
}
