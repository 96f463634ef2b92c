package dev.skein.replication.jraft.adapter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class EarlierEndTest {

    private static final long SECOND = EarlierEnd.AGE_NANOS;

    private final EarlierEnd end = new EarlierEnd();

    @Test
    void isTheEndOfASecondAgoOrMore() {
        assertEquals(Long.MAX_VALUE, end.at(-7, 10));
        assertEquals(Long.MAX_VALUE, end.at(-8 + SECOND, 20));
        assertEquals(10, end.at(-7 + SECOND, 30));
        assertEquals(10, end.at(-8 + 2 * SECOND, 40));
        assertEquals(30, end.at(-7 + 2 * SECOND, 50));
    }

    @Test
    void isForgottenWhenNobodyLookedForLong() {
        end.at(0, 10);
        end.at(SECOND, 20);
        long later = SECOND + EarlierEnd.GAP_NANOS_MAX + 1;
        assertEquals(Long.MAX_VALUE, end.at(later, 1_000));
        assertEquals(1_000, end.at(later + SECOND, 2_000));
    }
}
