package dev.skein.server.cluster.home;

import com.codahale.metrics.Meter;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.MoveShards;
import dev.skein.proto.replication.v1.NetworkState;
import dev.skein.proto.replication.v1.NodeSurveyGrpc;
import dev.skein.proto.replication.v1.PublishCount;
import dev.skein.proto.replication.v1.SurveyRequest;
import dev.skein.proto.replication.v1.SurveyResponse;
import dev.skein.replication.Replication;
import dev.skein.replication.balance.home.HomeAdvisor;
import dev.skein.replication.balance.home.NetworkTracker;
import dev.skein.replication.control.FeatureGate;
import dev.skein.router.RouterNode;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.runtime.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Surveys the storage nodes while this node leads the control group, and commits changed round trips and home regions.
 * It moves nothing itself: the balancer finds the shards whose placement no longer fits their home. Runs on the house
 * thread and never blocks it.
 */
public final class HomeLoop implements Runnable {

    public static final long SURVEY_MILLIS = 5_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Logger log = LoggerFactory.getLogger(HomeLoop.class);

    private final NodeContext context;
    private final Replication replication;
    private final RouterNode router;
    private final PeerCalls peers;
    private final SurveyService local;
    private final Executor house;
    private final Meter homeChanges;

    private HomeAdvisor advisor = new HomeAdvisor();
    private NetworkTracker network = new NetworkTracker();
    private CompletableFuture<?> round = CompletableFuture.completedFuture(null);

    /** @param house the thread that calls {@link #run} */
    public HomeLoop(
            NodeContext context,
            Replication replication,
            RouterNode router,
            PeerCalls peers,
            SurveyService local,
            Executor house) {
        this.context = context;
        this.replication = replication;
        this.router = router;
        this.peers = peers;
        this.local = local;
        this.house = house;
        this.homeChanges = context.metrics().meter("control.home_changes");
    }

    @Override
    public void run() {
        if (!round.isDone()) {
            return;
        }
        if (!leads()) {
            // What was measured would be out of date when this node leads again.
            advisor = new HomeAdvisor();
            network = new NetworkTracker();
            return;
        }
        round = survey().thenAcceptAsync(this::decide, house).exceptionally(failure -> {
            log.error("choosing home regions failed; it will be tried again", failure);
            return null;
        });
    }

    private boolean leads() {
        return replication.controlLeader().filter(context.id()::equals).isPresent()
                && FeatureGate.serves(replication.control());
    }

    /** The responses by node. A node that fails to respond is left out. */
    private CompletableFuture<Map<String, SurveyResponse>> survey() {
        PeerCall<SurveyResponse> call = PeerCall.read(
                        TIMEOUT,
                        node -> node.call(NodeSurveyGrpc.getSurveyMethod(), SurveyRequest.getDefaultInstance()))
                .locally(() -> CompletableFuture.completedFuture(local.report()));
        return peers.atEach(PeerCalls.members(replication.control()), call).thenApply(PeerCalls.Responses::byNode);
    }

    private void decide(Map<String, SurveyResponse> responses) {
        ControlState state = replication.control();
        network.next(state, responses, gossipedRegions(), router::rttMicros).ifPresent(this::commit);
        List<PublishCount> counts = responses.values().stream()
                .flatMap(response -> response.getCountsList().stream())
                .toList();
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(context.time().nanoTime());
        List<HomeAdvisor.Change> changes = advisor.advise(state, responses.keySet(), counts, nowMillis);
        if (!changes.isEmpty() && !state.getBalancer().getPaused()) {
            commit(changes);
        }
    }

    /** A region may have publishers, on gateways, without having a storage node. */
    private Set<String> gossipedRegions() {
        return router.members().stream()
                .filter(member -> member.record().getGateway())
                .map(member -> member.record().getRegion())
                .collect(Collectors.toSet());
    }

    private void commit(NetworkState next) {
        List<String> trips = next.getRoundTripsList().stream()
                .map(trip -> trip.getFirst() + "-" + trip.getSecond() + " " + trip.getMillis() + " ms")
                .toList();
        propose(
                ControlCommand.newBuilder().setSetNetwork(next),
                () -> log.info("committed round trips {} and timing limits {}", trips, limitsText(next)));
    }

    private static String limitsText(NetworkState network) {
        return network.hasTimingLimits()
                ? "zone " + network.getTimingLimits().getZoneTimeoutMs() + " ms, region "
                        + network.getTimingLimits().getRegionTimeoutMs() + " ms"
                : "none";
    }

    private void commit(List<HomeAdvisor.Change> changes) {
        MoveShards.Builder moves = MoveShards.newBuilder();
        changes.forEach(change -> moves.addMoves(change.move()));
        propose(ControlCommand.newBuilder().setMoveShards(moves), () -> report(changes));
    }

    /** Apply skips a change whose shard the balancer has moved meanwhile. The advisor then repeats it. */
    private void report(List<HomeAdvisor.Change> changes) {
        ControlState state = replication.control();
        changes.stream().filter(change -> change.isIn(state)).forEach(change -> {
            homeChanges.mark();
            log.info(
                    "shard {} follows its publishers from {} to {}, which saves them {} ms on average",
                    change.shard(),
                    change.fromRegion(),
                    change.move().getTo().getHomeRegion(),
                    change.gainMillis());
        });
    }

    /** Proposes only here: a former leader's decision must not reach its successor. */
    private void propose(ControlCommand.Builder command, Runnable committed) {
        command.setCommandId(context.random().nextLong())
                .setTimeMs(context.time().wallMillis());
        replication
                .proposeControl(command.build())
                .thenRunAsync(committed, house)
                .exceptionally(failure -> {
                    log.debug("{} was not committed: {}", command.getCommandCase(), failure.getMessage());
                    return null;
                });
    }
}
