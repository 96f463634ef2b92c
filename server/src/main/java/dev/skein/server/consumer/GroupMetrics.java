package dev.skein.server.consumer;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.google.common.base.Suppliers;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupLag;
import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.replication.v1.ControlState;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The metrics of consumer groups. A node reports the lag in the shards that it leads. It computes that only when a
 * gauge is read, and the reading thread waits for it. Thread-safe.
 */
final class GroupMetrics {
    private static final Map<String, ToDoubleFunction<GroupLag>> GAUGES = Map.of(
            "group.lag_messages", GroupLag::getMessages,
            "group.lag_seconds", lag -> lag.getLagMs() / 1_000.0,
            "group.in_flight", GroupLag::getInFlight,
            "group.retrying", GroupLag::getRetrying,
            "group.lost_messages", GroupLag::getLost,
            "group.dead_letters", GroupLag::getDeadLetters);

    private final MetricRegistry registry;
    private final Supplier<Map<String, GroupLag>> lags;
    private final Meter deliveries;
    private final Meter acknowledgements;
    private final Meter rejections;
    private Set<String> registered = Set.of();

    /** @param local describes all groups in the shards that this node leads; completes soon, and never fails */
    GroupMetrics(MetricRegistry registry, Supplier<CompletableFuture<List<GroupDescription>>> local) {
        this.registry = registry;
        this.lags = Suppliers.memoizeWithExpiration(
                () -> local.get().join().stream()
                        .collect(Collectors.toMap(
                                each -> each.getGroup().getSpec().getName(), GroupDescription::getTotal)),
                Duration.ofSeconds(1));
        this.deliveries = registry.meter("group.deliveries");
        this.acknowledgements = registry.meter("group.acknowledgements");
        this.rejections = registry.meter("group.rejections");
    }

    void delivered(int count) {
        deliveries.mark(count);
    }

    void settled(Settle request) {
        acknowledgements.mark(request.getAcknowledgeCount());
        rejections.mark(request.getRejectCount());
    }

    /** Adds the gauges of new groups, and removes those of deleted ones. */
    synchronized void update(ControlState state) {
        Set<String> present = new HashSet<>();
        for (ConsumerGroup group : state.getGroupsList()) {
            String name = group.getSpec().getName();
            GAUGES.forEach((family, reading) -> {
                String metric = family + "{group=" + name + ",namespace=" + group.getNamespace() + "}";
                present.add(metric);
                registry.gauge(metric, () -> () -> read(name, reading));
            });
        }
        registered.stream().filter(metric -> !present.contains(metric)).forEach(registry::remove);
        registered = present;
    }

    private double read(String group, ToDoubleFunction<GroupLag> reading) {
        return reading.applyAsDouble(lags.get().getOrDefault(group, GroupLag.getDefaultInstance()));
    }
}
