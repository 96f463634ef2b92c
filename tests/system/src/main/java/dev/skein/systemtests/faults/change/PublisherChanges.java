package dev.skein.systemtests.faults.change;

import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import dev.skein.local.history.Publish;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.traffic.Homes;
import dev.skein.local.traffic.RecordingPublisher;
import dev.skein.local.traffic.Tally;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Pause;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Publishers of namespaces with an automatic home move from the first region to the last, and then split evenly. The
 * best placement is measured, not computed: the same region publishes to namespaces with every fixed home meanwhile.
 */
public final class PublisherChanges implements AutoCloseable {

    private static final String AUTO = "auto";
    private static final String AUTO_ZONE = "auto-zone";
    private static final String FIXED_ZONE = "fixed-zone";
    private static final int ZONES_FOR_GOAL = 3;
    private static final long PERIOD_MILLIS = 50;
    private static final long POLL_MILLIS = 500;
    private static final long BEFORE_MOVE_MILLIS = 15_000;
    private static final long SPLIT_NANOS = TimeUnit.SECONDS.toNanos(120);
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final double EXCESS_MILLIS_MAX = 10;
    private static final double SECONDS_MAX = 120;

    private final Step step;
    private final Ground ground;
    private final String first;
    private final String last;
    private final Map<String, RecordingPublisher> publishers = new HashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "moving-publishers");
        thread.setDaemon(true);
        return thread;
    });
    private volatile List<String> active = List.of();

    PublisherChanges(Step step, Tally tally) throws IOException {
        this.step = step;
        this.ground = step.ground();
        this.first = ground.regions().get(0);
        this.last = ground.regions().get(ground.regions().size() - 1);
        for (String region : List.of(first, last)) {
            publishers.put(region, ground.fleet().newPublisher("moving", region, tally));
        }
        timer.scheduleAtFixedRate(this::publish, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** With three zones there is also a namespace of the goal ZONE, whose voters have to move. */
    public static List<NamespacePlan> namespaces(List<String> regions, int zones) {
        List<NamespacePlan> namespaces = new ArrayList<>();
        namespaces.add(new NamespacePlan(AUTO, 1, "REGION", regions.get(0), Map.of()));
        if (zones >= ZONES_FOR_GOAL) {
            namespaces.add(new NamespacePlan(AUTO_ZONE, 1, "ZONE", regions.get(0), Map.of()));
            namespaces.add(new NamespacePlan(FIXED_ZONE, 1, "ZONE", regions.getLast(), Map.of()));
        }
        return namespaces;
    }

    /** One channel in each of those namespaces. */
    public static List<String> channels(Homes homes) {
        return homes.unprobed().stream().map(PublisherChanges::channel).toList();
    }

    private static String channel(String namespace) {
        return namespace + ":moving/0";
    }

    private List<String> automatic() {
        return ground.homes().unprobed().stream()
                .filter(name -> name.startsWith(AUTO))
                .toList();
    }

    private void publish() {
        publishers.forEach((region, publisher) -> {
            if (active.contains(region)) {
                channels(ground.homes()).forEach(channel -> publisher.offer(channel, "moving", region));
            }
        });
    }

    void move() throws IOException, InterruptedException {
        for (String namespace : automatic()) {
            step.alter(AlterNamespaceRequest.newBuilder().setName(namespace).setAutoHome(true));
        }
        active = List.of(first);
        Thread.sleep(BEFORE_MOVE_MILLIS);
        active = List.of(last);
        long start = System.nanoTime();
        Pause.until(start + WINDOW_NANOS);
        for (String namespace : automatic()) {
            step.require(
                    "median ms from " + last + " on " + namespace + " at first",
                    median(channel(namespace)),
                    Double.POSITIVE_INFINITY);
        }
        if (step.disturbance().isOn()) {
            disturbTheMove();
        }
        for (String namespace : automatic()) {
            awaitBest(namespace, start);
        }
    }

    /** Faults start with the move. Earlier ones would prevent it, because each new control leader measures anew. */
    private void disturbTheMove() throws IOException, InterruptedException {
        step.await(
                "the home of " + AUTO + " changes",
                () -> first.equals(step.placements().homes().get(AUTO + "/0")) ? "it is " + first : "");
        step.disturbance().aimAt(ground.nodes(last));
    }

    private void awaitBest(String namespace, long start) throws IOException, InterruptedException {
        List<String> fixed = namespace.equals(AUTO) ? ground.homes().probeChannels() : List.of(channel(FIXED_ZONE));
        double[] medians = new double[2];
        step.await(namespace + " is as fast as the best fixed home", () -> {
            medians[0] = median(channel(namespace));
            medians[1] = fixed.stream().mapToDouble(this::median).min().orElseThrow();
            // A fault may slow the fixed homes down, or move their leaders, so the home itself is checked too.
            boolean isAtHome = last.equals(step.placements().homes().get(namespace + "/0"));
            boolean isBest = Double.isFinite(medians[0]) && medians[0] <= medians[1] + EXCESS_MILLIS_MAX;
            return isBest && (isAtHome || !step.disturbance().isOn())
                    ? ""
                    : medians[0] + " ms against " + medians[1] + " ms";
        });
        step.expectSeconds(namespace + " is within 10 ms of the best fixed home", start, SECONDS_MAX);
        step.require("median ms from " + last + " on " + namespace, medians[0], medians[1] + EXCESS_MILLIS_MAX);
    }

    /** Of the last region's publishes that were sent and acknowledged in the last window; infinite without any. */
    private double median(String channel) {
        History history = ground.history();
        int number = history.channel(channel);
        long since = System.nanoTime() - WINDOW_NANOS;
        List<Long> nanos = new ArrayList<>();
        for (int id = history.publishCount() - 1; id >= 0; id--) {
            Publish publish = history.publish(id);
            if (publish.invokedNanos() < since) {
                break;
            }
            Client client = history.client(publish.client());
            boolean isMeasured = client.role().equals("probe") || client.role().equals("moving");
            if (publish.channel() == number
                    && publish.isAcknowledged()
                    && isMeasured
                    && client.region().equals(last)) {
                nanos.add(publish.returnedNanos() - publish.invokedNanos());
            }
        }
        nanos.sort(null);
        return nanos.isEmpty() ? Double.POSITIVE_INFINITY : nanos.get(nanos.size() / 2) / 1e6;
    }

    /** The best home for the split traffic may be another one, so each shard may move once. */
    void split() throws IOException, InterruptedException {
        active = List.of(first, last);
        step.disturbance().aimAt(ground.nodes(last));
        Map<String, String> homes = step.placements().homes();
        Map<String, Integer> moves = new HashMap<>();
        long end = System.nanoTime() + SPLIT_NANOS;
        while (Pause.upTo(POLL_MILLIS, end)) {
            Map<String, String> now = step.placements().homes();
            for (String shard : now.keySet()) {
                if (!now.get(shard).equals(homes.get(shard))) {
                    moves.merge(shard, 1, Integer::sum);
                    ground.progress().say("  the home of " + shard + " is " + now.get(shard));
                }
            }
            homes = now;
        }
        int most = moves.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        step.expect("changes of one shard's home in 120 s", most, 1);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
