package dev.skein.systemtests.faults.change;

import dev.skein.local.wan.Cut;
import dev.skein.local.wan.WanRemote;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.plan.FaultKind;
import dev.skein.systemtests.faults.result.Episode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Kills nodes and cuts links while a change runs, one fault at a time, on a thread of its own. Victims are, in turn:
 * a node that the change is about, the control leader, and any node.
 */
final class Disturbance implements AutoCloseable {

    private static final int MILLIS_MIN = 2_000;
    private static final int MILLIS_SPREAD = 3_000;
    private static final int SETTLE_MILLIS = 6_000;
    private static final Duration LED_TIMEOUT = Duration.ofSeconds(60);

    private final Ground ground;
    private final int round;
    private final List<FaultKind> kinds;
    private final Random random;
    private final Thread thread = new Thread(this::run, "disturbance");
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<Episode> episodes = new CopyOnWriteArrayList<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();

    // Guarded by this.
    private final Set<String> exposed;
    private List<String> subjects = List.of();
    private List<String> affected = List.of();

    /** @param kinds empty for a change without faults */
    Disturbance(Ground ground, int round, List<FaultKind> kinds, long seed) throws IOException {
        this.ground = ground;
        this.round = round;
        this.kinds = kinds;
        this.random = new Random(seed);
        this.exposed = new LinkedHashSet<>(ground.nodes());
        thread.setDaemon(true);
    }

    boolean isOn() {
        return !kinds.isEmpty();
    }

    /** Lets faults hit these nodes, which the change is about. The first call starts the faults. */
    synchronized void aimAt(List<String> nodes) {
        exposed.addAll(nodes);
        subjects = nodes;
        if (isOn() && thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    /** Keeps faults from nodes that are about to be stopped for good, and waits until none affects them. */
    synchronized void spare(Collection<String> nodes) throws InterruptedException {
        exposed.removeAll(nodes);
        while (affected.stream().anyMatch(nodes::contains)) {
            wait();
        }
    }

    private void run() {
        int kind = random.nextInt(kinds.size());
        try {
            // The kinds shift after each cycle of victims, so that each meets each.
            for (int turn = 0; turn == 0 || !closed.await(calmMillis(turn), TimeUnit.MILLISECONDS); turn++) {
                inject(kinds.get((kind + turn + turn / 3) % kinds.size()), preferred(turn));
                ground.cluster().waitUntilAllLed(LED_TIMEOUT);
            }
        } catch (IOException | RuntimeException failed) {
            problems.add("round " + round + ": " + failed.getMessage());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private List<String> preferred(int turn) throws IOException {
        return switch (turn % 3) {
            case 0 -> subjects();
            case 1 -> List.of(ground.cluster().status(false).getControl().getLeader());
            default -> List.of();
        };
    }

    private synchronized List<String> subjects() {
        return subjects;
    }

    private void inject(FaultKind kind, List<String> preferred) throws IOException, InterruptedException {
        List<String> nodes = claim(preferred, kind == FaultKind.PARTIAL_CUT);
        String text = kind.word() + " " + String.join(" <-> ", nodes);
        ground.progress().say("  " + text);
        long begin = System.nanoTime();
        try {
            switch (kind) {
                case KILL_NODE -> kill(nodes);
                case CUT_NODE -> cut(Cut.off(nodes.get(0)));
                default -> cut(new Cut(nodes.get(0), nodes.get(1), true));
            }
        } finally {
            episodes.add(new Episode(round, kind, text, begin, System.nanoTime()));
            release();
        }
    }

    private synchronized List<String> claim(List<String> preferred, boolean pair) {
        List<String> all = new ArrayList<>(exposed);
        List<String> first = preferred.stream().filter(exposed::contains).toList();
        String victim = Ground.pick(first.isEmpty() ? all : first, random);
        all.remove(victim);
        affected = pair ? List.of(victim, Ground.pick(all, random)) : List.of(victim);
        return affected;
    }

    private synchronized void release() {
        affected = List.of();
        notifyAll();
    }

    /** The cluster may forget a leaving node while it is down. It must then refuse the node. */
    private void kill(List<String> nodes) throws IOException, InterruptedException {
        ground.cluster().killNodes(nodes);
        Thread.sleep(someMillis());
        try {
            if (isExposed(nodes)) {
                ground.cluster().startDead(nodes);
            }
        } catch (IOException refused) {
            if (isExposed(nodes)) {
                throw refused;
            }
        }
    }

    private synchronized boolean isExposed(List<String> nodes) {
        return exposed.containsAll(nodes);
    }

    private void cut(Cut cut) throws IOException, InterruptedException {
        try (WanRemote wan = ground.cluster().wan()) {
            wan.cut(cut);
            try {
                Thread.sleep(someMillis());
            } finally {
                wan.heal(cut);
            }
        }
    }

    /** The balancer starts no optional move until the nodes have been stable, so each cycle ends with a longer calm. */
    private int calmMillis(int turn) {
        return someMillis() + (turn % 3 == 0 ? SETTLE_MILLIS : 0);
    }

    private int someMillis() {
        return MILLIS_MIN + random.nextInt(MILLIS_SPREAD);
    }

    List<Episode> episodes() {
        return List.copyOf(episodes);
    }

    List<String> problems() {
        return List.copyOf(problems);
    }

    /** Returns once the present fault is repaired. */
    @Override
    public void close() throws InterruptedException {
        closed.countDown();
        thread.join();
    }
}
