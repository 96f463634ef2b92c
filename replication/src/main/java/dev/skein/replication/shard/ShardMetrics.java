package dev.skein.replication.shard;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import dev.skein.proto.client.v1.ReceiptRun;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.presence.PresenceEvent;
import dev.skein.replication.shard.presence.PresenceTable;
import dev.skein.wire.Errors;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What the state machines of a node count, all shards together. Thread-safe. */
public final class ShardMetrics {

    private final MetricRegistry registry;
    private final Meter entries;
    private final Meter messages;
    private final Meter duplicates;
    private final Timer write;
    private final Map<PresenceEvent.Kind, Meter> members = new EnumMap<>(PresenceEvent.Kind.class);

    public ShardMetrics(MetricRegistry registry) {
        this.registry = registry;
        entries = registry.meter("shard.entries.applied");
        messages = registry.meter("shard.messages.applied");
        duplicates = registry.meter("shard.messages.duplicate");
        write = registry.timer("shard.store.write");
        for (PresenceEvent.Kind kind : PresenceEvent.Kind.values()) {
            members.put(kind, registry.meter("shard.members." + kind.name().toLowerCase(Locale.ROOT)));
        }
    }

    void applied(List<PublishOutcome> outcomes) {
        entries.mark();
        for (PublishOutcome outcome : outcomes) {
            if (outcome instanceof PublishOutcome.Accepted accepted) {
                count(accepted.runs());
            } else if (outcome instanceof PublishOutcome.Refused refused) {
                registry.meter("shard.sections.refused{reason="
                                + Errors.shortName(refused.error().getReason()) + "}")
                        .mark();
            }
        }
    }

    void told(List<PresenceTable.ChannelEvent> events) {
        events.forEach(each -> members.get(each.event().kind()).mark());
    }

    Timer.Context writing() {
        return write.time();
    }

    private void count(List<ReceiptRun> runs) {
        for (ReceiptRun run : runs) {
            (run.getDuplicate() ? duplicates : messages).mark(run.getSerialsCount());
        }
    }
}
