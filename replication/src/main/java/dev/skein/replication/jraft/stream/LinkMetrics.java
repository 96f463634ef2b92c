package dev.skein.replication.jraft.stream;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import java.util.function.LongSupplier;

/** The numbers of the links: {@code link.up{peer=us-b}}, {@code link.queueBytes{peer=us-b}} and so on. */
public final class LinkMetrics {

    private final MetricRegistry registry;
    private final Meter earlyElections;

    public LinkMetrics(MetricRegistry registry) {
        this.registry = registry;
        this.earlyElections = registry.meter("link.earlyElections");
    }

    /** How long other nodes take to answer what needs no disk: {@code link.answerMillis}. */
    public void answerMillis(LongSupplier millis) {
        registry.gauge("link.answerMillis", () -> (Gauge<Long>) millis::getAsLong);
    }

    /** Counts an election that this node has started on a majority's suspicion: {@code link.earlyElections}. */
    public void earlyElection() {
        earlyElections.mark();
    }

    /** Removes the metrics of a node that has left. */
    public void forget(NodeId peer) {
        String label = "{peer=" + peer + "}";
        registry.removeMatching((name, metric) -> name.startsWith("link.") && name.endsWith(label));
    }

    Peer peer(NodeId peer) {
        return new Peer("{peer=" + peer + "}");
    }

    /** The numbers of one peer, both directions together. */
    final class Peer {
        private final String label;
        private final Meter framesSent;
        private final Meter bytesSent;
        private final Meter framesReceived;
        private final Meter bytesReceived;
        private final Meter invocationsFailed;
        private final Meter requestsRefused;

        Peer(String label) {
            this.label = label;
            framesSent = registry.meter("link.framesSent" + label);
            bytesSent = registry.meter("link.bytesSent" + label);
            framesReceived = registry.meter("link.framesReceived" + label);
            bytesReceived = registry.meter("link.bytesReceived" + label);
            invocationsFailed = registry.meter("link.invocationsFailed" + label);
            requestsRefused = registry.meter("link.requestsRefused" + label);
        }

        void gauges(LongSupplier up, LongSupplier queueBytes) {
            registry.gauge("link.up" + label, () -> (Gauge<Long>) up::getAsLong);
            registry.gauge("link.queueBytes" + label, () -> (Gauge<Long>) queueBytes::getAsLong);
        }

        void sent(int frames, int bytes) {
            framesSent.mark(frames);
            bytesSent.mark(bytes);
        }

        void received(int frames, int bytes) {
            framesReceived.mark(frames);
            bytesReceived.mark(bytes);
        }

        void invocationFailed() {
            invocationsFailed.mark();
        }

        void requestRefused() {
            requestsRefused.mark();
        }
    }
}
