package dev.skein.systemtests.faults.recovery;

import dev.skein.client.Closed;
import dev.skein.client.Message;
import dev.skein.client.Position;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.SubscriptionEvent;
import dev.skein.local.check.RecoveryHolds.Followed;
import dev.skein.local.check.RecoveryHolds.Seen;
import dev.skein.systemtests.faults.environment.Pause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** One subscription, and what it received. Thread-safe. */
final class Watcher {

    private static final long POLL_MILLIS = 20;

    private final String name;
    private final Optional<Seen> after;
    private final List<Seen> messages = Collections.synchronizedList(new ArrayList<>());
    private final Subscription subscription;
    private volatile long reached;
    private volatile boolean closed;
    private volatile boolean lost;

    /** @param after the message to resume after; empty: from the channel's first */
    Watcher(String name, SkeinClient client, String channel, Optional<Seen> after) {
        this.name = name;
        this.after = after;
        this.reached = after.map(Seen::serial).orElse(0L);
        SubscribeOptions start = after.map(
                        seen -> SubscribeOptions.fromPosition(new Position(seen.epoch(), seen.serial())))
                .orElse(SubscribeOptions.fromSerial(1));
        this.subscription = client.subscribe(channel, start, this::receive);
    }

    static Seen seen(Message message) {
        return new Seen(message.channel(), message.position().epoch(), message.serial(), message.text());
    }

    String channel() {
        return subscription.channel();
    }

    List<Seen> messages() {
        return List.copyOf(messages);
    }

    /** Waits until the subscription has ended or reached the serial, or until the deadline. */
    Followed finish(long lastSerial, long deadlineNanos) throws InterruptedException {
        boolean timeLeft = true;
        while (timeLeft && !closed && reached != lastSerial) {
            timeLeft = Pause.upTo(POLL_MILLIS, deadlineNanos);
        }
        subscription.close();
        return new Followed(name, channel(), after, messages(), lost);
    }

    private void receive(SubscriptionEvent event) {
        if (event instanceof Message message) {
            messages.add(seen(message));
            reached = message.serial();
        } else if (event instanceof Closed end) {
            lost |= end.cause()
                    .filter(cause -> cause.reason() == Reason.POSITION_LOST)
                    .isPresent();
            closed = true;
        }
    }
}
