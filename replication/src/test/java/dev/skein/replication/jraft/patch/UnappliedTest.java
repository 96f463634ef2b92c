package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class UnappliedTest {

    private final Unapplied unapplied = new Unapplied();

    @Test
    void whatIsNotCommittedIsNoLag() {
        unapplied.received(1, 10, 1_000_000);
        unapplied.received(11, 11, 50);
        assertEquals(1_000_050, unapplied.bytes());
        assertEquals(0, unapplied.lag(0, 9));
        assertEquals(1_000_000, unapplied.lag(0, 10));
        assertEquals(1_000_050, unapplied.lag(0, 11));
    }

    @Test
    void whatIsAppliedIsForgotten() {
        unapplied.received(1, 10, 1_000_000);
        unapplied.received(11, 20, 50);
        assertEquals(50, unapplied.lag(10, 20));
        assertEquals(50, unapplied.bytes());
        assertEquals(0, unapplied.lag(20, 20));
        assertEquals(0, unapplied.bytes());
    }

    @Test
    void smallOnesAreCountedTogether() {
        for (int index = 1; index <= 10; index++) {
            unapplied.received(index, index, 100);
        }
        assertEquals(0, unapplied.lag(0, 9));
        assertEquals(1_000, unapplied.lag(0, 10));
        assertEquals(0, unapplied.lag(10, 10));
    }

    @Test
    void whatIsSentAgainCountsOnce() {
        unapplied.received(1, 10, 1_000_000);
        unapplied.received(11, 20, 50);
        unapplied.received(15, 16, 7);
        unapplied.received(17, 17, 3);
        assertEquals(1_000_010, unapplied.bytes());
        unapplied.received(1, 17, 900_000);
        assertEquals(900_000, unapplied.lag(0, 17));
    }
}
