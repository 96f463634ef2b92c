package dev.skein.server;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import dev.skein.core.SoftwareVersion;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.RoutingGrpc;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.Replication;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.group.ClusterClock;
import dev.skein.replication.host.ReplicationNode;
import dev.skein.router.RouterNode;
import dev.skein.router.routes.RouteWatches;
import dev.skein.server.access.AccessControl;
import dev.skein.server.admin.Bootstrap;
import dev.skein.server.admin.HookReporter;
import dev.skein.server.admin.UsageService;
import dev.skein.server.admin.stateless.ControlFollower;
import dev.skein.server.audit.log.AuditLog;
import dev.skein.server.cluster.discovery.ClusterDiscovery;
import dev.skein.server.cluster.health.ClockWatch;
import dev.skein.server.cluster.health.Draining;
import dev.skein.server.cluster.health.IsolationWatch;
import dev.skein.server.cluster.health.LeaderWait;
import dev.skein.server.cluster.health.Load;
import dev.skein.server.cluster.health.LoopLag;
import dev.skein.server.cluster.health.NodeFacts;
import dev.skein.server.cluster.health.NodeIsolationWatch;
import dev.skein.server.cluster.health.Readiness;
import dev.skein.server.cluster.health.RolloutChecks;
import dev.skein.server.cluster.health.Shedder;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.config.AdvertisedUrl;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.config.NodeEntry;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.consumer.dispatch.NodeDispatch;
import dev.skein.server.consumer.letters.LetterRelay;
import dev.skein.server.consumer.webhook.WebhookHost;
import dev.skein.server.gateway.console.Console;
import dev.skein.server.gateway.console.Vitals;
import dev.skein.server.gateway.console.api.ConsoleApi;
import dev.skein.server.grpc.CallShares;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.peer.locate.Neighbours;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.server.peer.locate.RouterNeighbours;
import dev.skein.server.runtime.ChannelFactory;
import dev.skein.server.runtime.Cleanup;
import dev.skein.server.runtime.EventLoops;
import dev.skein.server.runtime.GrpcPort;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.NodeContext;
import dev.skein.server.runtime.PeerDirectory;
import dev.skein.server.runtime.metrics.BucketedRegistry;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.server.runtime.startup.WarmUp;
import dev.skein.server.runtime.tls.NodeTransport;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node of a cluster, running. Several may run in one JVM. The constructor is the composition root: it reads top to bottom in
 * the order in which things start; {@link #close()} takes them down in the opposite order.
 */
public final class SkeinServer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SkeinServer.class);

    private static final long CLOCK_CHECK_MILLIS = 500;
    private static final long SAMPLE_MILLIS = 1_000;
    private static final long ISOLATION_CHECK_MILLIS = 250;
    private static final long DISK_CHECK_MILLIS = 200;

    /** How long clients are kept out of a node that doesn't know the namespaces yet, so that it denies none that exists. */
    private static final Duration NAMESPACES_PATIENCE = Duration.ofSeconds(10);

    private final SkeinConfig config;
    private final NodeEntry self;
    private final Cleanup cleanup = new Cleanup();
    private final CompletableFuture<StartException> failed = new CompletableFuture<>();
    private final MetricRegistry metrics = new BucketedRegistry();
    private final Readiness readiness = new Readiness();
    private final EventLoops loops;
    private final House house;
    private final ClusterDiscovery discovery;
    private final Replication replication;
    private final RouterNode router;
    private final RoleServices role;
    private final RunningMessaging messaging;
    private final Draining draining;
    private final WebhookHost webhooks;
    private final Shedder shedder;
    private final HookReporter hooks;
    private final Optional<String> metricsAddress;
    private final Optional<String> edgeAddress;

    /**
     * Starts a node; returns when it serves clients. A new node waits for the founding nodes it needs, so several new nodes of one
     * JVM must be started on threads of their own.
     *
     * @throws StartException when it can't start
     */
    public static SkeinServer start(SkeinConfig config) {
        return start(config, TimeSource.system());
    }

    /** The same on other clocks than the machine's. */
    public static SkeinServer start(SkeinConfig config, TimeSource time) {
        return new SkeinServer(config, time, UnaryOperator.identity(), Runnable::run);
    }

    /**
     * Starts the only node of a new process.
     *
     * @param listen maps the configured address of the client, metrics and gateway ports to the one that is bound
     */
    static SkeinServer startOn(SkeinConfig config, UnaryOperator<String> listen) {
        return new SkeinServer(config, TimeSource.system(), listen, WarmUp::thenRun);
    }

    private SkeinServer(SkeinConfig file, TimeSource machine, UnaryOperator<String> listen, Executor whenWarm) {
        // Every part gets the checked clock. Only the ClockWatch sees the machine's.
        ClusterClock time = file.node().isGateway() ? ClusterClock.ofGateway(machine) : new ClusterClock(machine);
        this.self = file.node().self();
        StartPhases phases = new StartPhases();
        boolean started = false;
        try {
            loops = cleanup.add(new EventLoops(id().value(), file.node().eventLoopThreads()));
            house = cleanup.add(new House(id().value()));
            cleanup.add(ProcessMetrics.register(metrics, id()));
            PeerDirectory directory = new PeerDirectory(file.cluster());
            NodeTransport transport = cleanup.add(Transports.start(file, directory, time, metrics));
            discovery = new ClusterDiscovery(file, directory, loops, transport, time);
            config = discovery.find();
            phases.end("discovery");
            NodeContext context = context(time, directory, transport);

            replication = cleanup.add(
                    config.node().isGateway()
                            ? new ControlFollower(context, house, failed::complete)
                            : StandardParts.replication(context, failed::complete));
            replication.starting(true);
            replication.onControl(context.peers()::update);
            ClientAccess access = cleanup.add(ClientAccess.start(config, time, replication, house, metrics));
            ClientAccess.watchRequirement(config.node(), replication, failed::complete);
            Load load = new Load(new LoopLag(List.of(loops.io(), loops.peers(), loops.edge())));
            NodeFacts facts = new NodeFacts(context, replication, load);
            router = cleanup.add(StandardParts.router(context, facts, failed::complete));
            Neighbours neighbours = new RouterNeighbours(router, self.region(), time);
            Locations locations = new Locations(id(), replication, neighbours, time);
            // Administration has connections of its own, so that a backup does not delay forwarded publishes.
            PeerChannels channels = cleanup.add(new PeerChannels(
                    peer -> context.peers().addressOf(peer.value()).or(() -> neighbours.gatewayAddress(peer)),
                    context.channels()));
            PeerCalls peers = new PeerCalls(locations, channels, house::schedule, time);
            AuditLog audit = cleanup.add(new AuditLog(context, replication, peers));
            messaging = cleanup.add(new RunningMessaging(context, replication, locations, access.control(), audit));
            if (!config.node().isGateway()) {
                NodeDispatch dispatch = cleanup.add(new NodeDispatch(id(), replication, messaging.deadLetters()));
                replication.onControl(state -> dispatch.refresh());
                house.every(NodeDispatch.REFRESH_MILLIS, dispatch::refresh);
                house.every(LetterRelay.TICK_MILLIS, messaging.letterRelay()::tick);
            }
            facts.countSessionsWith(messaging.sessions()::count);
            facts.measureFanoutWith(messaging.services().fanout()::utilization);

            draining = new Draining(
                    self.region(),
                    new Random(context.random().nextLong()),
                    replication,
                    router,
                    messaging.sessions(),
                    facts,
                    readiness);
            shedder = new Shedder(context, facts, router, messaging.sessions(), draining);
            ControlPlane control = new ControlPlane(replication, peers, time, context.random());
            ClusterView view = new ClusterView(id(), config.cluster(), context.clusterId(), replication, router, facts);
            RoleServices.Shared shared = new RoleServices.Shared(
                    context,
                    house,
                    access,
                    router,
                    peers,
                    audit,
                    control,
                    draining,
                    view,
                    facts,
                    messaging.groups(),
                    messaging.services());
            role = replication instanceof ControlFollower follower
                    ? new GatewayServices(shared, follower)
                    : new StorageServices(shared, (ReplicationNode) replication);
            webhooks = cleanup.add(new WebhookHost(
                    context, new WebhookHost.Parts(replication, messaging.groups(), control, audit, readiness)));
            house.every(WebhookHost.CHECK_MILLIS, webhooks::check);

            Vitals vitals = new Vitals(SoftwareVersion.get(), metrics, time);
            facts.vitalsFrom(vitals);
            house.every(Vitals.SAMPLE_MILLIS, vitals::sample);
            house.every(SAMPLE_MILLIS, load::sample);
            house.every(Shedder.TURN_MILLIS, shedder);
            house.every(CLOCK_CHECK_MILLIS, new ClockWatch(machine, metrics));
            house.every(
                    DISK_CHECK_MILLIS, () -> draining.stalled(replication.disk().isStalled()));
            house.every(DISK_CHECK_MILLIS, draining::checkJoined);
            metrics.registerGauge("process.rss_bytes", load::rssBytes);
            metrics.registerGauge("node.utilization", facts::utilization);
            ProcessMetrics.watch(context, replication, view, readiness, house);
            metricsAddress = ProcessMetrics.serve(
                    config.node().metrics().map(listen),
                    metrics,
                    replication,
                    readiness,
                    new RolloutChecks(
                            view,
                            () -> access.control()
                                    .map(AccessControl::issuersWithoutKeys)
                                    .orElse(List.of())),
                    cleanup);

            List<ServerServiceDefinition> forPeers = transport.guarded(peerServices(peers));
            cleanup.add(GrpcPort.peer(config.node(), forPeers, loops, port -> {
                transport.protectPeerPort(port);
                // Admin calls that gateways relay pass the client port's guard.
                access.count(port);
            }));
            phases.end("services");
            role.join();
            phases.end("storage");
            cleanup.add(discovery.follow(replication, router, house));
            Bootstrap bootstrap =
                    new Bootstrap(config.cluster(), replication, directory::isComplete, control, house.timed());
            bootstrap.start();

            failed.thenRun(bootstrap::cancel);
            if (!bootstrap.await(NAMESPACES_PATIENCE)) {
                warnOfIncompleteStart(replication.control());
            }
            phases.end("namespaces");
            // Loading their classes overlaps the elections.
            List<ServerServiceDefinition> forClients = clientServices(shared);
            if (replication.control().getNodesCount() > 1 && !config.node().isGateway()) {
                LeaderWait.await(id(), replication, failed::isDone);
            }
            phases.end("leaders");
            if (failed.isDone()) {
                // For example, it has learned that a recovery declared it lost. It must not accept clients.
                throw failed.join();
            }
            ClientAccess.checkRequirement(config.node(), replication.control());
            hooks = new HookReporter(config.node(), replication, peers, control);
            hooks.start(house);
            cleanup.add(GrpcPort.client(
                    config.node(), listen.apply(config.node().clientListen()), forClients, loops, port -> {
                        transport.protectClientPort(port);
                        access.count(port);
                        role.configure(port);
                    }));
            edgeAddress =
                    config.node().edge().map(edge -> openEdge(edge, listen.apply(edge.listen()), view, audit, time));
            config.node()
                    .edge()
                    .flatMap(EdgeConfig::advertisedUrl)
                    .map(AdvertisedUrl::address)
                    .or(() -> edgeAddress)
                    .ifPresent(facts::edgeAt);
            router.start();
            access.control().ifPresent(guard -> guard.refuseWhile(role::isCutOff));
            house.every(ISOLATION_CHECK_MILLIS, isolationWatch(time));
            if (!config.node().isGateway()) {
                house.every(ISOLATION_CHECK_MILLIS, nodeIsolationWatch(time));
            }
            house.every(ISOLATION_CHECK_MILLIS, () -> draining.cutOff(role.isCutOff()));
            draining.opened(replication.quarantined().isPresent());
            if (replication.hasRestarted()) {
                whenWarm.execute(() -> replication.starting(false));
            } else {
                replication.starting(false);
            }
            phases.end("ports");
            log.info("started in {}", phases.summary());
            started = true;
        } finally {
            if (!started) {
                cleanup.close();
            }
        }
    }

    /** Where clients reach this node. */
    public String clientAddress() {
        return self.client();
    }

    /** Where other nodes reach this node. */
    public String peerAddress() {
        return self.peer();
    }

    /** Where metrics are served, with the real port. */
    public Optional<String> metricsAddress() {
        return metricsAddress;
    }

    /** Where browsers and phones reach this node, with the real port. */
    public Optional<String> edgeAddress() {
        return edgeAddress;
    }

    /** The node's name. */
    public NodeId id() {
        return self.id();
    }

    /** Everything that is measured. */
    public MetricRegistry metrics() {
        return metrics;
    }

    /** For development: hooks of earlier starts are not required any more. Blocks until that is committed. */
    public void requireOnlyOwnHooks() {
        hooks.removeOthers().join();
    }

    /** Completes if the node must stop, with the reason: the cluster refuses it. */
    public CompletableFuture<StartException> failed() {
        return failed;
    }

    /** Hands leaderships and sessions over, for a few seconds at most (a gateway: a minute), and stops. */
    @Override
    public void close() {
        draining.stopping();
        awaitHandedOver();
        cleanup.close();
    }

    /** Stops without handing anything over: for tests of failures. */
    public void closeAtOnce() {
        cleanup.close();
    }

    private static void warnOfIncompleteStart(ControlState state) {
        if (state.getVersion() > 0 && !FeatureGate.serves(state)) {
            log.warn("not ready: {}", FeatureGate.notServing(state).getText());
        } else {
            log.warn("serving before all configured namespaces exist; check with skein status that the control"
                    + " group has a leader");
        }
    }

    private NodeContext context(TimeSource time, PeerDirectory directory, NodeTransport transport) {
        return new NodeContext(
                config,
                config.cluster().id(),
                new ChannelFactory(loops, transport),
                loops,
                directory,
                time,
                new Random(),
                metrics,
                cleanup);
    }

    private String openEdge(EdgeConfig edge, String address, ClusterView view, AuditLog audit, TimeSource time) {
        ConsoleApi api = messaging.consoleApi(role.userAdmin().calls(), audit, house.dumps());
        Console console = new Console(() -> view.status(true), router::members, role.consoleDrain(), api, time);
        house.every(Console.LOOK_MILLIS, console::look);
        return messaging.openEdge(edge, address, console, readiness, role.userAdmin());
    }

    private IsolationWatch isolationWatch(TimeSource time) {
        String control = replication.controlReport().shard().group();
        return new IsolationWatch(
                self.region(), control, router, this::regions, replication::unheard, time, draining::isolated);
    }

    private NodeIsolationWatch nodeIsolationWatch(TimeSource time) {
        Supplier<NodeIsolationWatch.View> view = () -> new NodeIsolationWatch.View(
                replication.control().getNodesList().stream()
                        .map(NodeRecord::getNode)
                        .toList(),
                router.members(),
                replication.unheard());
        return new NodeIsolationWatch(
                replication.controlReport().shard().group(),
                view,
                () -> NodeIsolationWatch.areLagging(replication.replicas()),
                time,
                draining::nodeIsolated);
    }

    /** Those that have nodes, whether or not this one has heard of them since it started. */
    private Stream<String> regions() {
        return replication.control().getNodesList().stream().map(NodeRecord::getRegion);
    }

    private List<ServerServiceDefinition> peerServices(PeerCalls peers) {
        List<ServerServiceDefinition> services = new ArrayList<>(role.forPeers());
        services.add(discovery.service());
        services.add(new UsageService(messaging.services(), peers).bindService());
        services.add(router.gossipService().bindService());
        services.add(messaging.nodeService().bindService());
        services.add(messaging.letterRelay().bindService());
        return services;
    }

    @SuppressWarnings("deprecation") // many command-line tools still speak the alpha version of reflection
    private List<ServerServiceDefinition> clientServices(RoleServices.Shared shared) {
        List<ServerServiceDefinition> common = new ArrayList<>();
        messaging.clientServices().stream().map(BindableService::bindService).forEach(common::add);
        common.add(ServerInterceptors.intercept(
                router.routingService(),
                new CallShares(RoutingGrpc.getWatchRoutesMethod(), RouteWatches.WATCHERS_MAX)));
        common.add(readiness.grpcService().bindService());
        common.add(ProtoReflectionServiceV1.newInstance().bindService());
        common.add(
                io.grpc.protobuf.services.ProtoReflectionService.newInstance().bindService());
        List<ServerServiceDefinition> services = new ArrayList<>(role.forClients());
        services.addAll(shared.access().guarded(common, shared.auditInterceptor()));
        return services;
    }

    private void awaitHandedOver() {
        // The only storage node has nobody to lead its shards, and no gateway can serve its sessions without it.
        if (replication.control().getNodesCount() == 1 && !config.node().isGateway()) {
            return;
        }
        long giveUpAt = System.nanoTime() + role.drainTimeout().toNanos();
        try {
            while ((replication.leaderships() > 0 || hasSessionsToGo() || !webhooks.isIdle())
                    && System.nanoTime() - giveUpAt < 0) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        } catch (InterruptedException stopNow) {
            Thread.currentThread().interrupt();
        }
    }

    /** Where nobody takes them, sessions end with the process. */
    private boolean hasSessionsToGo() {
        return messaging.sessions().count() > 0 && shedder.hasTakers();
    }
}
