package dev.skein.server;

import dev.skein.core.tls.CredentialsException;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.Replication;
import dev.skein.router.RouterNode;
import dev.skein.server.access.AccessControl;
import dev.skein.server.config.Address;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.console.Console;
import dev.skein.server.gateway.EdgePort;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.grpc.NodeIdentity;
import dev.skein.server.grpc.SessionLimits;
import dev.skein.server.health.Readiness;
import dev.skein.server.locate.RouterNeighbours;
import dev.skein.server.loop.Loops;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.server.startup.ExitCode;
import dev.skein.server.startup.PortInUse;
import dev.skein.server.startup.StartException;
import dev.skein.server.tls.EdgeTls;
import io.grpc.BindableService;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The services for clients' messages, and what the process needs to know of them. */
public final class RunningMessaging implements AutoCloseable {

    private final NodeContext context;
    private final MessagingServices services;
    private volatile @Nullable EdgePort edge;
    private volatile @Nullable EdgeTls edgeTls;

    RunningMessaging(NodeContext context, Replication replication, RouterNode router) {
        this.context = context;
        services = new MessagingServices(
                new MessagingServices.Parts(
                        new NodeIdentity(
                                context.id(),
                                context.self().region(),
                                context.self().zone(),
                                context.clusterId()),
                        replication,
                        new RouterNeighbours(router, context.self().region(), context.time()),
                        context.channels(),
                        context.time(),
                        new Random(context.random().nextLong()),
                        context.metrics(),
                        limits(context.config().node().sessionsMax()),
                        FanoutLimits.DEFAULT),
                new Loops(
                        context.loops().io(),
                        context.loops().peers(),
                        context.loops().edge()));
    }

    /** For the client port. */
    List<BindableService> clientServices() {
        return List.of(services.clientService(), services.presenceService(), services.serverApi());
    }

    /** For the node-to-node port: NodeService. */
    BindableService nodeService() {
        return services.nodeService();
    }

    /**
     * Opens the port for browsers and phones; closed with this.
     *
     * @param access who may come in; empty: everybody
     * @param console shown there if it is safe: where access is controlled, or only this machine can see it
     * @return where it listens, with the real port
     * @throws StartException when the port is taken
     */
    String openEdge(EdgeConfig config, Optional<AccessControl> access, Console console, Readiness readiness) {
        EdgeParts parts = services.edge(access, context.config().node().sessionsMax());
        try {
            edgeTls = config.tls().isEmpty()
                    ? null
                    : EdgeTls.start(config.tls().get(), context.time(), context.metrics());
            EdgePort opened = EdgePort.open(
                    Address.socket(config.listen()),
                    Optional.ofNullable(edgeTls),
                    config.origins(),
                    access.isPresent() || !config.isReachable() ? Optional.of(console) : Optional.empty(),
                    readiness,
                    parts,
                    context.loops().edgeAcceptor(),
                    context.loops().edge());
            context.metrics().gauge("edge.sessions", () -> opened::sessions);
            context.metrics().gauge("edge.subscriptions", () -> opened::subscriptions);
            opened.countBeside(services.sessions()::count);
            services.sessions().countBeside(opened::sessions);
            edge = opened;
            return Address.withPort(config.listen(), opened.port());
        } catch (IOException refused) {
            throw PortInUse.orOther("node.edge.listen", config.listen(), refused);
        } catch (CredentialsException unusable) {
            throw new StartException(ExitCode.BAD_CONFIGURATION, unusable.getMessage(), unusable);
        }
    }

    /** Client sessions now. */
    int sessions() {
        EdgePort present = edge;
        return services.sessions().count() + (present == null ? 0 : present.sessions());
    }

    /** Client sessions that haven't been told to go. */
    public int staying() {
        EdgePort present = edge;
        return sessions() - services.sessions().told() - (present == null ? 0 : present.told());
    }

    /** The same of at least that age. */
    public int staying(Duration age) {
        EdgePort present = edge;
        return services.sessions().staying(age) + (present == null ? 0 : present.staying(age));
    }

    /** Takes no new sessions, or takes them again; the present ones stay until they are sent away. */
    public void refuse(boolean on) {
        EdgePort present = edge;
        if (on) {
            services.sessions().refuse();
            if (present != null) {
                present.refuse();
            }
        } else {
            services.sessions().undrain();
            if (present != null) {
                present.undrain();
            }
        }
    }

    /**
     * Sends sessions away, in slots spread over the time; of both kinds, in proportion to their numbers.
     *
     * @param reason what clients are told
     * @param stops whether the node takes no more for now
     * @param age of younger sessions none goes
     * @param routes for each session that goes, the client addresses to try first
     */
    public void shed(Error reason, boolean stops, Duration age, Duration spread, List<List<String>> routes) {
        EdgePort present = edge;
        int spoken = services.sessions().staying(age);
        int ofEdge = present == null ? 0 : present.staying(age);
        int edgeShare = ofEdge == 0
                ? 0
                : (int) Math.min(ofEdge, ((long) routes.size() * ofEdge + spoken / 2) / (spoken + ofEdge));
        if (present != null && edgeShare > 0) {
            present.shed(stops, age, spread, edgeShare);
        }
        services.sessions().shed(reason, age, spread, routes.subList(0, routes.size() - edgeShare));
    }

    /** Client addresses that those are told who can't be taken. */
    public void elsewhere(List<String> endpoints) {
        services.sessions().elsewhere(endpoints);
    }

    /**
     * Sends all sessions to certain nodes at once and takes no new ones, until {@code refuse(false)}.
     *
     * @param spread how long the moving may take in all
     * @param endpoints client addresses to try first
     */
    public void sendAway(Duration spread, List<String> endpoints) {
        services.sessions().drain(spread, endpoints);
        EdgePort present = edge;
        if (present != null) {
            present.drain(spread);
        }
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        EdgePort present = edge;
        if (present != null) {
            present.close();
        }
        EdgeTls protection = edgeTls;
        if (protection != null) {
            protection.close();
        }
        services.close();
    }

    private static SessionLimits limits(int sessionsMax) {
        SessionLimits standard = SessionLimits.DEFAULT;
        return new SessionLimits(
                sessionsMax,
                standard.subscriptionsMax(),
                standard.heartbeatMillis(),
                standard.heartbeatsMissedMax(),
                standard.stallMillisMax());
    }
}
