package dev.skein.systemtests.faults.inject;

import dev.skein.systemtests.faults.environment.Fault;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Workload;
import java.io.IOException;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A bad link or disk, and bursts of incompressible messages that each take seconds to cross a narrow link. */
final class BulkTraffic implements Fault {

    private static final long PERIOD_MILLIS = 15_000;
    private static final int BURST_MESSAGES = 10;

    /** 200 kB in Base64. */
    private static final int NOISE_BYTES = 150_000;

    private final Fault fault;
    private final Ground ground;
    private final Random noise;
    private final ScheduledExecutorService bursts = Executors.newSingleThreadScheduledExecutor();

    BulkTraffic(Fault fault, Ground ground, Random random) {
        this.noise = new Random(random.nextLong());
        this.fault = fault;
        this.ground = ground;
    }

    @Override
    public String begin() throws IOException, InterruptedException {
        return fault.begin() + ", with bulk traffic";
    }

    @Override
    public void hold(long untilNanos) throws IOException, InterruptedException {
        Future<?> sending = bursts.scheduleWithFixedDelay(this::burst, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        fault.hold(untilNanos);
        if (!sending.cancel(false)) {
            throw new IOException("the bulk traffic has failed");
        }
    }

    private void burst() {
        String region = Ground.pick(ground.regions(), noise);
        byte[] bytes = new byte[NOISE_BYTES];
        for (int i = 0; i < BURST_MESSAGES; i++) {
            noise.nextBytes(bytes);
            ground.fleet()
                    .chat(region)
                    .offer(Workload.BULK_CHANNEL, "bulk", Base64.getEncoder().encodeToString(bytes));
        }
    }

    @Override
    public void end() throws IOException, InterruptedException {
        bursts.shutdown();
        fault.end();
    }
}
