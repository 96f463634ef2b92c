package dev.skein.server.cluster.health;

import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.function.Supplier;

/**
 * Whether this node should get clients. It is the only source for {@code /ready} on the metrics and gateway ports and
 * for the gRPC health service, so they agree. {@link Draining} sets it. Thread-safe.
 */
public final class Readiness implements Supplier<String> {
    static final String STARTING = "starting: the node has not joined the cluster yet";

    private final HealthStatusManager health = new HealthStatusManager();
    private volatile String problem = STARTING;

    public Readiness() {
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
    }

    /** Sets why the node is not ready; empty if it is. */
    synchronized void set(String cause) {
        problem = cause;
        health.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                cause.isEmpty() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    /** Why the node is not ready; empty if it is. */
    @Override
    public String get() {
        return problem;
    }

    public BindableService grpcService() {
        return health.getHealthService();
    }
}
