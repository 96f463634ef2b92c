package dev.skein.local.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The machine is a queue that serves {@code capacity} messages per second. */
class LoadGovernorTest {

    private final List<String> progress = new ArrayList<>();
    private double capacity = 1_000;
    private double queued;
    private int rate;

    @Test
    void aFastMachineGetsTheFullLoad() throws Exception {
        LoadGovernor governor = governor(Load.stepsTo(500));
        governor.rampUp();

        assertEquals(new Load(500, 1), governor.load());
        assertFalse(governor.isReduced());
    }

    @Test
    void aSlowMachineGetsTheHighestLoadThatItCarries() throws Exception {
        capacity = 50;
        LoadGovernor governor = governor(Load.stepsTo(150));
        governor.rampUp();

        assertEquals(30, rate);
        assertTrue(governor.isReduced());
    }

    @Test
    void lowersTheLoadWhenTheMachineSlowsDownLater() throws Exception {
        LoadGovernor governor = governor(Load.stepsTo(150));
        governor.rampUp();
        capacity = 100;
        governor.awaitNoBacklog();

        assertTrue(rate < capacity);
        assertTrue(queued < capacity);
    }

    @Test
    void waitsForABacklogWithoutChangingAGivenRate() throws Exception {
        queued = 20_000;
        governor(List.of(new Load(150, 1))).awaitNoBacklog();

        assertEquals(0, queued);
        assertEquals(150, rate);
        assertTrue(progress.get(0).contains("waiting for the backlog to drain, 8 of 120 s"), progress::toString);
    }

    @Test
    void givesUpOnABacklogThatStays() {
        LoadGovernor governor = governor(List.of(new Load(2_000, 1)));

        String message = assertThrows(IOException.class, governor::rampUp).getMessage();
        assertTrue(message.startsWith("age of the backlog after 120 s: ") && message.contains("--rate"), message);
    }

    @Test
    void theRestOfTheChatKeepsTheMachineBusyWithABoundedBacklog() throws Exception {
        capacity = 200;
        LoadGovernor governor = governor(Load.stepsTo(500));
        for (int sample = 0; sample < 1_000; sample++) {
            governor.hurry();
        }

        assertEquals(3 * capacity, queued, 50);
    }

    private LoadGovernor governor(List<Load> steps) {
        return new LoadGovernor(steps, load -> rate = load.rate(), this::nextAge, progress::add);
    }

    private Duration nextAge() {
        queued = Math.max(0, queued + (rate - capacity) / LoadGovernor.SAMPLES_PER_SECOND);
        return Duration.ofMillis(Math.round(1_000 * queued / capacity));
    }
}
