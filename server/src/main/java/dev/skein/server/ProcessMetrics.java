package dev.skein.server;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.jmx.JmxReporter;
import com.codahale.metrics.jvm.CachedThreadStatesGaugeSet;
import com.codahale.metrics.jvm.GarbageCollectorMetricSet;
import com.codahale.metrics.jvm.MemoryUsageGaugeSet;
import dev.skein.core.NodeId;
import dev.skein.replication.DiskReport;
import dev.skein.replication.Replication;
import dev.skein.server.cluster.health.Readiness;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.config.Address;
import dev.skein.server.runtime.Cleanup;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.NodeContext;
import dev.skein.server.runtime.metrics.MetricsPages;
import dev.skein.server.runtime.metrics.NamespaceGauges;
import dev.skein.server.runtime.metrics.PrometheusText;
import dev.skein.server.runtime.metrics.ReplicaGauges;
import dev.skein.server.runtime.metrics.RolloutProbes;
import dev.skein.server.runtime.startup.PortInUse;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The process's own metrics, and the two ways out for all of them: JMX always, HTTP when configured. */
final class ProcessMetrics {

    private static final long REPLICAS_MILLIS = 2_000;
    private static final long THREAD_STATES_SECONDS = 5;

    private ProcessMetrics() {}

    /** Registers the JVM's metrics; closing the result takes them out of JMX. */
    static AutoCloseable register(MetricRegistry metrics, NodeId node) {
        metrics.register("jvm.memory", new MemoryUsageGaugeSet());
        metrics.registerGauge("jvm.memory.direct.used", ProcessMetrics::directBytes);
        metrics.registerGauge("jvm.memory.direct.max", PlatformDependent::maxDirectMemory);
        metrics.register("jvm.gc", new GarbageCollectorMetricSet());
        metrics.register("jvm.threads", new CachedThreadStatesGaugeSet(THREAD_STATES_SECONDS, TimeUnit.SECONDS));
        JmxReporter jmx =
                JmxReporter.forRegistry(metrics).inDomain("dev.skein." + node).build();
        jmx.start();
        return jmx;
    }

    /** Netty counts its own buffers. The JVM counts them too, unless Netty allocates them past it. */
    private static long directBytes() {
        long ofNetty = Math.max(0, PlatformDependent.usedDirectMemory());
        long ofJvm = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        return PlatformDependent.useDirectBufferNoCleaner() ? ofNetty + ofJvm : Math.max(ofNetty, ofJvm);
    }

    private static String trouble(Replication replication) {
        DiskReport disk = replication.disk();
        return replication.quarantined().orElse(disk.isStalled() ? "disk: " + disk.text() : "");
    }

    /** Registers the gauges of the node's state, its replicas and the namespaces. */
    static void watch(
            NodeContext context, Replication replication, ClusterView view, Readiness readiness, House house) {
        MetricRegistry metrics = context.metrics();
        metrics.registerGauge("node.healthy", () -> trouble(replication).isEmpty() ? 1 : 0);
        metrics.registerGauge("node.ready", () -> readiness.get().isEmpty() ? 1 : 0);
        metrics.registerGauge("disk.free_min_bytes", context.config().node().disk()::freeBytesMin);
        house.every(REPLICAS_MILLIS, new ReplicaGauges(metrics, replication)::refresh);
        NamespaceGauges namespaces = new NamespaceGauges(metrics, () -> view.status(false));
        replication.onControl(state -> state.getNamespacesList().forEach(namespace -> {
            String name = namespace.getSpec().getName();
            namespaces.register(name);
            if (namespace.hasBackupMs()) {
                namespaces.registerBackupAge(name, replication::control, context.time());
            }
        }));
    }

    /**
     * Serves all metrics by HTTP if an address is given.
     *
     * @return the address with the real port
     */
    static Optional<String> serve(
            Optional<String> address,
            MetricRegistry metrics,
            Replication replication,
            Readiness readiness,
            RolloutProbes rollout,
            Cleanup cleanup) {
        MetricsPages.Sources sources = new MetricsPages.Sources(
                new PrometheusText(metrics)::write, () -> trouble(replication), readiness, Optional.of(rollout));
        return address.map(at -> {
            try {
                MetricsPages pages = cleanup.add(MetricsPages.open(Address.socket(at), sources));
                return Address.withPort(at, pages.port());
            } catch (IOException refused) {
                throw PortInUse.orOther("node.metrics", at, refused);
            }
        });
    }
}
