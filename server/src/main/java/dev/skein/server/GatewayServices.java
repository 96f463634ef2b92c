package dev.skein.server;

import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.group.ClusterClock;
import dev.skein.replication.host.ClockPoller;
import dev.skein.router.RouterNode;
import dev.skein.server.access.Caller;
import dev.skein.server.admin.ProgressService;
import dev.skein.server.admin.stateless.AdminRelay;
import dev.skein.server.admin.stateless.ControlFollower;
import dev.skein.server.admin.stateless.GatewayAdmin;
import dev.skein.server.gateway.api.UserAdmin;
import dev.skein.server.gateway.console.ConsoleDrain;
import dev.skein.server.peer.RelayedCredential;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;

/** The services of a gateway-only node, which leaves administration to the storage nodes. */
final class GatewayServices implements RoleServices {

    /** Enough for 30,000 sessions if only one node takes them, at the default rate. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(60);

    /** A silent control stream means a cut only if gossip agrees: shedding every session makes an overload worse. */
    private static final Duration SILENCE_MIN = Duration.ofSeconds(10);

    /** Whatever gossip says, the gateway does not serve with keys and revocations that are older than this. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

    /** The storage nodes whose clocks a gateway reads, those of its own region first. */
    private static final int CLOCKS_MAX = 5;

    private static final Duration CLOCK_TIMEOUT = Duration.ofSeconds(2);

    private final Shared shared;
    private final ClusterClock clock;
    private final ProgressService progress;
    private final ControlFollower follower;
    private final GatewayAdmin admin;
    private final AdminRelay relay;

    GatewayServices(Shared shared, ControlFollower follower) {
        this.shared = shared;
        this.follower = follower;
        this.clock = ClusterClock.of(shared.context().time());
        this.progress = new ProgressService(follower, clock, List::of);
        this.admin = new GatewayAdmin(shared.view(), shared.draining());
        this.relay = new AdminRelay(shared.context().id(), follower, this::authorized);
    }

    @Override
    public List<ServerServiceDefinition> forPeers() {
        return List.of(admin.forPeers(), progress.bindService());
    }

    @Override
    public List<ServerServiceDefinition> forClients() {
        return List.of(authorized(admin.forClients()));
    }

    @Override
    public void configure(NettyServerBuilder clientPort) {
        clientPort.fallbackHandlerRegistry(relay);
    }

    @Override
    public ConsoleDrain consoleDrain() {
        return (request, sender) -> relay.call(
                AdminGrpc.getDrainMethod(), request, new RelayedCredential(sender.authorization(), sender.address()));
    }

    @Override
    public UserAdmin userAdmin() {
        return new UserAdmin(
                (revocation, caller) -> relay.revokeTokens(revocation, credentialOf(caller)),
                (request, caller) -> relay.eraseUser(request, credentialOf(caller)),
                relay);
    }

    @Override
    public void join() {
        follower.start();
        ClockPoller poller = new ClockPoller(
                this::readClock, this::clocks, clock, shared.context().metrics());
        poller.run();
        shared.house().every(ClockPoller.TICK_MILLIS, poller);
    }

    private List<NodeId> clocks() {
        ControlState state = follower.control();
        String region = shared.context().self().region();
        return FeatureGate.level(state) < FeatureLevel.SAFE_DEFAULTS
                ? List.of()
                : state.getNodesList().stream()
                        .sorted(Comparator.comparing(node -> !node.getRegion().equals(region)))
                        .limit(CLOCKS_MAX)
                        .map(node -> new NodeId(node.getNode()))
                        .toList();
    }

    private boolean readClock(NodeId node, LongConsumer wallMillis) {
        var _ = shared.peers()
                .atNode(node, progress.call(CLOCK_TIMEOUT))
                .thenAccept(response -> wallMillis.accept(response.getWallClockMs()));
        return shared.peers().knows(node);
    }

    @Override
    public boolean isCutOff() {
        Duration silence = follower.silence();
        return silence.compareTo(SILENCE_MAX) > 0 || (silence.compareTo(SILENCE_MIN) > 0 && !seesStorageNode());
    }

    private boolean seesStorageNode() {
        return shared.router().members().stream()
                .filter(member ->
                        !member.record().getGateway() && !member.record().getRouterOnly())
                .anyMatch(member -> member.state() == RouterNode.MemberState.ALIVE);
    }

    @Override
    public Duration drainTimeout() {
        return DRAIN_TIMEOUT;
    }

    private static RelayedCredential credentialOf(Caller caller) {
        return new RelayedCredential(caller.authorization(), caller.address());
    }

    private ServerServiceDefinition authorized(ServerServiceDefinition service) {
        return shared.access().authorized(service, shared.auditInterceptor());
    }
}
