package dev.skein.client.internal.core;

import dev.skein.client.SkeinException;
import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Welcome;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The client's session: everything that must outlive a stream. While a stream is attached, frames go through here; when it is lost, the state
 * stays, and the next stream is brought up to date: subscriptions from their positions, publishes from the first unanswered.
 */
public final class SessionMachine {

    /** Below the time after which a server ends a stream that it has sent GoAway. */
    private static final Duration HANDOVER_MAX = Duration.ofSeconds(3);

    private final Timers timers;
    private final PublishDesk publishes;
    private final SubscriptionTable subscriptions;
    private @Nullable LeaderSessions leaders;
    private @Nullable SessionLink link;
    private @Nullable Heartbeat heartbeat;
    private @Nullable Handover handover;

    /**
     * What the heartbeat of a stream reports.
     *
     * @param overdue called at least one heartbeat interval before {@code silent}, unless something has arrived
     * @param silent called when nothing has arrived for too long
     * @param progress called when bytes of an incomplete frame have arrived
     */
    public record Liveness(Runnable overdue, Runnable silent, Runnable progress) {}

    /** The stream that is being left, and the new stream's Welcome. */
    private record Handover(SessionLink old, Welcome welcome, Timers.Timer deadline) {}

    /**
     * A session without a stream yet.
     *
     * @param callbacks completes futures
     * @param describeNamespace asks for a namespace's shard count; answered through {@link #namespaceDescribed}
     */
    public SessionMachine(
            Timers timers,
            RandomGenerator random,
            Executor callbacks,
            Counters counters,
            Consumer<String> describeNamespace) {
        this.timers = timers;
        this.publishes = new PublishDesk(timers, random, callbacks, counters, describeNamespace);
        this.subscriptions = new SubscriptionTable(timers, random, counters);
    }

    /** Sends publishes straight to the leaders that responses name, if they are in the attached region. Call it first. */
    public void publishToLeaders(Dialer dialer, RouteBook book) {
        leaders = new LeaderSessions(timers, dialer, book, publishes);
        publishes.useLeaderSessions(leaders::to);
    }

    /** Goes on over this stream, which has been welcomed. */
    public void attached(SessionLink link, Welcome welcome, Liveness liveness) {
        if (this.link != null) {
            detached();
        }
        watch(link, welcome, liveness);
        subscriptions.attached(this::send);
        startPublishing(welcome);
    }

    /**
     * Like {@link #attached}, but the present stream still serves. It carries the publishes and keeps delivering until the
     * subscriptions have caught up on the new one, which takes a node that has just started a while. Then it is closed.
     */
    void handOver(SessionLink next, Welcome welcome, Liveness liveness) {
        finishHandover();
        handover = new Handover(link, welcome, timers.in(HANDOVER_MAX, this::finishHandover));
        heartbeat.stop();
        watch(next, welcome, liveness);
        subscriptions.handOver(this::send);
        if (!subscriptions.needsOldStream()) {
            finishHandover();
        }
    }

    boolean isHandingOver() {
        return handover != null;
    }

    boolean isLeaving(SessionLink stream) {
        return handover != null && handover.old == stream;
    }

    void onOldStream(ServerFrame frame) {
        if (frame.hasReceipts()) {
            publishes.answered(frame.getReceipts());
        } else if (frame.hasMessages()) {
            subscriptions.onOldStream(frame.getMessages());
        }
    }

    /** Sends copies of the unanswered publishes through a standby, until {@link #endHedge}. */
    void hedge(SessionLink standby) {
        publishes.hedge(standby::send);
    }

    void endHedge() {
        publishes.endHedge();
    }

    /** The refusal of a copy is ignored, because the original may still succeed. */
    void onStandby(ServerFrame frame) {
        if (frame.hasReceipts() && !frame.getReceipts().hasError()) {
            publishes.answered(frame.getReceipts());
        }
    }

    void finishHandover() {
        if (handover != null) {
            Welcome welcome = handover.welcome;
            stopPublishing();
            startPublishing(welcome);
        }
    }

    private void watch(SessionLink stream, Welcome welcome, Liveness liveness) {
        link = stream;
        heartbeat = new Heartbeat(
                        timers,
                        ping -> stream.send(
                                ClientFrame.newBuilder().setPing(ping).build()),
                        Heartbeat.interval(welcome.getHeartbeatMs()),
                        liveness.overdue,
                        liveness.silent)
                .counting(stream::receivedBytes, liveness.progress)
                .hurryingWhile(publishes::mayHedge);
    }

    private void startPublishing(Welcome welcome) {
        if (leaders != null) {
            leaders.attached(welcome);
        }
        publishes.attached(this::sendSection, welcome.getLimits());
    }

    private void stopPublishing() {
        if (handover != null) {
            handover.deadline.cancel();
            handover.old.close();
            handover = null;
            subscriptions.leaveOldStream();
        }
        if (leaders != null) {
            leaders.detached();
        }
        publishes.detached();
    }

    /** Gives a stream whose heartbeat has timed out the longer timeout of a new one. */
    void restartHeartbeat() {
        if (heartbeat != null) {
            heartbeat.restart();
        }
    }

    /** A node couldn't be reached, or takes no session; of no interest while there is one. */
    void notAttached(String endpoint, SkeinException cause) {
        if (link == null) {
            publishes.notAttached(Failures.textAt(endpoint, cause));
        }
    }

    /** The stream is gone. */
    public void detached() {
        if (heartbeat != null) {
            heartbeat.stop();
        }
        heartbeat = null;
        link = null;
        subscriptions.detached();
        stopPublishing();
    }

    /** A frame of the attached stream. */
    public void onFrame(ServerFrame frame) {
        if (heartbeat == null) {
            return;
        }
        if (Heartbeat.isUnprompted(frame)) {
            heartbeat.heardUnprompted();
        } else {
            heartbeat.heard();
            heartbeat.answered(frame.getPong().getNonce());
        }
        switch (frame.getFrameCase()) {
            case RECEIPTS -> publishes.answered(frame.getReceipts());
            case SUBSCRIBED, MESSAGES, CAUGHT_UP, GAP, SUMMARY, SUBSCRIPTION_CLOSED -> {
                subscriptions.onFrame(frame);
                if (!subscriptions.needsOldStream()) {
                    finishHandover();
                }
            }
            default -> {
                // Pong says no more than that something was heard; Welcome and GoAway belong to attaching.
            }
        }
    }

    /** Whether a publish may be brought here with the loop's next turn, which comes in a moment. Any thread. */
    public boolean mayWait(PendingPublish publish) {
        return publishes.mayWait(publish);
    }

    public void publish(PendingPublish publish) {
        publishes.publish(publish);
    }

    public void namespaceDescribed(String namespace, int shards) {
        publishes.namespaceDescribed(namespace, shards);
    }

    public void namespaceRefused(String namespace, SkeinException cause) {
        publishes.namespaceRefused(namespace, cause);
    }

    /** Its description can't be had now; true: ask again. */
    public boolean awaitsNamespace(String namespace) {
        return publishes.awaits(namespace);
    }

    public void subscribe(SubscriptionState state) {
        subscriptions.add(state);
    }

    public void unsubscribe(SubscriptionState state) {
        subscriptions.remove(state);
    }

    public void request(SubscriptionState state, long messages) {
        subscriptions.request(state, messages);
    }

    /** The listener has taken this many messages. */
    public void taken(SubscriptionState state, long messages) {
        subscriptions.taken(state, messages);
    }

    /** Ends the subscriptions that have not started yet, so that nobody waits for their start in vain. */
    public void failStarting(SkeinException cause) {
        subscriptions.failStarting(cause);
    }

    /** Ends everything. */
    public void close(SkeinException cause) {
        detached();
        publishes.close(cause);
        subscriptions.close(cause);
    }

    private void send(ClientFrame frame) {
        if (link != null && heartbeat != null) {
            heartbeat.sent();
            link.send(frame);
        }
    }

    private void sendSection(SectionFrame frame) {
        if (handover != null) {
            handover.old.send(frame);
        } else if (link != null && heartbeat != null) {
            heartbeat.sent();
            link.send(frame);
        }
    }
}
