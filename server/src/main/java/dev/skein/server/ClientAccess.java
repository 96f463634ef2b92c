package dev.skein.server;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.control.RequiredAccess;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessGuard;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.access.keys.SecretLength;
import dev.skein.server.audit.log.AuditInterceptor;
import dev.skein.server.config.AccessConfig;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The guard of the client port, if the configuration asks for one; else services pass as they are. */
final class ClientAccess implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ClientAccess.class);

    private static final long FILES_LOOKED_AT_MILLIS = 1_000;

    private final Optional<AccessControl> control;

    private ClientAccess(Optional<AccessControl> control) {
        this.control = control;
    }

    /** @throws StartException when a file can't be used */
    static ClientAccess start(
            SkeinConfig config, TimeSource time, Replication replication, House house, MetricRegistry metrics) {
        Optional<AccessConfig> asked = config.node().access();
        if (asked.isEmpty()) {
            return new ClientAccess(Optional.empty());
        }
        try {
            AccessControl control = new AccessControl(asked.get(), time, metrics);
            replication.onCredentials(control::update);
            house.every(FILES_LOOKED_AT_MILLIS, () -> reload(control, house));
            return new ClientAccess(Optional.of(control));
        } catch (AccessFileException unfit) {
            throw new StartException(ExitCode.BAD_CONFIGURATION, unfit.getMessage(), unfit);
        }
    }

    /** @throws AccessFileException when the node couldn't start with the files that are there now */
    static void check(SkeinConfig config) throws AccessFileException {
        if (config.node().access().isPresent()) {
            new AccessControl(config.node().access().get(), TimeSource.system(), new MetricRegistry()).close();
        }
    }

    /** @throws AccessFileException when an issuer's secret is too short for anything but development */
    static void checkSecrets(SkeinConfig config) throws AccessFileException {
        for (IssuerConfig issuer :
                config.node().access().map(AccessConfig::issuers).orElse(List.of())) {
            SecretLength.check(issuer);
        }
    }

    /** Tells {@code failed} when the cluster requires access control of a running node that has none. */
    static void watchRequirement(NodeConfig node, Replication replication, Consumer<StartException> failed) {
        String id = node.self().id().value();
        replication.onCredentials(state -> {
            // A storage node that has just joined replays states from before its time.
            if (node.isGateway()
                    || PeerCalls.members(state).contains(node.self().id())) {
                RequiredAccess.problemRunning(state, id, node.reportedAccess())
                        .map(ClientAccess::refusal)
                        .ifPresent(failed);
            }
        });
    }

    /** @throws StartException when the cluster requires access control of a starting node that has none */
    static void checkRequirement(NodeConfig node, ControlState state) {
        RequiredAccess.problemStarting(state, node.self().id().value(), node.reportedAccess())
                .ifPresent(problem -> {
                    throw refusal(problem);
                });
    }

    private static StartException refusal(String problem) {
        return new StartException(ExitCode.BAD_CONFIGURATION, "the cluster refuses this node: " + problem);
    }

    /** For other fronts; empty: everybody may do everything. */
    Optional<AccessControl> control() {
        return control;
    }

    /** The services behind the guard, with their admin actions audited. */
    List<ServerServiceDefinition> guarded(List<ServerServiceDefinition> services, AuditInterceptor audit) {
        List<ServerServiceDefinition> audited = audit.audited(services);
        return control.map(present -> new AccessGuard(present, audit::denied).guarded(audited))
                .orElse(audited);
    }

    /** A service behind the guard that is audited elsewhere. Only its denials are recorded here. */
    ServerServiceDefinition authorized(ServerServiceDefinition service, AuditInterceptor audit) {
        return control.map(present -> ServerInterceptors.intercept(service, new AccessGuard(present, audit::denied)))
                .orElse(service);
    }

    void count(NettyServerBuilder port) {
        control.ifPresent(present -> AccessGuard.count(present, port));
    }

    @Override
    public void close() {
        control.ifPresent(AccessControl::close);
    }

    /** On a thread that may wait for a disk. */
    private static void reload(AccessControl control, House house) {
        try {
            house.dumps().execute(control::reload);
        } catch (RejectedExecutionException busy) {
            log.debug("reloading key files is postponed: all admin threads are busy");
        }
    }
}
