package dev.skein.systemtests.faults.inject;

import dev.skein.local.traffic.Leaders;
import dev.skein.systemtests.faults.environment.Fault;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.plan.FaultKind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Stops all publishing. At the end a leader restarts, and traffic resumes once leadership has returned to it. The
 * first messages are then stamped by a node whose newest log entries are old.
 */
final class QuietSpell implements Fault {

    private static final Duration RETURN_TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 200;

    private final Ground ground;
    private final Random random;

    QuietSpell(Ground ground, Random random) {
        this.ground = ground;
        this.random = random;
    }

    @Override
    public String begin() {
        ground.fleet().quiet(true);
        return FaultKind.QUIET_SPELL.word();
    }

    @Override
    public void end() throws IOException, InterruptedException {
        try {
            restart(List.of(ground.leader(random)));
        } finally {
            ground.fleet().quiet(false);
        }
    }

    private void restart(List<String> leader) throws IOException, InterruptedException {
        if (random.nextBoolean()) {
            ground.processes().kill(leader);
        } else {
            ground.processes().stop(leader);
        }
        ground.processes().start(leader);
        ground.cluster().waitUntilWhole(RETURN_TIMEOUT);
        long deadline = System.nanoTime() + RETURN_TIMEOUT.toNanos();
        while (!new Leaders(ground.cluster().status(true)).allAtHome()) {
            if (!Pause.upTo(POLL_MILLIS, deadline)) {
                throw new IOException("leaders did not return home within " + RETURN_TIMEOUT.toSeconds() + " s");
            }
        }
    }
}
