package dev.skein.server.cluster.health;

import dev.skein.core.TimeSource;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.router.RouterNode;
import dev.skein.router.RouterNode.MemberState;
import dev.skein.router.RouterNode.MemberView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Notices that this node's region reaches fewer than half of all regions and leads nothing. Its clients would see silence here,
 * because shards are led where a quorum is; elsewhere they go on. While a shard is led here, as one whose replicas are all of this
 * region is, its clients are served nowhere else. With two regions neither is ever in the minority. Called by one thread.
 */
public final class IsolationWatch implements Runnable {

    /** A shorter loss of sight is left to the failure detector's own patience. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);

    /** Until then regions that nothing was heard of yet don't count. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final String region;
    private final String controlGroup;
    private final RouterNode router;
    private final Supplier<Stream<String>> regions;
    private final Supplier<List<String>> unheard;
    private final TimeSource time;
    private final long startedNanos;
    private final Consumer<Boolean> isolated;
    private boolean told;
    private long changedNanos;
    private boolean changing;

    /**
     * @param controlGroup the control group as gossiped; who leads it is nothing to clients
     * @param regions those that have nodes
     * @param unheard nodes that don't answer. Gossip may call them alive all the same: they are heard, and don't hear
     */
    public IsolationWatch(
            String region,
            String controlGroup,
            RouterNode router,
            Supplier<Stream<String>> regions,
            Supplier<List<String>> unheard,
            TimeSource time,
            Consumer<Boolean> isolated) {
        this.region = region;
        this.controlGroup = controlGroup;
        this.router = router;
        this.regions = regions;
        this.unheard = unheard;
        this.time = time;
        this.startedNanos = time.nanoTime();
        this.isolated = isolated;
    }

    @Override
    public void run() {
        List<MemberView> members = router.members();
        // Others may just be starting, too.
        Stream<String> expected = time.nanoTime() - startedNanos < START_NANOS ? Stream.of() : regions.get();
        boolean now = isMinority(region, expected, members, unheard.get()) && !leads(region, controlGroup, members);
        if (now == told) {
            changing = false;
            return;
        }
        if (!changing) {
            changing = true;
            changedNanos = time.nanoTime();
        } else if (time.nanoTime() - changedNanos >= PATIENCE_NANOS) {
            changing = false;
            told = now;
            isolated.accept(now);
        }
    }

    /** Whether a shard is led in the region, as far as its own members say. */
    static boolean leads(String region, String controlGroup, List<MemberView> members) {
        return members.stream()
                .filter(member -> member.state() == MemberState.ALIVE)
                .filter(member -> member.record().getRegion().equals(region))
                .flatMap(member -> member.record().getShardsLedList().stream())
                .anyMatch(led -> !led.getGroup().equals(controlGroup));
    }

    /**
     * Whether fewer than half of the regions, the given one included, have a member that is alive and answers.
     *
     * @param expected regions that count although nobody there was heard of
     */
    static boolean isMinority(String region, Stream<String> expected, List<MemberView> members, List<String> unheard) {
        Map<String, Boolean> alive = new HashMap<>();
        expected.forEach(each -> alive.put(each, false));
        alive.put(region, true);
        for (MemberView member : members) {
            MemberRecord record = member.record();
            if (!record.getRouterOnly() && !record.getGateway()) {
                boolean answers = member.state() == MemberState.ALIVE && !unheard.contains(record.getNode());
                alive.merge(record.getRegion(), answers, Boolean::logicalOr);
            }
        }
        long reachable = alive.values().stream().filter(up -> up).count();
        return reachable * 2 < alive.size();
    }
}
