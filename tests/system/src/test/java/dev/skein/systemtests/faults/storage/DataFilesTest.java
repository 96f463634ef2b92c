package dev.skein.systemtests.faults.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.local.history.Identity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFilesTest {

    private static final int WRITTEN = 5_000;

    @TempDir
    private Path folder;

    @Test
    void cutsWithinWhatWasWritten() throws IOException {
        Path log = preallocated("00000001.log");

        assertTrue(DataFiles.cutNewest(folder, new Random(1), 4).isPresent());

        assertTrue(Files.size(log) <= WRITTEN * 3 / 4, Files.size(log) + " bytes");
    }

    @Test
    void tearsTheLastBytesOff() throws IOException {
        Path log = preallocated("00000001.log");

        assertTrue(DataFiles.cutNewest(folder, new Random(1), 0).isPresent());

        assertTrue(Files.size(log) < WRITTEN && Files.size(log) >= WRITTEN / 2, Files.size(log) + " bytes");
    }

    @Test
    void flipsOneBitOfWhatWasWritten() throws IOException {
        Path log = preallocated("00000001.log");
        byte[] before = Files.readAllBytes(log);

        assertTrue(DataFiles.flipOne(folder, ".log", new Random(1)).isPresent());

        byte[] after = Files.readAllBytes(log);
        int at = Arrays.mismatch(before, after);
        assertTrue(at >= 0 && at < WRITTEN, "at " + at);
        assertEquals(1, Integer.bitCount((before[at] ^ after[at]) & 0xff));
        before[at] = after[at];
        assertEquals(-1, Arrays.mismatch(before, after));
    }

    @Test
    void flipsABitOfAnyLogFileButTheNewest() throws IOException {
        Path log = Files.createDirectory(folder.resolve("log"));
        assertTrue(DataFiles.flipOld(folder, new Random(1)).isEmpty());
        Files.write(log.resolve("00000001.log"), new byte[WRITTEN]);
        Files.write(log.resolve("00000002.log"), new byte[WRITTEN]);

        DataFiles.Flip flip = DataFiles.flipOld(folder, new Random(1)).orElseThrow();

        assertTrue(flip.file().endsWith("00000001.log"), flip.text());
        assertTrue(Arrays.mismatch(flip.before(), Files.readAllBytes(flip.file())) >= 0);
        assertEquals(-1, Arrays.mismatch(flip.before(), Files.readAllBytes(log.resolve("00000002.log"))));
    }

    @Test
    void aFlipIsRepairedOnlyWhenTheSegmentIsRestoredOrReclaimed() throws IOException {
        Path log = preallocated("00000001.log");
        DataFiles.Flip flip = DataFiles.flipAt(log, 4_000, new Random(1));
        assertFalse(flip.isRepaired());

        Files.write(log, Arrays.copyOf(flip.before(), 3_000));
        assertFalse(flip.isRepaired());

        Files.write(log, flip.before());
        assertTrue(flip.isRepaired());
        Files.delete(log);
        assertTrue(flip.isRepaired());
    }

    @Test
    void anIndexFileIsReplacedOnlyWhenIntactFilesCoverItsRange() throws IOException {
        Path damaged = Files.write(folder.resolve("10-20-20.idx"), new byte[] {1, 2, 3, 4, 5});
        byte[] intact = ByteBuffer.allocate(5)
                .put((byte) 0)
                .putInt(Identity.crc(ByteBuffer.allocate(1)))
                .array();
        Files.write(folder.resolve("0-15-30.idx"), intact);
        Path rest = Files.write(folder.resolve("15-30-30.idx"), intact);
        assertFalse(MessageIndexFiles.isReplaced(damaged));

        Files.delete(damaged);
        assertTrue(MessageIndexFiles.isReplaced(damaged));

        Files.delete(rest);
        assertFalse(MessageIndexFiles.isReplaced(damaged));
    }

    @Test
    void filesOfTheLogIndexAreNoSegments() throws IOException {
        Files.createDirectory(folder.resolve("index"));
        preallocated("index/000004.log");

        assertFalse(DataFiles.removeOne(folder, ".log", new Random(1)).isPresent());
    }

    @Test
    void saysThatThereIsNothingToHurt() throws IOException {
        assertFalse(DataFiles.flipOne(folder, ".sst", new Random(1)).isPresent());
        assertFalse(
                DataFiles.removeOne(folder.resolve("none"), "", new Random(1)).isPresent());
    }

    private Path preallocated(String name) throws IOException {
        byte[] bytes = new byte[2 * WRITTEN];
        Arrays.fill(bytes, 0, WRITTEN, (byte) 7);
        return Files.write(folder.resolve(name), bytes);
    }
}
