package dev.skein.benchmarks.workload;

import dev.skein.core.Checks;
import java.util.List;
import java.util.stream.Collectors;

/** All workloads. */
public final class Workloads {

    private static final List<Workload> ALL = List.of(
            Throughput.throughput(),
            new Latency(),
            new WarmUp(),
            Fanout.overConnections(),
            Fanout.overSockets(),
            new Catchup(false),
            new Catchup(true),
            new Consume(),
            new Rooms(),
            new Pages(),
            new FoldedPages(),
            new Jumps(),
            new Participants(),
            new Regions(),
            new WanChat(),
            Failover.killing(),
            Failover.stopping(),
            Failover.whileIdle(),
            new Idle(),
            new GatewayScaling(),
            new Audiences(),
            new Neighbour(),
            new Reactions(),
            new Broadcast());

    private Workloads() {}

    /** In the order in which they are run. */
    public static List<Workload> all() {
        return ALL;
    }

    /** @throws IllegalArgumentException naming the known ones */
    public static Workload named(String name) {
        List<Workload> found =
                ALL.stream().filter(each -> each.name().equals(name)).toList();
        Checks.check(!found.isEmpty(), "workload", name, "one of " + names() + ", chat, age, backup");
        return found.get(0);
    }

    private static String names() {
        return ALL.stream().map(Workload::name).collect(Collectors.joining(", "));
    }
}
