package dev.skein.benchmarks.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class AutoscalerTest {

    private final Autoscaler autoscaler = new Autoscaler(4, 2);

    @Test
    void scalesOutAtOnceBeyondTheToleranceAndWaitsForStartingGateways() {
        assertEquals(1, autoscaler.turn(1, List.of(0.65)));
        assertEquals(2, autoscaler.turn(1, List.of(0.7)));
        assertEquals(2, autoscaler.turn(2, List.of(0.9)));
        assertEquals(4, autoscaler.turn(3, List.of(1.0, 1.0, 1.0)));
    }

    @Test
    void scalesInOnlyAfterTheStabilizationWindow() {
        assertEquals(2, autoscaler.turn(2, List.of(0.6, 0.6)));
        assertEquals(2, autoscaler.turn(2, List.of(0.1, 0.1)));
        assertEquals(1, autoscaler.turn(2, List.of(0.1, 0.1)));
    }
}
