package dev.skein.benchmarks.audience;

import dev.skein.benchmarks.audience.AudienceReport.RoomState;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.sockets.EdgeDialer;
import dev.skein.benchmarks.sockets.JsonSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** The viewers of one process. Owned by the dialer's event loop. */
final class Fleet {
    /** Viewers who are still connecting. More would only wait in the gateways' queues, and time out there. */
    private static final int ARRIVING_MAX = 200;

    private static final int ARRIVAL_POLL_MILLIS = 10;

    final Counts counts = new Counts();

    private final EdgeDialer dialer;
    private final AudiencePlan plan;
    private final List<String> gateways;
    private final Random random = new Random();
    private final List<Viewer> viewers = new ArrayList<>();
    private final List<Viewer> arriving = new ArrayList<>();
    private int aboutToAct;
    private Latencies delays = new Latencies(0, 0, 0, 0, 0);

    Fleet(EdgeDialer dialer, AudiencePlan plan) {
        this.dialer = dialer;
        this.plan = plan;
        gateways = new ArrayList<>(plan.gateways());
    }

    /** Connects the viewers with these numbers, as fast as the gateways take them. */
    void arrive(int first, int end) {
        for (int number = first; number < end; number++) {
            viewers.add(new Viewer(this, number, plan.roomsOf(number)));
        }
        inWindow(viewers.iterator(), ARRIVING_MAX, Viewer::dial);
    }

    /** The viewers open their rooms, so many viewers at once. */
    void watch(int atOnce) {
        aboutToAct += viewers.size();
        inWindow(viewers.iterator(), atOnce, viewer -> {
            aboutToAct--;
            viewer.watch();
        });
    }

    private void inWindow(Iterator<Viewer> rest, int unsettledMax, Consumer<Viewer> step) {
        arriving.removeIf(Viewer::isSettled);
        while (rest.hasNext() && arriving.size() < unsettledMax) {
            Viewer viewer = rest.next();
            arriving.add(viewer);
            step.accept(viewer);
        }
        if (rest.hasNext()) {
            later(() -> inWindow(rest, unsettledMax, step), ARRIVAL_POLL_MILLIS);
        }
    }

    /** A fraction of the viewers act once, each at a random moment of a period. */
    void act(int periodMillis, double fraction) {
        counts.delays.open(System.nanoTime());
        List<Viewer> actors = viewers.subList(0, (int) (fraction * viewers.size()));
        aboutToAct += actors.size();
        for (Viewer viewer : actors) {
            later(
                    () -> {
                        aboutToAct--;
                        viewer.act();
                    },
                    randomMillis(periodMillis));
        }
    }

    /** Fixes the delays that reports show. */
    void stopTiming() {
        delays = counts.delays.take();
    }

    /** @param withStates whether to look at every transcript, which stalls the viewers for a moment */
    AudienceReport report(boolean withStates) {
        Map<String, Set<RoomState>> states = new HashMap<>();
        for (Viewer viewer : withStates ? viewers : List.<Viewer>of()) {
            viewer.rooms()
                    .forEach(room -> states.computeIfAbsent(room.channel, first -> new HashSet<>())
                            .add(new RoomState(room.transcript.digest(), room.viewers())));
        }
        return new AudienceReport(
                viewers.stream().filter(Viewer::isSettled).count() - aboutToAct,
                counts.bytes,
                counts.repeats,
                counts.jumps,
                counts.disconnects,
                delays.p50Ms(),
                delays.p99Ms(),
                states,
                counts.lastProblem);
    }

    String token(int viewer) {
        return plan.tokens().of("viewer" + viewer);
    }

    /** To any gateway that runs, as a load balancer would. */
    void dial(JsonSocket socket) {
        dialer.dial(gateways.get(random.nextInt(gateways.size())), socket);
    }

    void forgetGateway(String address) {
        gateways.remove(address);
    }

    int randomMillis(int bound) {
        return random.nextInt(Math.max(1, bound));
    }

    void later(Runnable task, long millis) {
        dialer.later(task, millis);
    }
}
