package dev.skein.replication.shard.presence;

import dev.skein.replication.presence.PresenceEvent;
import dev.skein.replication.presence.ShardPresence.Listener;
import dev.skein.replication.presence.ShardPresence.Watch;
import dev.skein.replication.shard.presence.PresenceTable.ChannelEvent;
import dev.skein.replication.shard.read.ChannelListeners;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Who hears of comings and goings, by channel. Thread-safe; listeners are called by the apply thread only. */
public final class PresenceWatches {

    private final ChannelListeners<String, List<PresenceEvent>> byChannel = new ChannelListeners<>();

    public Watch add(String channel, Listener listener) {
        return byChannel.add(channel, listener::changed, listener::lost)::close;
    }

    public boolean isEmpty() {
        return byChannel.isEmpty();
    }

    public void tell(List<ChannelEvent> events) {
        if (events.isEmpty() || byChannel.isEmpty()) {
            return;
        }
        Map<String, List<PresenceEvent>> heard = new LinkedHashMap<>();
        for (ChannelEvent each : events) {
            if (!byChannel.of(each.channel()).isEmpty()) {
                heard.computeIfAbsent(each.channel(), channel -> new ArrayList<>())
                        .add(each.event());
            }
        }
        heard.forEach((channel, all) -> {
            List<PresenceEvent> told = List.copyOf(all);
            byChannel.of(channel).forEach(watching -> watching.deliver(told));
        });
    }

    public void loseAll() {
        byChannel.loseAll();
    }
}
