package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Every start replays the control log, so commands of level 1 must yield for ever what release 9a387c4 yields. */
final class LevelOneReplayTest {

    /** Computed by this test on the classes of 9a387c4. Never update it. */
    private static final String RELEASED = "25113ee14924d5a4868cbd76967dedee857d09a4de94338367cd9bc6731acf90";

    @Test
    void placementsAndDefaultsAreThoseOfTheFirstRelease() throws NoSuchAlgorithmException {
        MessageDigest states = MessageDigest.getInstance("SHA-256");
        for (long seed = 0; seed < 100; seed++) {
            ControlHistory history = new ControlHistory(seed);
            ControlMachine machine = new ControlMachine(history.birth(), ControlHistory.REGIONS);
            for (int index = 1; index <= 60; index++) {
                machine.apply(index, history.next());
                states.update(machine.state().toByteArray());
            }
        }
        assertEquals(RELEASED, HexFormat.of().formatHex(states.digest()));
    }
}
