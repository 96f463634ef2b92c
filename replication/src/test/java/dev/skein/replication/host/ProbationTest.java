package dev.skein.replication.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbationTest {

    private static final long SECOND = 1_000_000_000L;

    private final Probation probation = new Probation();
    private long now;
    private long process = 1;

    @Test
    void doublesWithEachRelapseUpToFiveMinutes() {
        List<Integer> seconds = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            seconds.add(secondsToPass());
            probation.unhealthy(true, now);
        }

        assertEquals(List.of(5, 5, 10, 20, 40, 80, 160, 300, 300), seconds);
    }

    @Test
    void aLinkThatFlapsEveryTwelveSecondsSoonPassesNoMore() {
        int passed = 0;
        for (int flap = 0; flap < 50; flap++) {
            stayHealthy(10);
            passed += probation.isPassed(now) ? 1 : 0;
            probation.unhealthy(true, now);
            now += 2 * SECOND;
        }

        assertEquals(3, passed);
    }

    @Test
    void aRestartOrALongHealthyTimeClearsTheRecord() {
        relapse(3);
        process++;
        assertEquals(5, secondsToPass());

        relapse(3);
        stayHealthy(60);
        probation.unhealthy(true, now);
        assertEquals(5, secondsToPass());
    }

    @Test
    void thisNodesOwnIsolationIsNotHeldAgainstThePeer() {
        for (int i = 0; i < 5; i++) {
            assertEquals(5, secondsToPass());
            probation.unhealthy(false, now);
        }
    }

    private void relapse(int times) {
        for (int i = 0; i < times; i++) {
            secondsToPass();
            probation.unhealthy(true, now);
        }
    }

    private int secondsToPass() {
        int seconds = 0;
        for (probation.healthy(process, now); !probation.isPassed(now); seconds++) {
            stayHealthy(1);
        }
        return seconds;
    }

    private void stayHealthy(int seconds) {
        probation.healthy(process, now);
        now += seconds * SECOND;
        probation.healthy(process, now);
    }
}
