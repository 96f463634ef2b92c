package dev.skein.local.drill;

import dev.skein.local.process.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Chooses the highest load that causes no backlog. It works upwards from the lightest one, because overloading cold
 * JVMs causes elections and a backlog that takes minutes to drain. Used by the drill's thread.
 */
final class LoadGovernor {

    static final int SAMPLES_PER_SECOND = 10;

    /** A message that waits longer is backlog. The round trips of the widest WAN profile add up to 0.4 s. */
    private static final Duration AGE_MAX = Duration.ofSeconds(1);

    /** The same after the last outage, when no pause is measured any more. */
    private static final Duration AGE_MAX_AFTERWARDS = Duration.ofSeconds(3);

    /** The first backlog is often only the JIT compilers at work. */
    private static final int SETBACKS_MAX = 2;

    private static final int STEADY_SAMPLES = 3 * SAMPLES_PER_SECOND;
    private static final int STEP_DOWN_SAMPLES = 8 * SAMPLES_PER_SECOND;
    private static final int TIMEOUT_SECONDS = 120;

    /** The governor's only source of time. */
    @FunctionalInterface
    interface Sampler {
        /** Waits until the next sample is due, and returns the age of the oldest waiting message. */
        Duration next() throws InterruptedException;
    }

    private final List<Load> steps;
    private final Consumer<Load> clients;
    private final Sampler sampler;
    private final Progress progress;
    private int step;

    /** @param steps ascending; the clients are set to the first one */
    LoadGovernor(List<Load> steps, Consumer<Load> clients, Sampler sampler, Progress progress) {
        this.steps = List.copyOf(steps);
        this.clients = clients;
        this.sampler = sampler;
        this.progress = progress;
        clients.accept(steps.get(0));
    }

    Load load() {
        return steps.get(step);
    }

    boolean isReduced() {
        return step < steps.size() - 1;
    }

    /** Raises the load step by step, and takes back a step that causes a backlog. */
    void rampUp() throws IOException, InterruptedException {
        progress.say((isReduced() ? "choosing a load, starting with " : "load: ") + load());
        awaitNoBacklog();
        int setbacks = 0;
        while (isReduced() && setbacks < SETBACKS_MAX) {
            move(1);
            if (!isSteady()) {
                move(-1);
                awaitNoBacklog();
                setbacks++;
            }
        }
    }

    /**
     * Returns after three seconds without a backlog, and lowers the load while there is one.
     *
     * @throws IOException if the backlog stays
     */
    void awaitNoBacklog() throws IOException, InterruptedException {
        int steady = 0;
        int stepDownAt = STEP_DOWN_SAMPLES;
        long waitedMillis = 0;
        for (int sample = 1; sample <= TIMEOUT_SECONDS * SAMPLES_PER_SECOND; sample++) {
            Duration age = sampler.next();
            if (age.compareTo(AGE_MAX) <= 0) {
                if (++steady == STEADY_SAMPLES) {
                    return;
                }
                continue;
            }
            steady = 0;
            waitedMillis = age.toMillis();
            if (sample >= stepDownAt) {
                stepDownAt = sample + STEP_DOWN_SAMPLES;
                progress.say("  waiting for the backlog to drain, " + sample / SAMPLES_PER_SECOND + " of "
                        + TIMEOUT_SECONDS + " s: its oldest message has waited " + waitedMillis + " ms");
                if (step > 0) {
                    move(-1);
                }
            }
        }
        throw new IOException("age of the backlog after " + TIMEOUT_SECONDS + " s: " + waitedMillis
                + " ms (expected: at most " + AGE_MAX.toMillis() + "); stop other work on this machine"
                + (steps.size() == 1 ? ", or lower or omit --rate" : ""));
    }

    /** For one sample after the last outage: sends chat at the highest rate, or at the lowest under backpressure. */
    void hurry() throws InterruptedException {
        Load lightest = steps.get(0);
        Load fastest = new Load(steps.getLast().rate(), lightest.probeThinning());
        clients.accept(sampler.next().compareTo(AGE_MAX_AFTERWARDS) <= 0 ? fastest : lightest);
    }

    private boolean isSteady() throws InterruptedException {
        for (int sample = 0; sample < STEADY_SAMPLES; sample++) {
            if (sampler.next().compareTo(AGE_MAX) > 0) {
                return false;
            }
        }
        return true;
    }

    private void move(int by) {
        step += by;
        clients.accept(load());
        progress.say((by > 0 ? "  raising" : "  lowering") + " the load to " + load());
    }
}
