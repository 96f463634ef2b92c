package dev.skein.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.skein.server.access.Caller;
import org.junit.jupiter.api.Test;

class PresenceSharesTest {
    private static final long EVE = 1;
    private static final long BOB = 3;

    @Test
    void aUserGetsFourFifthsOfASmallHeapsBudgetAndCanGiveItBack() {
        PresenceShares shares = new PresenceShares(100, 160L << 20);

        int taken = fill(shares, EVE);

        assertEquals(8 << 10, taken, 1);
        assertNull(shares.add(BOB, 5));
        assertNull(shares.add(BOB, -5));
        assertNull(shares.add(EVE, -taken));
        assertEquals(taken, fill(shares, EVE));
    }

    @Test
    void aLargeHeapDoesNotRaiseAUsersLimitAndServicesHaveNone() {
        PresenceShares shares = new PresenceShares(100, 16L << 30);

        assertEquals(PresenceShares.USER_BYTES_MAX >> 10, fill(shares, EVE));
        assertNull(shares.add(Caller.SERVICE_SHARE, 1 << 20));
    }

    @Test
    void withoutALimitOfConnectionsAUserLeavesStreamsForOthers() {
        PresenceShares shares = new PresenceShares(100, 1L << 30);
        for (int i = 0; i < 80; i++) {
            assertNull(shares.open(EVE, Integer.MAX_VALUE));
        }

        assertNotNull(shares.open(EVE, Integer.MAX_VALUE));
        shares.ended(EVE);
        shares.release(EVE);
        assertNull(shares.open(EVE, Integer.MAX_VALUE));
        assertNull(shares.open(BOB, Integer.MAX_VALUE));
    }

    @Test
    void endedStreamsCountUntilTheyAreReleased() {
        PresenceShares shares = new PresenceShares(100, 1L << 30);
        for (int i = 0; i < 6; i++) {
            assertNull(shares.open(EVE, 3));
            shares.ended(EVE);
        }

        assertNotNull(shares.open(EVE, 3));
        shares.release(EVE);
        assertNull(shares.open(EVE, 3));
    }

    private static int fill(PresenceShares shares, long share) {
        int kib = 0;
        while (kib < 1 << 20 && shares.add(share, 1) == null) {
            kib++;
        }
        return kib;
    }
}
