package dev.skein.replication.host;

import com.codahale.metrics.Gauge;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.ElectionTiming;
import dev.skein.replication.LiveTiming;
import dev.skein.replication.RaftTiming;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.balance.home.MeasuredTiming;
import dev.skein.replication.control.NamespaceLifecycle;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Derives a replica's timing from the present control state: the timeouts from the round trips between the voters, and
 * the order of candidates from the placement. Thread-safe; never blocks.
 */
final class GroupTiming implements Supplier<ElectionTiming> {

    /** A group's voters in the order of preference, and whether they are, or should be, in several regions. */
    private record Layout(List<String> voters, boolean spansRegions) {}

    /** Keeps the version and not the state, which would stay on the heap for as long as a replica is idle. */
    private record Derived(long version, ElectionTiming timing) {}

    private final ReplicationConfig config;
    private final Supplier<ControlState> states;
    private final Function<ControlState, Layout> layouts;
    private volatile Derived derived;

    private GroupTiming(
            ReplicationConfig config, Supplier<ControlState> states, Function<ControlState, Layout> layouts) {
        this.config = config;
        this.states = states;
        this.layouts = layouts;
        this.derived = derive(states.get());
    }

    static LiveTiming ofShard(ReplicationConfig config, Supplier<ControlState> states, ShardId shard) {
        return new GroupTiming(config, states, state -> layout(state, shard)).live();
    }

    /** @param voters the control group's voters in a state, in the order of preference */
    static LiveTiming ofControl(
            ReplicationConfig config, Supplier<ControlState> states, Function<ControlState, List<String>> voters) {
        LiveTiming timing = new GroupTiming(config, states, state -> new Layout(voters.apply(state), true)).live();
        Gauge<Integer> timeoutMillis = () -> timing.now().timeoutMillis();
        config.metrics().gauge("control.election_timeout_millis", () -> timeoutMillis);
        return timing;
    }

    /** The replica of a deleted namespace has no voters during its last moments. */
    private static Layout layout(ControlState state, ShardId shard) {
        Optional<Namespace> namespace = NamespaceLifecycle.find(state, shard.namespace())
                .filter(found -> shard.number() < found.getPlacementsCount());
        if (namespace.isEmpty()) {
            return new Layout(List.of(), true);
        }
        List<String> voters = namespace.get().getPlacements(shard.number()).getVotersList();
        long regions = state.getNodesList().stream()
                .filter(node -> voters.contains(node.getNode()))
                .map(NodeRecord::getRegion)
                .distinct()
                .count();
        return new Layout(
                voters,
                regions > 1 || namespace.get().getSpec().getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_REGION);
    }

    private LiveTiming live() {
        ControlState state = states.get();
        Layout layout = layouts.apply(state);
        return new LiveTiming(
                MeasuredTiming.atStart(configured(layout), layout.spansRegions(), state.getNetwork()), this);
    }

    @Override
    public ElectionTiming get() {
        ControlState state = states.get();
        Derived last = derived;
        if (last.version() != state.getVersion()) {
            last = derive(state);
            derived = last;
        }
        return last.timing();
    }

    private Derived derive(ControlState state) {
        Layout layout = layouts.apply(state);
        List<NodeRecord> voters = layout.voters().stream()
                .flatMap(voter -> state.getNodesList().stream()
                        .filter(node -> node.getNode().equals(voter))
                        .limit(1))
                .toList();
        List<String> regions =
                voters.stream().map(NodeRecord::getRegion).distinct().toList();
        RaftTiming standard = MeasuredTiming.of(configured(layout), layout.spansRegions(), regions, state.getNetwork());
        return new Derived(
                state.getVersion(),
                ElectionOrder.timing(standard, config.self().getNode(), voters)
                        .elections()
                        .preferring(layout.voters().stream().map(NodeId::new).toList()));
    }

    private RaftTiming configured(Layout layout) {
        return layout.spansRegions() ? config.regionTiming() : config.zoneTiming();
    }
}
