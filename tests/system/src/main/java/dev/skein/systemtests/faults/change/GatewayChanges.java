package dev.skein.systemtests.faults.change;

import dev.skein.client.SkeinClient;
import dev.skein.local.launch.Position;
import dev.skein.systemtests.faults.environment.Ground;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The first region goes from one gateway to three, to one and to none. The region's checked clients move with the idle
 * ones that this class adds.
 */
final class GatewayChanges {

    /** Enough that a tenth of a gateway's share is several sessions. */
    private static final int IDLE_CLIENTS = 150;

    private static final double SECONDS_MAX = 60;
    private static final double DEVIATION_MAX = 0.1;

    private final Step step;
    private final Ground ground;
    private final String region;
    private final List<SkeinClient> clients = new ArrayList<>();

    GatewayChanges(Step step) {
        this.step = step;
        this.ground = step.ground();
        this.region = ground.regions().get(0);
    }

    void scale() throws IOException, InterruptedException {
        try {
            List<String> first = step.scaling().add(List.of(Position.gateway(region)));
            for (int i = 0; i < IDLE_CLIENTS; i++) {
                clients.add(ground.fleet().reader(region));
            }
            step.await("the first gateway has the region's clients", () -> uneven(first));

            long start = System.nanoTime();
            List<String> more = step.scaling().add(Collections.nCopies(2, Position.gateway(region)));
            step.reportSeconds("two more gateways are ready", start);
            step.disturbance().aimAt(more);
            List<String> all = List.of(first.get(0), more.get(0), more.get(1));
            awaitEven(all, "three gateways are within 10 % of their mean", start);

            start = System.nanoTime();
            step.retire(all.subList(0, 2));
            step.reportSeconds("two gateways have stopped", start);
            awaitEven(all.subList(2, 3), "the remaining gateway has the clients", start);
            step.retire(all.subList(2, 3));
        } finally {
            clients.forEach(SkeinClient::close);
        }
    }

    private void awaitEven(List<String> gateways, String what, long start) throws IOException, InterruptedException {
        step.await(what, () -> uneven(gateways));
        step.expectSeconds(what, start, SECONDS_MAX);
    }

    private String uneven(List<String> gateways) throws IOException {
        List<Integer> sessions = ground.cluster().status(false).getNodesList().stream()
                .filter(node -> gateways.contains(node.getNode()))
                .map(node -> node.getSessions())
                .toList();
        int total = sessions.stream().mapToInt(Integer::intValue).sum();
        double mean = total / (double) gateways.size();
        boolean isEven = sessions.size() == gateways.size()
                && total >= IDLE_CLIENTS
                && sessions.stream().allMatch(count -> Math.abs(count - mean) <= mean * DEVIATION_MAX);
        return isEven ? "" : "sessions of " + gateways + ": " + sessions;
    }
}
