package dev.skein.systemtests.faults.soak;

import dev.skein.core.FileTree;
import dev.skein.local.process.Progress;
import dev.skein.local.traffic.Chat;
import dev.skein.systemtests.faults.browsers.ClientJs;
import dev.skein.systemtests.faults.participants.RoomTraffic;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.result.RunReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs all features together, with a region outage in the middle of every round and a rolling restart in every sixth. */
public final class SoakRun {
    private static final double ROUND_MINUTES = 10;

    /** Rare, because a restart hides a leak. */
    private static final int ROUNDS_PER_RESTART = 6;

    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration VISIT = Duration.ofSeconds(5);
    private static final Duration SAMPLE = Duration.ofSeconds(30);
    private static final Duration BACKUP = Duration.ofSeconds(70);

    private static final Duration ROOM_PERIOD = Duration.ofMillis(500);

    private final FaultPlan plan;
    private final Progress progress;
    private final Findings findings;
    private final Ledger ledger;
    private final Resources resources = new Resources();
    private final List<SoakReport.Event> events = new ArrayList<>();
    private long startNanos = System.nanoTime();

    private interface Task {
        void run() throws IOException;
    }

    private interface Fault {
        String inject() throws IOException, InterruptedException;
    }

    public SoakRun(FaultPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
        this.findings = new Findings(progress);
        this.ledger = new Ledger(findings, Duration.ofMillis(plan.bounds().standstill()));
    }

    /** @param picture is drawn again after every sample */
    public RunReport run(Path picture) throws IOException, InterruptedException {
        Chat chat = plan.input().isPresent() ? Chat.read(plan.input().get(), 0, progress) : Chat.generate(plan.seed());
        progress.say("building client-js");
        Path built = ClientJs.build(plan.data().resolve("client-js"));
        try (SoakCluster cluster = new SoakCluster(plan, progress)) {
            cluster.awaitHealthy();
            try (Backends backends = new Backends(cluster, ledger, findings);
                    Browsers browsers = new Browsers(built, cluster, ledger, findings);
                    RoomTraffic rooms = new RoomTraffic(cluster.access(), plan.seed())) {
                if (Plot.isJudged(plan.duration())) {
                    PastDeletions.make(cluster.operator, plan.shards(), progress);
                }
                List<String> channels =
                        chat.rooms().stream().map(Conversation::channel).toList();
                List<Chatter> chatters = new ArrayList<>();
                for (String region : plan.regions()) {
                    chatters.add(browsers.open(region, channels));
                    chatters.add(backends.open(region, channels));
                }
                Auditor auditor =
                        new Auditor(cluster, ledger, plan.data().resolve("data").resolve("backup"));
                rooms.start(ROOM_PERIOD);
                underTraffic(
                        chat,
                        new Conversation(chat, chatters, cluster.operator, ledger, findings),
                        auditor,
                        rooms,
                        picture);
                rooms.finish(SoakCluster.PATIENCE).forEach(verdict -> findings.check(Findings.Rule.REMOVED, verdict));
                progress.say("waiting for the last deliveries, and restoring the backup");
                SoakCluster.await("every message is acknowledged and delivered", ledger::isSettled);
                auditor.restore(channels);
            } catch (IOException | RuntimeException failed) {
                findings.failed("the run ended: " + failed);
            }
            ledger.finish();
            return new SoakReport(plan, ledger.publishes(), findings.results(), resources.plots(), events, picture);
        } finally {
            FileTree.delete(built);
        }
    }

    private void underTraffic(Chat chat, Conversation conversation, Auditor auditor, RoomTraffic rooms, Path picture)
            throws IOException, InterruptedException {
        Random fates = new Random(plan.seed());
        Random visits = new Random(plan.seed());
        ScheduledExecutorService timers = Executors.newScheduledThreadPool(3);
        startNanos = System.nanoTime();
        try {
            every(timers, TICK, () -> conversation.tick(linesDue(), fates));
            every(
                    timers,
                    VISIT,
                    () -> auditor.visit(
                            plan.regions().get(visits.nextInt(plan.regions().size())),
                            Conversation.channel(chat.line(linesDue()).room())));
            every(timers, BACKUP, auditor::backUp);
            runRounds(auditor.cluster(), rooms, picture);
        } finally {
            timers.shutdown();
            timers.awaitTermination(SoakCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private void runRounds(SoakCluster cluster, RoomTraffic rooms, Path picture)
            throws IOException, InterruptedException {
        double minutes = plan.duration().toSeconds() / 60.0;
        int rounds = plan.rounds() > 0 ? plan.rounds() : (int) Math.max(1, Math.round(minutes / ROUND_MINUTES));
        for (int round = 0; round < rounds; round++) {
            int number = round;
            if (round % ROUNDS_PER_RESTART == 0) {
                sampleUntil((round + 0.1) * minutes / rounds, cluster, picture);
                inject(cluster::restartInTurn, rooms);
            }
            sampleUntil((round + 0.5) * minutes / rounds, cluster, picture);
            inject(() -> cluster.loseRegion(number), rooms);
        }
        sampleUntil(minutes, cluster, picture);
    }

    private void inject(Fault fault, RoomTraffic rooms) throws IOException, InterruptedException {
        double from = minute();
        progress.say("a fault begins");
        long since = System.nanoTime();
        String what = fault.inject();
        rooms.survived(what, since);
        events.add(new SoakReport.Event(what, from, minute()));
        progress.say(what + ": over");
    }

    private void sampleUntil(double minute, SoakCluster cluster, Path picture)
            throws IOException, InterruptedException {
        do {
            Thread.sleep(Math.max(0, Math.min(SAMPLE.toMillis(), (long) ((minute - minute()) * 60_000))));
            resources.sample(minute(), cluster.processes, ledger);
            SoakPicture.write(resources.plots(), events, minute(), picture);
            progress.say(ledger.publishes() + " publishes; " + resources);
        } while (minute() < minute);
    }

    private void every(ScheduledExecutorService timers, Duration pause, Task task) {
        timers.scheduleWithFixedDelay(
                () -> {
                    try {
                        task.run();
                    } catch (IOException | RuntimeException failed) {
                        findings.failed(failed.toString());
                    }
                },
                pause.toMillis(),
                pause.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private long linesDue() {
        return (long) (minute() * 60 * plan.rate());
    }

    private double minute() {
        return (System.nanoTime() - startNanos) / 60e9;
    }
}
