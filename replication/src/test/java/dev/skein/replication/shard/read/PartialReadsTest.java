package dev.skein.replication.shard.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PartialReadsTest {

    private static final int ENTRY_BYTES = 128 << 10;
    private static final long COST = ENTRY_BYTES / 8;

    private final PartialReads reads = new PartialReads();

    @Test
    void aLoneSubscriptionReadsByOffset() {
        assertEquals(0, entriesReadWhole());
    }

    @Test
    void noMoreIsReadWholeThanSharingHasSaved() {
        share(3 * 8 + 7);
        assertEquals(3, entriesReadWhole());
    }

    @Test
    void aLongCatchUpLeavesLimitedSavings() {
        share(100_000);
        assertEquals(PartialReads.SAVED_BYTES_MAX / ENTRY_BYTES, entriesReadWhole());
    }

    private void share(int runs) {
        for (int i = 0; i < runs; i++) {
            reads.saved(COST);
        }
    }

    /** By a reader that needs one run of each entry. */
    private long entriesReadWhole() {
        return LongStream.rangeClosed(1, 1_000)
                .filter(index -> reads.prefersWhole(index, COST, ENTRY_BYTES))
                .count();
    }
}
