package dev.skein.replication.jraft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.LogId;
import dev.skein.replication.jraft.storage.Tombstone.Stage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Of a replica that knew term 9 and had nothing after entry 100 of term 7. */
class TombstoneTest {

    private static final Tombstone TOMBSTONE = new Tombstone(Stage.DELETING, 9, 7, 100);

    @TempDir
    Path group;

    @Test
    void standsUntilAnotherTakesItsPlace() throws IOException {
        assertEquals(Optional.empty(), Tombstone.read(group));
        TOMBSTONE.write(group);
        assertEquals(Optional.of(TOMBSTONE), Tombstone.read(group));
        TOMBSTONE.at(Stage.REPLACED).write(group);
        assertEquals(Optional.of(new Tombstone(Stage.REPLACED, 9, 7, 100)), Tombstone.read(group));
    }

    @Test
    void whoHasLessThanTheDeletedReplicaDoesNotVoteInItsName() {
        assertFalse(TOMBSTONE.isReachedBy(new LogId(0, 0)));
        assertFalse(TOMBSTONE.isReachedBy(new LogId(99, 7)));
        assertFalse(TOMBSTONE.isReachedBy(new LogId(200, 6)));
        assertTrue(TOMBSTONE.isReachedBy(new LogId(100, 7)));
        assertTrue(TOMBSTONE.isReachedBy(new LogId(90, 8)));
    }
}
