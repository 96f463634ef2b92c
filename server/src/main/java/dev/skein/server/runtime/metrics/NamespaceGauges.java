package dev.skein.server.runtime.metrics;

import com.codahale.metrics.MetricRegistry;
import com.google.common.base.Suppliers;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.control.NamespaceLifecycle;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Exposes what {@code skein status} says of each namespace. The status is computed only when a gauge is read. */
public final class NamespaceGauges {
    private final MetricRegistry registry;
    private final Supplier<Map<String, NamespaceStatus>> statuses;

    public NamespaceGauges(MetricRegistry registry, Supplier<StatusResponse> status) {
        this.registry = registry;
        this.statuses = Suppliers.memoizeWithExpiration(
                () -> status.get().getNamespacesList().stream()
                        .collect(Collectors.toMap(NamespaceStatus::getName, Function.identity())),
                Duration.ofSeconds(1));
    }

    /** Registers a namespace's gauges unless they exist. Namespaces are never deleted, so neither are these. */
    public void register(String namespace) {
        gauge("namespace.goal_met", namespace, status -> status.getGoalMet() ? 1 : 0);
        gauge("namespace.shards_without_leader", namespace, status -> status.getShards() - status.getShardsLed());
    }

    /** Does nothing if the gauge exists. A backup that was only attempted counts as one from 1970. */
    public void registerBackupAge(String namespace, Supplier<ControlState> control, TimeSource time) {
        registry.gauge(
                "namespace.backup_age_seconds{namespace=" + namespace + "}",
                () -> () -> NamespaceLifecycle.find(control.get(), namespace)
                        .filter(Namespace::hasBackupMs)
                        .map(found -> (time.wallMillis() - found.getBackupMs()) / 1e3)
                        .orElse(Double.NaN));
    }

    private void gauge(String name, String namespace, ToIntFunction<NamespaceStatus> reading) {
        registry.gauge(name + "{namespace=" + namespace + "}", () -> () -> {
            NamespaceStatus status = statuses.get().get(namespace);
            return status == null ? Double.NaN : reading.applyAsInt(status);
        });
    }
}
