package dev.skein.server;

import dev.skein.server.console.ConsoleDrain;
import dev.skein.server.stateless.AdminRelay;
import dev.skein.server.stateless.ControlFollower;
import dev.skein.server.stateless.GatewayAdmin;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.time.Duration;
import java.util.List;

/** The services of a gateway-only node, which leaves administration to the storage nodes. */
final class GatewayServices implements RoleServices {

    /** Enough for 30,000 sessions if only one node takes them, at the default rate. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(60);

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
        return (request, sender) -> relay.drain(request, sender.authorization(), sender.address());
    }

    @Override
    public void join() {
        follower.start();
    }

    @Override
    public boolean isCutOff() {
        return follower.isCutOff();
    }

    @Override
    public Duration drainTimeout() {
        return DRAIN_TIMEOUT;
    }

    private ServerServiceDefinition authorized(ServerServiceDefinition service) {
        return shared.access().authorized(service, shared.auditInterceptor());
    }
}
