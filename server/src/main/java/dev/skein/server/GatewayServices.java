package dev.skein.server;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.router.RouterNode;
import dev.skein.server.admin.stateless.AdminRelay;
import dev.skein.server.admin.stateless.ControlFollower;
import dev.skein.server.admin.stateless.GatewayAdmin;
import dev.skein.server.gateway.api.UserAdmin;
import dev.skein.server.gateway.console.ConsoleDrain;
import dev.skein.server.gateway.console.api.GroupAdmin;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.time.Duration;
import java.util.List;

/** The services of a gateway-only node, which leaves administration to the storage nodes. */
final class GatewayServices implements RoleServices {

    /** Enough for 30,000 sessions if only one node takes them, at the default rate. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(60);

    /** A silent control stream means a cut only if gossip agrees: shedding every session makes an overload worse. */
    private static final Duration SILENCE_MIN = Duration.ofSeconds(10);

    /** Whatever gossip says, the gateway does not serve with keys and revocations that are older than this. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

    private final Shared shared;
    private final ControlFollower follower;
    private final GatewayAdmin admin;
    private final AdminRelay relay;

    GatewayServices(Shared shared, ControlFollower follower) {
        this.shared = shared;
        this.follower = follower;
        this.admin = new GatewayAdmin(shared.view(), shared.draining());
        this.relay = new AdminRelay(shared.context().id(), follower, this::authorized);
    }

    @Override
    public List<ServerServiceDefinition> forPeers() {
        return List.of(admin.forPeers());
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
        return (request, sender) ->
                relay.call(AdminGrpc.getDrainMethod(), request, sender.authorization(), sender.address());
    }

    @Override
    public GroupAdmin groupAdmin() {
        return GroupAdmin.relayed(relay);
    }

    @Override
    public UserAdmin userAdmin() {
        return new UserAdmin(
                (revocation, caller) -> relay.revokeTokens(revocation, caller.authorization()),
                (request, caller) -> relay.eraseUser(request, caller.authorization()));
    }

    @Override
    public void join() {
        follower.start();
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

    private ServerServiceDefinition authorized(ServerServiceDefinition service) {
        return shared.access().authorized(service, shared.auditInterceptor());
    }
}
