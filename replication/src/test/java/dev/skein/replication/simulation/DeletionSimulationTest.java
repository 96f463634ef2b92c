package dev.skein.replication.simulation;

import dev.skein.core.FileTree;
import dev.skein.core.testing.Schedules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads, digests, lineage and the bytes in each replica's log agree with a model, over seeded schedules. */
final class DeletionSimulationTest {

    private static final int SCHEDULES = 16;

    @TempDir(factory = InMemoryDirectory.class)
    Path directory;

    @Test
    @Tag("simulation")
    void everyScheduleShowsAndStoresOnlyWhatIsLeft() {
        Schedules.run(SCHEDULES, seed -> {
            try {
                Path own = Files.createDirectory(directory.resolve("schedule"));
                try {
                    new DeletionWorld(seed, own).run();
                } finally {
                    FileTree.delete(own);
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
    }
}
