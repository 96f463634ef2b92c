package dev.skein.local.drill;

import dev.skein.local.history.History;
import dev.skein.local.process.Progress;
import dev.skein.local.traffic.Chat;
import dev.skein.local.traffic.ChatPacer;
import dev.skein.local.traffic.Fleet;
import dev.skein.local.traffic.Homes;
import dev.skein.local.traffic.Probes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The chat and the probes of a drill, and the waits that depend on them. Used by the drill's thread. */
final class DrillTraffic implements AutoCloseable {

    private static final long POLL_MILLIS = 1_000 / LoadGovernor.SAMPLES_PER_SECOND;

    private final DrillPlan plan;
    private final History history;
    private final Progress progress;
    private final List<String> probeChannels;
    private final ChatPacer pacer;
    private final Probes probes;
    private final Backlog backlog;
    private final LoadGovernor governor;
    private final CpuMeter cpu = new CpuMeter();
    private final List<String> stalls = new ArrayList<>();

    DrillTraffic(DrillPlan plan, Chat chat, Fleet fleet, History history, Progress progress) {
        Homes homes = new Homes(plan.regions(), plan.shards());
        List<Load> loads = plan.loadsFor(chat.lines().size());
        this.plan = plan;
        this.history = history;
        this.progress = progress;
        this.probeChannels = homes.probeChannels();
        this.pacer =
                new ChatPacer(chat, homes, fleet, plan.regions(), loads.get(0).rate());
        this.probes = new Probes(fleet, plan.regions(), probeChannels);
        this.backlog = new Backlog(history, fleet::deliveredEverywhere);
        this.governor = new LoadGovernor(loads, this::apply, this::nextAge, progress);
    }

    /** Starts to publish, and returns once the load is chosen. */
    void start() throws IOException, InterruptedException {
        pacer.start();
        probes.start();
        cpu.begin();
        try {
            governor.rampUp();
        } catch (IOException backlogStays) {
            cpu.sample();
            throw backlogStays;
        }
    }

    void awaitNoBacklog() throws IOException, InterruptedException {
        cpu.begin();
        try {
            governor.awaitNoBacklog();
        } finally {
            cpu.sample();
        }
    }

    /** Waits while the region is still out, so that its return cannot hide a failover that never happened. */
    void awaitFailover(String victim) throws InterruptedException {
        awaitResumed("while " + victim + " was out");
        cpu.sample();
    }

    /** Waits until new probes of every region and channel are acknowledged and delivered; records those that stall. */
    void awaitResumed(String when) throws InterruptedException {
        int firstId = history.publishCount();
        long deadline = System.nanoTime() + plan.outage().plus(plan.patience()).toNanos();
        List<String> stalled;
        do {
            Thread.sleep(POLL_MILLIS);
            stalled = backlog.stalledSince(firstId, plan.regions(), probeChannels);
        } while (!stalled.isEmpty() && System.nanoTime() < deadline);
        progress.say("  traffic " + (stalled.isEmpty() ? "resumed " : "did NOT resume ") + when);
        stalled.forEach(route -> stalls.add("traffic " + route + " did not resume " + when));
    }

    /**
     * Publishes chat until there are that many messages.
     *
     * @throws IOException if the publishers stay blocked
     */
    void finish(long goal) throws IOException, InterruptedException {
        pacer.finishAfter(goal);
        long said = pacer.said();
        if (said < goal) {
            progress.say("publishing the rest of the chat, " + (goal - said) + " messages");
        }
        long movedNanos = System.nanoTime();
        while (said < goal && System.nanoTime() - movedNanos < plan.patience().toNanos()) {
            governor.hurry();
            if (pacer.said() > said) {
                said = pacer.said();
                movedNanos = System.nanoTime();
            }
        }
        if (!pacer.awaitEnd(plan.patience())) {
            throw new IOException("the chat did not end: " + pacer.said() + " messages (expected: " + goal + ")");
        }
    }

    List<String> stalls() {
        return List.copyOf(stalls);
    }

    LoadReport report() {
        return new LoadReport(governor.load(), governor.isReduced(), cpu.peakPercent());
    }

    private void apply(Load load) {
        pacer.rate(load.rate());
        probes.thin(load.probeThinning());
    }

    private Duration nextAge() throws InterruptedException {
        Thread.sleep(POLL_MILLIS);
        return backlog.age(System.nanoTime());
    }

    @Override
    public void close() {
        pacer.close();
        probes.close();
    }
}
