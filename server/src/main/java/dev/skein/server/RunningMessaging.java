package dev.skein.server;

import dev.skein.core.tls.CredentialsException;
import dev.skein.replication.Replication;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.server.access.AccessControl;
import dev.skein.server.audit.Audit;
import dev.skein.server.cluster.health.Readiness;
import dev.skein.server.config.Address;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.consumer.ConsumerGroups;
import dev.skein.server.consumer.dispatch.DeadLetterPublisher;
import dev.skein.server.consumer.letters.LetterRelay;
import dev.skein.server.gateway.EdgePort;
import dev.skein.server.gateway.api.ServerApiCalls;
import dev.skein.server.gateway.api.UserAdmin;
import dev.skein.server.gateway.channel.ClientPortHooks;
import dev.skein.server.gateway.console.Console;
import dev.skein.server.gateway.console.api.ConsoleApi;
import dev.skein.server.gateway.hook.Hooks;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.grpc.ChangeCalls;
import dev.skein.server.grpc.ConsumerCalls;
import dev.skein.server.grpc.DeletionCalls;
import dev.skein.server.grpc.MessagingCalls;
import dev.skein.server.grpc.PresenceCalls;
import dev.skein.server.grpc.RoomCalls;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.NodeIdentity;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.server.messaging.publish.PublishSpans;
import dev.skein.server.messaging.session.SessionLimits;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.server.peer.AdminCalls;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.runtime.Cleanup;
import dev.skein.server.runtime.NodeContext;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.PortInUse;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.server.runtime.tls.EdgeTls;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;

/** The messaging core with its two front ends. */
final class RunningMessaging implements AutoCloseable {

    private final NodeContext context;
    private final MessagingServices services;
    private final ConsumerGroups groups;
    private final DeadLetterPublisher deadLetters;
    private final LetterRelay letterRelay;
    private final List<BindableService> clientServices;
    private final Optional<EdgeSessions> gateway;
    private final Cleanup cleanup = new Cleanup();

    /** @param access who may come in; empty: everybody */
    RunningMessaging(
            NodeContext context,
            Replication replication,
            Locations locations,
            Optional<AccessControl> access,
            Audit audit) {
        this.context = context;
        Hooks hooks = cleanup.add(Hooks.start(context.config().node(), context.time(), context.metrics()));
        replication.onCredentials(state -> hooks.require(state.getHooksList()));
        access.ifPresent(control -> control.useHooks(new ClientPortHooks(hooks, context.time())));
        services = new MessagingServices(
                new MessagingServices.Parts(
                        new NodeIdentity(
                                context.id(),
                                context.self().region(),
                                context.self().zone(),
                                context.clusterId()),
                        audit,
                        replication,
                        locations,
                        context.channels()::paced,
                        context.time(),
                        new Random(context.random().nextLong()),
                        context.metrics(),
                        limits(context.config().node().sessionsMax()),
                        FanoutLimits.DEFAULT),
                new Loops(
                        context.loops().io(),
                        context.loops().peers(),
                        context.loops().edge()));
        cleanup.add(services);
        context.config()
                .node()
                .telemetry()
                .tracing()
                .ifPresent(tracing -> services.publishing()
                        .metrics()
                        .export(cleanup.add(new PublishSpans(tracing, context.self(), context.time()))));
        deadLetters = new DeadLetterPublisher(services);
        letterRelay = cleanup.add(new LetterRelay(
                services,
                new ControlPlane(replication, services.calls(), context.time(), context.random()),
                deadLetters::inFlight));
        groups = new ConsumerGroups(services);
        MessagingCalls grpc = new MessagingCalls(services);
        gateway = context.config()
                .node()
                .edge()
                .map(configured -> new EdgeSessions(services, access, audit, hooks, configured.subscriptionsMax()));
        clientServices = List.of(
                grpc,
                grpc.patterns(),
                new ChangeCalls(grpc, services.folded()),
                new RoomCalls(grpc, services),
                new PresenceCalls(grpc, services),
                new ConsumerCalls(grpc, groups),
                new DeletionCalls(services.deleter()),
                new ServerApiCalls(gateway, services.loops()));
    }

    /** For the client port. */
    List<BindableService> clientServices() {
        return clientServices;
    }

    /** For the node-to-node port: NodeService. */
    BindableService nodeService() {
        return services.nodeService(gateway);
    }

    /**
     * Opens the port for browsers and phones; closed with this.
     *
     * @param console shown there if it is safe: where access is controlled, or only this machine can see it
     * @return where it listens, with the real port
     * @throws StartException when the port is taken
     */
    String openEdge(EdgeConfig config, String address, Console console, Readiness readiness, UserAdmin userAdmin) {
        EdgeSessions sessions = gateway.orElseThrow();
        boolean showsConsole = sessions.parts().access().isPresent() || !config.isReachable();
        try {
            Optional<EdgeTls> tls = config.tls().isEmpty()
                    ? Optional.empty()
                    : Optional.of(cleanup.add(EdgeTls.start(config.tls().get(), context.time(), context.metrics())));
            EdgePort opened = EdgePort.open(
                    config.listeningOn(address),
                    tls,
                    showsConsole ? Optional.of(console) : Optional.empty(),
                    readiness,
                    sessions,
                    userAdmin,
                    context.loops().edgeAcceptor(),
                    context.loops().edge());
            cleanup.add(opened);
            return Address.withPort(config.listen(), opened.port());
        } catch (IOException refused) {
            throw PortInUse.orOther("node.edge.listen", address, refused);
        } catch (CredentialsException unusable) {
            throw new StartException(ExitCode.BAD_CONFIGURATION, unusable.getMessage(), unusable);
        }
    }

    /** @param blocking runs reads of local replicas */
    ConsoleApi consoleApi(AdminCalls admin, Audit audit, Executor blocking) {
        return new ConsoleApi(services, groups, admin, audit, blocking);
    }

    MessagingServices services() {
        return services;
    }

    DeadLetters deadLetters() {
        return deadLetters;
    }

    LetterRelay letterRelay() {
        return letterRelay;
    }

    ConsumerGroups groups() {
        return groups;
    }

    SessionRegistry sessions() {
        return services.sessions();
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        cleanup.close();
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
