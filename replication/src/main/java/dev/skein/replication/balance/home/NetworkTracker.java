package dev.skein.replication.balance.home;

import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NetworkState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.SurveyResponse;
import dev.skein.proto.replication.v1.TimingLimits;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Decides when the control state's {@link NetworkState} must change. Nothing is committed while every node has its
 * timing set and no namespace has an automatic home. Not thread-safe.
 */
public final class NetworkTracker {

    private final RoundTripFilter filter = new RoundTripFilter();

    /**
     * Takes one survey. Returns the state to commit, if it differs from the committed one.
     *
     * @param responses by node, from those that responded
     * @param gatewayRegions regions with gateways, whose publishers count even if no storage node is there
     * @param micros the present round trip between two regions, if it has been measured
     */
    public Optional<NetworkState> next(
            ControlState state,
            Map<String, SurveyResponse> responses,
            Set<String> gatewayRegions,
            BiFunction<String, String, Optional<Long>> micros) {
        Set<String> regions = new HashSet<>(gatewayRegions);
        state.getNodesList().stream().map(NodeRecord::getRegion).forEach(regions::add);
        NetworkState.Builder next = NetworkState.newBuilder()
                .addAllRoundTrips(filter.sample(regions, micros, RoundTrips.of(state.getNetwork()))
                        .toProto());
        limits(state, responses).ifPresent(next::setTimingLimits);
        boolean used = responses.values().stream().anyMatch(SurveyResponse::getMeasuredTiming)
                || state.getNamespacesList().stream()
                        .anyMatch(namespace -> namespace.getSpec().getAutoHome());
        return Optional.of(next.build()).filter(network -> used && !network.equals(state.getNetwork()));
    }

    /** Empty if all nodes agree. The committed limits stand in for nodes that did not respond. */
    private static Optional<TimingLimits> limits(ControlState state, Map<String, SurveyResponse> responses) {
        Set<TimingLimits> all = responses.values().stream()
                .map(SurveyResponse::getTimingLimits)
                .collect(Collectors.toCollection(HashSet::new));
        boolean complete = state.getNodesList().stream().allMatch(node -> responses.containsKey(node.getNode()));
        if (!complete && state.getNetwork().hasTimingLimits()) {
            all.add(state.getNetwork().getTimingLimits());
        } else if (all.size() == 1) {
            return Optional.empty();
        }
        return all.stream().reduce(MeasuredTiming::mostCautious);
    }
}
