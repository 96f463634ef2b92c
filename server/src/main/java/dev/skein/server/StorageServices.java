package dev.skein.server;

import dev.skein.replication.control.Topology;
import dev.skein.replication.group.ClusterClock;
import dev.skein.replication.host.ReplicationNode;
import dev.skein.server.access.KeyMint;
import dev.skein.server.admin.AdminService;
import dev.skein.server.admin.BalancerService;
import dev.skein.server.admin.ControlSpread;
import dev.skein.server.admin.Departures;
import dev.skein.server.admin.ErasureService;
import dev.skein.server.admin.HooksService;
import dev.skein.server.admin.LeadershipTransfer;
import dev.skein.server.admin.LocalAdminCalls;
import dev.skein.server.admin.NamespaceSize;
import dev.skein.server.admin.ProgressService;
import dev.skein.server.admin.RecoveryService;
import dev.skein.server.admin.RemoteDrain;
import dev.skein.server.admin.RevocationHold;
import dev.skein.server.admin.Revoker;
import dev.skein.server.admin.TenantGuard;
import dev.skein.server.admin.TopologyService;
import dev.skein.server.admin.UsageService;
import dev.skein.server.admin.backup.BackupServices;
import dev.skein.server.admin.groups.GroupsService;
import dev.skein.server.admin.plan.PlanningService;
import dev.skein.server.admin.stateless.ControlFeed;
import dev.skein.server.admin.stateless.GatewaysService;
import dev.skein.server.audit.log.AuditInterceptor;
import dev.skein.server.audit.log.AuditLog;
import dev.skein.server.cluster.home.HomeLoop;
import dev.skein.server.cluster.home.SurveyService;
import dev.skein.server.consumer.letters.LetterSurvey;
import dev.skein.server.consumer.letters.ResidencyGuard;
import dev.skein.server.gateway.api.UserAdmin;
import dev.skein.server.gateway.console.ConsoleDrain;
import dev.skein.server.peer.Forwarded;
import dev.skein.server.runtime.NodeContext;
import dev.skein.server.runtime.rpc.LevelGuard;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The services of a node with storage: replication, administration, backup and the support of gateways. */
final class StorageServices implements RoleServices {

    /** Handing over takes a few round trips a shard; what isn't handed over by then is elected elsewhere. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(8);

    private final Shared shared;
    private final NodeContext context;
    private final ReplicationNode node;
    private final ControlFeed feed;
    private final Revoker revoker;
    private final RemoteDrain drain;
    private final SurveyService survey;
    private final ErasureService erasure;
    private final GroupsService groups;
    private final List<ServerServiceDefinition> forClients;
    private final List<ServerServiceDefinition> forPeers = new ArrayList<>();

    StorageServices(Shared shared, ReplicationNode node) {
        this.shared = shared;
        this.context = shared.context();
        this.node = node;
        feed = new ControlFeed(context, node, this::regions, shared.house());
        shared.house()
                .every(
                        RevocationHold.CHECK_MILLIS,
                        new RevocationHold(node, shared.control(), feed::hasUnlimitedTokens));
        ClusterClock clock = ClusterClock.of(context.time());
        ProgressService progress = new ProgressService(node, clock, feed::gateways);
        ControlSpread spread = new ControlSpread(shared.peers(), progress, shared.router(), clock);
        revoker = new Revoker(node, shared.control(), spread, clock);
        survey = StandardParts.survey(context, shared.messaging().publisherCounts());
        drain = new RemoteDrain(context.id(), shared.draining(), shared.view(), shared.peers());
        ServerServiceDefinition admin = adminService();

        BackupServices backup =
                context.cleanup().add(new BackupServices(context, node, shared.control(), shared.peers()));

        List<ServerServiceDefinition> clientServices = new ArrayList<>();
        clientServices.add(admin);
        clientServices.add(new BalancerService(node, shared.control()).bindService());
        List<String> founding = context.config().cluster().regions();
        clientServices.add(new PlanningService(founding, node, shared.house().dumps()).bindService());
        clientServices.add(
                new TopologyService(context.config().cluster().regions(), node, shared.control(), shared.view())
                        .bindService());
        List<String> webhookAllow = context.config().node().webhooks().allow();
        groups = new GroupsService(shared.groups(), shared.control(), webhookAllow, context.time());
        clientServices.add(groups.bindService());
        clientServices.add(new RecoveryService(node).bindService());
        HooksService hooks = new HooksService(node, shared.control());
        clientServices.add(hooks.bindService());
        erasure =
                new ErasureService(node, shared.peers(), shared.messaging(), shared.control(), revoker, shared.audit());
        clientServices.add(erasure.bindService());
        clientServices.add(shared.audit().clientService().bindService());
        clientServices.add(backup.forClients().bindService());
        LevelGuard level = new LevelGuard(node::control);
        clientServices.replaceAll(
                service -> ServerInterceptors.intercept(service, new TenantGuard(node::control), level));
        forClients = shared.access().guarded(clientServices, shared.auditInterceptor());

        node.services().stream().map(BindableService::bindService).forEach(forPeers::add);
        forPeers.add(shared.audit().peerService().bindService());
        forPeers.add(survey.bindService());
        forPeers.add(hooks.forPeers().bindService());
        forPeers.add(progress.bindService());
        forPeers.add(shared.groups().peerService().bindService());
        forPeers.add(backup.forPeers().bindService());
        forPeers.add(
                ServerInterceptors.intercept(admin, level, new AuditInterceptor(shared.audit(), context.time(), true)));
        forPeers.add(new GatewaysService(feed, node, forClients).bindService());
    }

    @Override
    public List<ServerServiceDefinition> forPeers() {
        return forPeers;
    }

    @Override
    public List<ServerServiceDefinition> forClients() {
        return forClients;
    }

    @Override
    public ConsoleDrain consoleDrain() {
        return ConsoleDrain.audited(drain::drain, shared.audit());
    }

    @Override
    public UserAdmin userAdmin() {
        return UserAdmin.local(
                revoker,
                shared.audit(),
                erasure.users()::step,
                new LocalAdminCalls(forClients, shared.access().control()));
    }

    @Override
    public void join() {
        StandardParts.start(node);
        shared.audit().start();
        shared.house().every(AuditLog.MAINTAIN_MILLIS, shared.audit()::maintain);
        shared.house()
                .every(
                        HomeLoop.SURVEY_MILLIS,
                        new HomeLoop(
                                context,
                                node,
                                shared.router(),
                                shared.peers(),
                                survey,
                                shared.house().timed()));
        shared.house().every(Departures.CHECK_MILLIS, new Departures(node, shared.control(), shared.view(), drain));
        feed.open();
    }

    @Override
    public Duration drainTimeout() {
        return DRAIN_TIMEOUT;
    }

    private List<String> regions() {
        return Topology.regions(node.control(), context.config().cluster().regions());
    }

    private ServerServiceDefinition adminService() {
        AdminService service = new AdminService(
                context.config().cluster().regions(),
                node,
                shared.control(),
                shared.view(),
                new LeadershipTransfer(node, shared.peers()),
                drain,
                new KeyMint(new SecureRandom(), context.time()),
                revoker,
                shared.house().dumps(),
                new NamespaceSize(shared.peers(), shared.house().dumps()),
                new UsageService(shared.messaging(), shared.peers()),
                new ResidencyGuard(new LetterSurvey(node, shared.peers()))::check);
        return ServerInterceptors.intercept(service, Forwarded.interceptor());
    }
}
