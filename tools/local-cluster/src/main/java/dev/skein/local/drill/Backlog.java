package dev.skein.local.drill;

import dev.skein.local.history.History;
import dev.skein.local.history.Outcome;
import dev.skein.local.history.Publish;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/** Finds the messages of a running drill that still wait for a response or a delivery. Used by the drill's thread. */
final class Backlog {

    private final History history;
    private final ToLongFunction<String> delivered;

    /** No publish with a lower id is waiting. */
    private int oldest;

    /** @param delivered gives the last serial of a channel that the subscribers of all regions have received */
    Backlog(History history, ToLongFunction<String> delivered) {
        this.history = history;
        this.delivered = delivered;
    }

    /** How long the oldest waiting message has waited. Unlike a count, this shows a single stalled channel at once. */
    Duration age(long nowNanos) {
        for (; oldest < history.publishCount(); oldest++) {
            Publish publish = history.publish(oldest);
            if (isWaiting(publish)) {
                return Duration.ofNanos(Math.max(0, nowNanos - publish.invokedNanos()));
            }
        }
        return Duration.ZERO;
    }

    /** Names each region and channel of which no probe, from this publish id on, was acknowledged and delivered. */
    List<String> stalledSince(int firstId, List<String> regions, List<String> channels) {
        Set<String> stalled = new TreeSet<>();
        regions.forEach(region -> channels.forEach(channel -> stalled.add(route(region, channel))));
        for (int id = firstId; id < history.publishCount() && !stalled.isEmpty(); id++) {
            Publish publish = history.publish(id);
            if (publish.isAcknowledged() && isDelivered(publish)) {
                stalled.remove(
                        route(history.client(publish.client()).region(), history.channelName(publish.channel())));
            }
        }
        return List.copyOf(stalled);
    }

    private static String route(String region, String channel) {
        return "from " + region + " on " + channel;
    }

    private boolean isWaiting(Publish publish) {
        if (publish.isAcknowledged()) {
            return !isDelivered(publish);
        }
        // The drill itself drops the responses of a cut-off client.
        return publish.outcome() == Outcome.PENDING
                && !history.client(publish.client()).role().equals("cut-off");
    }

    private boolean isDelivered(Publish publish) {
        return delivered.applyAsLong(history.channelName(publish.channel())) >= publish.serial();
    }
}
