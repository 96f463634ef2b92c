package dev.skein.server.gateway.feed;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.TailMessage;
import dev.skein.server.access.Caller;
import dev.skein.server.access.UserStreams;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.gateway.session.Live;
import dev.skein.server.messaging.fanout.Outlet;
import dev.skein.server.messaging.fanout.Pump;
import dev.skein.server.messaging.fanout.Subscription;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.TimeSlices;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One channel for one client without an SDK, from a position on. Owned by the loop of its connection. */
public final class Feed implements Outlet, Live, UserStreams.Stream {

    /** Where what is fed goes. Called on the feed's loop; never blocks. */
    interface Sink {

        boolean isReady();

        /** Whether it is of use only to who goes on where it was. */
        boolean needsRecovery();

        /** The feed begins after this position. */
        void begins(FeedPosition position);

        void messages(long epoch, List<TailMessage> messages);

        /** Serials that will never come. */
        void gap(long epoch, long first, long last, GapCause cause);

        /** The position was of another history, or of none yet, or the namespace recovers nobody: the feed begins with the newest message. */
        void reset();

        void tick(long nowNanos);

        /** The channel can't be fed, or no longer. */
        void refused(Error error);

        /** The node ends it; the client comes again by itself. */
        void ended();
    }

    private final EdgeSessions sessions;
    private final EdgeParts parts;
    private final Loop loop;
    private final Sink sink;
    private final FeedHooks hooks;
    private final String channel;
    private final Pump pump;
    private final long openedNanos;

    /** Null where access isn't controlled, and until the connect hook has admitted the client. */
    private volatile @Nullable Caller caller;

    /** When the subscribe hook's approval expires, in wall-clock milliseconds. */
    private long expiresMs = Long.MAX_VALUE;

    /** When the backend wants it to end, likewise. */
    private long disconnectMs = Long.MAX_VALUE;

    private @Nullable Subscription source;
    private boolean closed;
    private boolean started;
    private long checkedRevision = -1;

    Feed(EdgeSessions sessions, Loop loop, Sink sink, ClientRequest request, String channel) {
        this.sessions = sessions;
        this.parts = sessions.parts();
        this.loop = loop;
        this.sink = sink;
        this.hooks = new FeedHooks(parts, loop, request);
        this.channel = channel;
        this.pump =
                parts.fanout().pump(turn -> loop.execute(() -> sendInTurn(turn)), sink::isReady, EdgeLimits.READS_MAX);
        this.openedNanos = parts.time().nanoTime();
    }

    /**
     * Begins.
     *
     * @param admitted null where access isn't controlled
     * @param after empty: with what is published from now on
     */
    void open(@Nullable Caller admitted, Optional<FeedPosition> after) {
        caller = admitted;
        if (caller != null) {
            caller.rights().atGateway(followed -> false);
        }
        Error denied = caller == null ? null : caller.may(Permission.PERMISSION_SUBSCRIBE, channel);
        if (denied != null) {
            refuse(denied);
            return;
        }
        if (closed || !sessions.charge(this, caller)) {
            return;
        }
        sessions.feeds().add(user(), this);
        ChannelRules rules = ChannelRules.of(parts.shards(), channel);
        dev.skein.proto.edge.v1.Error unruly = rules.subscribe(caller);
        Hook hook = rules.subscribeHook(parts.hooks(), caller);
        if (unruly != null) {
            refuse(Errors.of(Reason.REASON_PERMISSION_DENIED, unruly.getMessage()));
        } else if (!rules.recovers(caller) && sink.needsRecovery()) {
            refuse(Errors.of(
                    Reason.REASON_PERMISSION_DENIED,
                    Checks.text(
                            "channel", channel, "one whose edge.history and edge.recovery let this client recover")));
        } else if (hook == null) {
            begin(rules, after);
        } else {
            LongConsumer approved = until -> {
                expiresMs = until;
                begin(rules, after);
            };
            hooks.subscribe(hook, caller, channel, approved, this::refuse);
        }
    }

    /** Begins once the connect hook has admitted the client. */
    void openAfter(Hook connect, Optional<FeedPosition> after) {
        hooks.connect(connect, admitted -> open(admitted, after), this::refuse);
    }

    private void begin(ChannelRules rules, Optional<FeedPosition> after) {
        if (!rules.recovers(caller) && after.isPresent()) {
            sink.reset();
            start(Start.newBuilder().setLatest(true));
        } else {
            start(after);
        }
    }

    private void start(Optional<FeedPosition> after) {
        start(after.map(position -> Start.newBuilder()
                        .setPosition(
                                Position.newBuilder().setEpoch(position.epoch()).setSerial(position.serial())))
                .orElseGet(() -> Start.newBuilder().setLatest(true)));
    }

    private void start(Start.Builder start) {
        Subscribe subscribe = Subscribe.newBuilder()
                .setSubscriptionId(1)
                .setChannel(PrivateChannels.normalize(channel))
                .setStart(start)
                .setDemand(Long.MAX_VALUE)
                .build();
        source = parts.fanout().open(subscribe, loop, this, this::refuse);
    }

    @Override
    public boolean names(String namespace) {
        Caller admitted = caller;
        return admitted != null && admitted.names(namespace);
    }

    private String user() {
        return caller == null ? "" : caller.user();
    }

    @Override
    public String clientId() {
        return hooks.clientId();
    }

    @Override
    public void unsubscribe(ChannelName left) {
        loop.execute(() -> {
            if (!closed && ChannelName.parse(PrivateChannels.normalize(channel)).equals(left)) {
                refuse(Errors.of(Reason.REASON_PERMISSION_DENIED, "the backend has ended this subscription"));
            }
        });
    }

    @Override
    public void disconnectAt(long wallMillis) {
        loop.execute(() -> {
            disconnectMs = wallMillis;
            if (disconnectMs <= parts.time().wallMillis()) {
                close(Farewell.FORCED);
            }
        });
    }

    @Override
    public Loop loop() {
        return loop;
    }

    @Override
    public int subscriptionCount() {
        return 1;
    }

    @Override
    public void tick(long nowNanos, boolean late) {
        Error problem = caller == null ? null : caller.problem();
        problem = problem == null ? closedByOptions() : problem;
        if (problem != null) {
            refuse(problem);
        } else if (Math.min(expiresMs, disconnectMs) <= parts.time().wallMillis()) {
            close(Farewell.SUBSCRIPTION_EXPIRED);
        } else if (!closed) {
            sink.tick(nowNanos);
        }
    }

    private @Nullable Error closedByOptions() {
        long revision = ChannelRules.revision(parts.shards(), caller);
        if (source == null || revision == checkedRevision) {
            return null;
        }
        checkedRevision = revision;
        return ChannelRules.of(parts.shards(), channel).closedTo(caller);
    }

    /** Whether only the connection keeps it from sending. */
    boolean isHeldUp() {
        return pump.isHeldUp();
    }

    void ready() {
        pump.go();
    }

    @Override
    public long openedNanos() {
        return openedNanos;
    }

    @Override
    public void close(Farewell farewell) {
        if (!closed) {
            end();
            sink.ended();
        }
    }

    @Override
    public void evict(Error reason) {
        refuse(reason);
    }

    /** The connection is gone, or has what it came for. */
    void end() {
        if (closed) {
            return;
        }
        closed = true;
        hooks.close();
        pump.close();
        if (source != null) {
            source.close();
        }
        if (caller != null) {
            caller.closeStream();
        }
        sessions.feeds().remove(user(), this);
        sessions.ended(this);
    }

    private void refuse(Error error) {
        if (!closed) {
            end();
            sink.refused(error);
        }
    }

    @Override
    public long share() {
        return Caller.shareOf(caller);
    }

    /** See {@link Caller#connectionShareOf}. Before the client is admitted, there is no caller either. */
    long connectionShare() {
        return caller == null ? TimeSlices.UNIDENTIFIED : Caller.connectionShareOf(caller);
    }

    @Override
    public @Nullable String participant() {
        return Caller.participantOf(caller, true);
    }

    @Override
    public void started(Subscription subscription, long epoch, long serial, long lastSerial) {
        started = true;
        sink.begins(new FeedPosition(epoch, serial));
    }

    @Override
    public void messages(Subscription subscription, long epoch, List<TailMessage> messages) {
        if (!closed) {
            sink.messages(epoch, messages);
        }
    }

    @Override
    public void caughtUp(Subscription subscription, long epoch, long serial) {}

    @Override
    public void gap(Subscription subscription, long epoch, long first, long last, GapCause cause) {
        if (closed) {
            return;
        }
        if (cause == GapCause.GAP_CAUSE_NEW_EPOCH) {
            sink.reset();
        } else {
            sink.gap(epoch, first, last, cause);
        }
    }

    @Override
    public void sendInTurn(Runnable work) {
        parts.runInSlice(loop, Caller.connectionShareOf(caller), work);
    }

    @Override
    public void wantsToSend(Subscription subscription) {
        if (!closed) {
            pump.add(subscription);
        }
    }

    @Override
    public void ended(Subscription subscription, @Nullable Error error) {
        Reason reason = error == null ? Reason.REASON_UNSPECIFIED : error.getReason();
        boolean unusable = reason == Reason.REASON_WRONG_EPOCH || reason == Reason.REASON_FUTURE_POSITION;
        if (reason == Reason.REASON_POSITION_LOST || (unusable && !started)) {
            sink.reset();
            start(Start.newBuilder().setLatest(true));
        } else if (error != null) {
            refuse(error);
        }
    }

    /**
     * A place in a channel, as these clients write it: epoch to base 36, a dot, the serial.
     *
     * @param epoch of the channel's history
     * @param serial the last one seen
     */
    public record FeedPosition(long epoch, long serial) {

        /** Empty when it isn't one. */
        public static Optional<FeedPosition> parse(String text) {
            int dot = text.indexOf('.');
            if (dot < 0) {
                return Optional.empty();
            }
            OptionalLong epoch = Publications.epoch(text.substring(0, dot));
            OptionalLong serial = Publications.number(text.substring(dot + 1), 10);
            return epoch.isPresent() && serial.isPresent() && serial.getAsLong() >= 0
                    ? Optional.of(new FeedPosition(epoch.getAsLong(), serial.getAsLong()))
                    : Optional.empty();
        }

        @Override
        public String toString() {
            return Long.toUnsignedString(epoch, Character.MAX_RADIX) + "." + serial;
        }
    }
}
