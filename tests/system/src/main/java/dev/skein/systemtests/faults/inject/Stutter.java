package dev.skein.systemtests.faults.inject;

import dev.skein.systemtests.faults.environment.Fault;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.plan.FaultKind;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** A leader that does something between its pauses: too alive to be given up at once, too slow to lead. */
final class Stutter implements Fault {

    private static final int STILL_MILLIS_MIN = 100;
    private static final int STILL_MILLIS_SPREAD = 1_400;
    private static final int ALIVE_MILLIS_MIN = 20;
    private static final int ALIVE_MILLIS_SPREAD = 300;

    private final Ground ground;
    private final Random random;
    private List<String> node = List.of();

    Stutter(Ground ground, Random random) {
        this.ground = ground;
        this.random = random;
    }

    @Override
    public String begin() throws IOException {
        node = List.of(ground.leader(random));
        return FaultKind.STUTTERING_LEADER.word() + " " + node.get(0);
    }

    @Override
    public void hold(long untilNanos) throws IOException, InterruptedException {
        boolean more = true;
        while (more) {
            ground.processes().pause(node);
            try {
                more = Pause.upTo(STILL_MILLIS_MIN + random.nextInt(STILL_MILLIS_SPREAD), untilNanos);
            } finally {
                ground.processes().resume(node);
            }
            more = more && Pause.upTo(ALIVE_MILLIS_MIN + random.nextInt(ALIVE_MILLIS_SPREAD), untilNanos);
        }
    }

    @Override
    public void end() {
        // It goes on after each pause.
    }
}
