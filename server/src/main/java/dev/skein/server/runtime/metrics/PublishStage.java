package dev.skein.server.runtime.metrics;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import com.google.common.collect.Maps;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The stages of a publish after a node has received it, each named by the event that ends it. */
public enum PublishStage {
    /** Reaching the leader and hearing from it: the user's turn, the search for a leader, retries and the network. */
    FORWARDED,
    PROPOSED,
    SYNCED,
    COMMITTED,
    APPLIED,
    /** The wait for the session's event loop. */
    ANSWERED,
    /** On a subscriber's node: from the message's arrival there to its hand-over to the connection. */
    DELIVERED;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** In the order of the stages. */
    public static Map<PublishStage, Timer> timers(MetricRegistry registry) {
        return Maps.toMap(List.of(values()), stage -> stage.timer(registry));
    }

    public Timer timer(MetricRegistry registry) {
        return registry.timer("publish.stage{stage=" + label() + "}");
    }
}
