package dev.skein.server;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.replication.Replication;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessGuard;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.audit.log.AuditInterceptor;
import dev.skein.server.config.AccessConfig;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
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
