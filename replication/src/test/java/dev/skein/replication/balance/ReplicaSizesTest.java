package dev.skein.replication.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.segmented.LogDirectory;
import dev.skein.replication.nodelog.segmented.Records;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaSizesTest {

    private static final String GROUP = "chat--0";

    @Test
    void estimatesALongLogOfUnevenRecordsAndFollowsItsGrowth(@TempDir Path path) throws Exception {
        LogDirectory directory = new LogDirectory(path);
        directory.config = directory.config.withSegmentBytes(16 << 20);
        try (SegmentedNodeLog log = directory.open()) {
            GroupLog group = log.group(GROUP);
            group.append(Records.sized(1, 8_000, 1, 500));
            group.append(Records.sized(8_001, 10_000, 1, 3_000));
            ReplicaSizes sizes = new ReplicaSizes(log);
            sizes.refresh(Set.of(GROUP), name -> false, 0);
            assertEquals(10e6, (double) sizes.bytes(GROUP), 1e6);

            group.append(Records.sized(10_001, 12_000, 1, 1_000));
            sizes.refresh(Set.of(GROUP), name -> false, 1);
            assertEquals(12e6, (double) sizes.bytes(GROUP), 1.2e6);

            sizes.refresh(Set.of(), name -> false, 2);
            assertEquals(0, sizes.bytes(GROUP));
        }
    }
}
