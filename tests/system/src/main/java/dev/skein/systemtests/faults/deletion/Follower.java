package dev.skein.systemtests.faults.deletion;

import dev.skein.client.Gap;
import dev.skein.client.Message;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.SubscriptionEvent;
import dev.skein.local.check.DeletionsHold.Item;
import dev.skein.local.check.DeletionsHold.Reading;
import dev.skein.systemtests.faults.environment.Pause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Subscribes to a channel from its first serial, and keeps what arrives. Thread-safe. */
final class Follower {

    private static final long POLL_MILLIS = 20;

    private final String name;
    private final long beganNanos = System.nanoTime();
    private final List<Item> items = Collections.synchronizedList(new ArrayList<>());
    private final Subscription subscription;
    private volatile long reached;

    Follower(String name, SkeinClient client, String channel) {
        this.name = name;
        this.subscription = client.subscribe(channel, SubscribeOptions.fromSerial(1), this::receive);
    }

    static Item item(Message message) {
        return new Item(message.serial(), message.serial(), message.text());
    }

    static Item item(Gap gap) {
        return new Item(gap.firstSerial(), gap.lastSerial(), "");
    }

    /** Waits for the channel's last serial or the deadline, and ends the subscription. */
    Reading finish(Map<String, Long> lastSerials, long deadlineNanos) throws InterruptedException {
        boolean timeLeft = true;
        while (timeLeft && reached < lastSerials.getOrDefault(subscription.channel(), 0L)) {
            timeLeft = Pause.upTo(POLL_MILLIS, deadlineNanos);
        }
        subscription.close();
        return new Reading(name, subscription.channel(), beganNanos, System.nanoTime(), List.copyOf(items), true);
    }

    private void receive(SubscriptionEvent event) {
        Item item = event instanceof Message message ? item(message) : event instanceof Gap gap ? item(gap) : null;
        if (item != null) {
            items.add(item);
            reached = item.last();
        }
    }
}
