package dev.skein.compatibility.stored;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The snapshots and the log of every format are enough without RocksDB. */
@Tag("slow")
@Tag("long")
class StoreRebuildIT {
    @ParameterizedTest
    @MethodSource("dev.skein.compatibility.stored.StoredDataIT#fixtures")
    void rebuildsTheStoreFromTheSnapshotsAndLogOfTheRelease(Path archive, @TempDir Path directory) throws IOException {
        Fixture fixture = Fixture.unpack(archive, directory);
        for (String step : List.of("rebuild before the upgrade", "rebuild after the upgrade")) {
            StoredDataIT.deleteStore(fixture);
            try (FixtureCluster cluster = FixtureCluster.start(fixture)) {
                StoredDataIT.check(step, fixture, cluster);
            }
        }
    }
}
