package dev.skein.server.gateway.session;

import dev.skein.proto.edge.v1.Command;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Runs a session's commands for one channel in the order in which they were sent. SDKs do not wait for the response to
 * a subscribe, so later commands for that channel are held until it is answered. Other channels are not delayed. Owned
 * by the session's loop.
 */
final class CommandOrder {

    /** Held commands that run before other users take their turns. It is more than can arrive meanwhile. */
    static final int HELD_PER_STEP = 8;

    private final Loop loop;
    private final SessionChannels channels;
    private final Consumer<Command> run;
    private final Map<String, Queue<Command>> held = new HashMap<>();
    private int count;
    private int bytes;

    CommandOrder(Loop loop, SessionChannels channels, Consumer<Command> run) {
        this.loop = loop;
        this.channels = channels;
        this.run = run;
    }

    /** Runs the command now or holds it. Returns false if the session already has too much on hold. */
    boolean submit(Command command) {
        String channel = channelOf(command);
        if (!held.containsKey(channel) && !mustWait(channel, command)) {
            run.accept(command);
            return true;
        }
        count++;
        bytes += command.getSerializedSize();
        held.computeIfAbsent(channel, _ -> new ArrayDeque<>()).add(command);
        return count <= EdgeLimits.COMMANDS_IN_FLIGHT_MAX && bytes <= EdgeLimits.WAITING_BYTES_MAX;
    }

    int heldBytes() {
        return bytes;
    }

    /** The channel's subscribe was answered. The held commands run in later steps, not inside that call. */
    void answered(String channel) {
        if (held.containsKey(channel)) {
            loop.execute(() -> channels.sendInTurn(() -> resume(channel)));
        }
    }

    /** Fails a slow subscribe with a temporary error, before the SDK times out the commands behind it. */
    void tick(long nowNanos) {
        for (String channel : held.keySet().toArray(String[]::new)) {
            EdgeSubscription subscription = channels.get(channel);
            if (subscription != null) {
                subscription.failIfSlow(nowNanos);
            }
        }
    }

    boolean isIdle() {
        return held.isEmpty();
    }

    void close() {
        held.clear();
    }

    private void resume(String channel) {
        for (int i = 0; canResume(channel); i++) {
            if (i == HELD_PER_STEP) {
                channels.sendInTurn(() -> resume(channel));
                return;
            }
            Queue<Command> queue = Objects.requireNonNull(held.get(channel));
            Command next = queue.remove();
            count--;
            bytes -= next.getSerializedSize();
            if (queue.isEmpty()) {
                held.remove(channel);
            }
            run.accept(next);
        }
    }

    /** A command may end the session, which clears the map. */
    private boolean canResume(String channel) {
        Queue<Command> queue = held.get(channel);
        return queue != null && !mustWait(channel, queue.element());
    }

    /** After a failover, {@code skein.publish} and the subscription wait for the new leader side by side. */
    private boolean mustWait(String channel, Command command) {
        EdgeSubscription subscription = channels.get(channel);
        return subscription != null
                && subscription.isStarting()
                && !(subscription.isResuming() && ReservedMethod.of(command.getRpc()) == ReservedMethod.PUBLISH);
    }

    /** Empty for a command that concerns the whole connection. */
    private static String channelOf(Command command) {
        if (command.hasSubscribe()) {
            return command.getSubscribe().getChannel();
        } else if (command.hasUnsubscribe()) {
            return command.getUnsubscribe().getChannel();
        } else if (command.hasPublish()) {
            return command.getPublish().getChannel();
        } else if (command.hasHistory()) {
            return command.getHistory().getChannel();
        } else if (command.hasRpc()) {
            return ReservedMethod.channelOf(command.getRpc());
        } else if (command.hasPresence()) {
            return command.getPresence().getChannel();
        } else if (command.hasPresenceStats()) {
            return command.getPresenceStats().getChannel();
        }
        return command.getSubRefresh().getChannel();
    }
}
