package dev.skein.server.gateway.session;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.edge.v1.Push;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.edge.v1.SubscribeRequest;
import dev.skein.proto.edge.v1.SubscribeResult;
import dev.skein.proto.edge.v1.Unsubscribe;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.TailMessage;
import dev.skein.server.access.Caller;
import dev.skein.server.access.token.ChannelGrant;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.ChannelRules.Granted;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Pushes;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.gateway.protocol.SummaryPushes;
import dev.skein.server.messaging.fanout.Outlet;
import dev.skein.server.messaging.fanout.Subscription;
import dev.skein.server.messaging.summary.SharedSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One channel of one client of the edge. Owned by the session's loop.
 *
 * <p>Recovery: the client's position is taken like that of any client. The answer waits for the first thing that comes after it: a message, or the word
 * that there is none, proves that nothing is missing, and what was missed follows as pushes, at the client's pace; a gap proves the opposite, and
 * the client, told so, begins with the newest message.
 */
final class EdgeSubscription implements SubscriptionHooks.Subject {

    /** Ended for good. */
    private static final Unsubscribe BY_SERVER = unsubscribe(2000, "server unsubscribe");

    /** Ended for good, because the user has left the room or was removed. */
    private static final Unsubscribe NOT_PARTICIPANT = unsubscribe(2197, "not a participant");

    /** Ended by the service; the client subscribes again from its position. */
    private static final Unsubscribe INSUFFICIENT_STATE = unsubscribe(2500, "insufficient state");

    /** The client asks for a new token, and subscribes again from its position. */
    private static final Unsubscribe EXPIRED = unsubscribe(2501, "subscription expired");

    /** The one kind of differences. */
    private static final String FOSSIL = "fossil";

    private static final Granted NOTHING = new Granted(false, false, false, false);

    /** The client has its state elsewhere, and would rather be refused than begin with the newest. */
    private static final long REJECT_UNRECOVERED = 2;

    private final EdgeParts parts;
    private final SessionParts session;
    private final Owner channels;
    private final SubscribeRequest request;
    private final Asker asker;
    private final long createdNanos;
    private Terms terms;
    private @Nullable String fullName;

    /** Null unless the subscribe hook was asked. */
    private @Nullable SubscriptionHooks hooks;

    /** Whether it rests on the client's own rights, and not on a token for the channel or the backend's order. */
    private boolean byOwnRights;

    private Phase phase = Phase.STARTING;
    private int number;
    private @Nullable Subscription source;
    private boolean recovering;
    private Granted granted = NOTHING;

    /** What was pushed last, for differences. */
    private @Nullable TailMessage before;

    private long startEpoch;
    private long lastSerialAtStart;

    /** Whether the client has been told that it has begun; until then nothing is pushed, and hardly anything asked for. */
    private boolean released = true;

    private List<TailMessage> heldMessages = List.of();
    private boolean heldGap;

    /** Who hears what becomes of it; exactly one of both is called, once, unless it is closed before. */
    interface Asker {

        void started(SubscribeResult result);

        void refused(dev.skein.proto.edge.v1.Error error);
    }

    private enum Phase {
        STARTING,
        /** The position was taken; what comes next tells whether all of it is there. */
        PROVING,
        LIVE,
        CLOSED
    }

    /** The channels of its session. */
    interface Owner extends Outlet {
        int register(EdgeSubscription subscription);

        void unregister(int number, @Nullable Subscription ended);

        void renewed(EdgeSubscription subscription);

        void forget(EdgeSubscription subscription);

        /** The subscribe command is answered or resuming, so later commands for the channel may run. */
        void answered(String channel);

        EdgePresence presence();
    }

    EdgeSubscription(
            EdgeParts parts, SessionParts session, Owner channels, SubscribeRequest request, Terms terms, Asker asker) {
        this.parts = parts;
        this.session = session;
        this.channels = channels;
        this.request = request;
        this.terms = terms;
        this.asker = asker;
        this.createdNanos = parts.time().nanoTime();
    }

    @Override
    public String channel() {
        return request.getChannel();
    }

    /** With its namespace. */
    private String fullName() {
        if (fullName == null) {
            fullName = ChannelName.parse(PrivateChannels.normalize(channel())).full();
        }
        return fullName;
    }

    /** Whether it is of that channel, however the client has spelled the name. */
    boolean isOf(String fullName) {
        try {
            return fullName().equals(fullName);
        } catch (IllegalArgumentException notYetRefused) {
            return false;
        }
    }

    /** Whether the client counts as a subscriber of that channel. */
    boolean admitsTo(String fullName) {
        return (phase == Phase.LIVE || isResuming()) && fullName().equals(fullName);
    }

    /** Whether its token is valid now and grants the permission. */
    boolean grants(Permission permission) {
        ChannelGrant grant = terms.grant();
        return grant != null
                && grant.allow().contains(permission)
                && grant.expiresMs() > parts.time().wallMillis()
                && !parts.access().orElseThrow().isRevoked(grant);
    }

    /** Whether the client didn't ask for it. */
    @Override
    public boolean isByServer() {
        return terms.byServer();
    }

    @Override
    public Terms terms() {
        return terms;
    }

    /** It goes on with newer terms. */
    @Override
    public void renew(Terms newer) {
        terms = newer;
        channels.renewed(this);
    }

    /** Its beginning will be told with others'; called before {@link #open}, and balanced by {@link #release}. */
    void hold() {
        released = false;
    }

    /** The client has been told of its beginning. */
    void release() {
        if (phase == Phase.CLOSED || released) {
            return;
        }
        released = true;
        enter();
        List<TailMessage> messages = heldMessages;
        heldMessages = List.of();
        if (!messages.isEmpty()) {
            messages(startEpoch, messages);
        }
        if (heldGap && phase == Phase.LIVE) {
            endByService();
        } else if (source != null) {
            source.demand(Long.MAX_VALUE);
        }
    }

    /** Whether such differences exist; empty: none are wanted. */
    static boolean isKnown(String delta) {
        return delta.isEmpty() || delta.equals(FOSSIL);
    }

    void open() {
        open(!hasOwnTerms());
    }

    /** @param needsApproval whether the channel's subscribe hook is asked, if it has one */
    void open(boolean needsApproval) {
        byOwnRights = needsApproval;
        ChannelRules rules = ChannelRules.of(parts.shards(), channel());
        dev.skein.proto.edge.v1.Error refused = refusal(rules);
        if (refused != null) {
            refuse(refused);
            return;
        }
        Hook hook = needsApproval
                ? rules.subscribeHook(parts.hooks(), session.credential().caller())
                : null;
        if (hook == null) {
            begin(rules);
        } else {
            hooks = new SubscriptionHooks(parts, session, this);
            hooks.subscribe(hook, request.getData(), () -> begin(rules), this::refuse);
        }
    }

    private void begin(ChannelRules rules) {
        granted = rules.grant(session.credential().caller(), request, terms.claims());
        recovering = granted.recovers();
        if (recovering) {
            channels.answered(channel());
        }
        OptionalLong epoch = Publications.epoch(request.getEpoch());
        if (!request.getRecover()) {
            start(Start.newBuilder().setLatest(true));
        } else if (!recovering
                || request.getOffset() < 0
                || epoch.isEmpty() && !request.getEpoch().isEmpty()) {
            beginAnew();
        } else if (epoch.isEmpty()) {
            start(Start.newBuilder().setSerial(request.getOffset() + 1));
        } else {
            start(Start.newBuilder()
                    .setPosition(
                            Position.newBuilder().setEpoch(epoch.getAsLong()).setSerial(request.getOffset())));
        }
    }

    private dev.skein.proto.edge.v1.@Nullable Error refusal(ChannelRules rules) {
        try {
            fullName();
        } catch (IllegalArgumentException invalid) {
            return Refusal.BAD_REQUEST.error(String.valueOf(invalid.getMessage()));
        }
        if (request.getType() != 0) {
            return Refusal.NOT_AVAILABLE.error();
        }
        if (request.hasTf()) {
            return Refusal.BAD_REQUEST.error("tf: set (expected: none; tag filters are not supported)");
        }
        if (hasOwnTerms()) {
            return null;
        }
        return rules.subscribe(session.credential().caller());
    }

    /** Whether it doesn't depend on the session's credential. */
    private boolean hasOwnTerms() {
        return terms.byServer() || terms.grant() != null;
    }

    /** Whether the session's credential or the namespace's options allow it no longer. */
    boolean isDenied() {
        Caller caller = session.credential().caller();
        return byOwnRights
                && terms.grant() == null
                && ChannelRules.of(parts.shards(), channel()).closedTo(caller) != null;
    }

    private void start(Start.Builder start) {
        number = channels.register(this);
        Subscribe.Builder subscribe = Subscribe.newBuilder()
                .setSubscriptionId(number)
                .setChannel(PrivateChannels.normalize(channel()))
                .setStart(start)
                // One message proves a position; what else was missed may be much, and waits until the answer is out.
                .setDemand(recovering ? 1 : released ? Long.MAX_VALUE : 0);
        if (request.hasSkeinSummaries()) {
            subscribe.setSummaries(SummaryPushes.options(
                    request.getSkeinSummaries(), session.credential().user()));
        }
        source = parts.fanout()
                .open(subscribe.build(), session.client().loop(), channels, error -> refuse(Refusal.of(error)));
    }

    /** The position is no good: the client hears so, and begins with the newest message. */
    private void beginAnew() {
        endSource();
        if ((request.getFlag() & REJECT_UNRECOVERED) != 0) {
            refuse(Refusal.UNRECOVERABLE_POSITION.error());
            return;
        }
        recovering = false;
        phase = Phase.STARTING;
        start(Start.newBuilder().setLatest(true));
    }

    // ---- what the source says

    void started(long epoch, long serial, long lastSerial) {
        startEpoch = epoch;
        if (recovering) {
            lastSerialAtStart = lastSerial;
            phase = Phase.PROVING;
        } else {
            answer(SubscribeResult.newBuilder().setOffset(granted.positioned() ? serial : 0));
        }
    }

    void messages(long epoch, List<TailMessage> messages) {
        proved();
        if (!released) {
            heldMessages = messages;
            return;
        }
        List<byte[]> pushes = new ArrayList<>(messages.size());
        Pushes encoded = session.pushes().messages(session.client().codec());
        for (TailMessage each : messages) {
            byte[] push = granted.differences()
                    ? encoded.difference(channel(), epoch, each, before)
                    : encoded.whole(channel(), epoch, each);
            pushes.add(push);
            before = granted.differences() ? each : null;
        }
        session.client().push(pushes);
    }

    /** Only a client's own subscription asks for summaries, and that is never held. */
    void summary(SharedSummary summary) {
        proved();
        session.client().push(List.of(SummaryPushes.of(session.client().codec(), channel(), summary)));
    }

    void caughtUp() {
        proved();
    }

    void gap() {
        if (phase == Phase.PROVING) {
            beginAnew();
        } else if (phase == Phase.LIVE && !released) {
            heldGap = true;
        } else if (phase == Phase.LIVE) {
            endByService();
        }
    }

    /** Only the answer to a subscribe carries the epoch, so a client that has its answer must subscribe again. */
    void continued(long epoch) {
        if (phase == Phase.PROVING) {
            startEpoch = epoch;
        } else {
            gap();
        }
    }

    void ended(@Nullable Error error) {
        Reason reason = error == null ? Reason.REASON_UNSPECIFIED : error.getReason();
        boolean live = phase == Phase.LIVE;
        endSource();
        if (live && reason == Reason.REASON_NOT_PARTICIPANT) {
            end(NOT_PARTICIPANT);
        } else if (live) {
            endByService();
        } else if (recovering && Refusal.of(reason) == Refusal.UNRECOVERABLE_POSITION) {
            beginAnew();
        } else {
            refuse(error == null ? Refusal.INTERNAL.error() : Refusal.of(error));
        }
    }

    private void proved() {
        if (phase == Phase.PROVING) {
            answer(SubscribeResult.newBuilder()
                    .setRecovered(true)
                    .setOffset(request.getOffset())
                    .setSkeinLastOffset(session.client().usesExtensions() ? lastSerialAtStart : 0));
            if (released && source != null) {
                source.demand(Long.MAX_VALUE);
            }
        }
    }

    private void answer(SubscribeResult.Builder result) {
        phase = Phase.LIVE;
        session.audience().follows(channel());
        if (hasOwnTerms()) {
            new ReadHooks(parts, session).admitted(channel(), terms.expiresMs());
        }
        ByteString data = terms.claims().data();
        if (!session.client().carries(data)) {
            return;
        }
        // Only a token can be refreshed by the client.
        boolean refreshable = terms.grant() != null;
        result.setDelta(granted.differences())
                .setData(data)
                .setExpires(terms.expire() && refreshable)
                .setTtl(refreshable ? terms.ttlSeconds(parts.time().wallMillis()) : 0)
                .setWasRecovering(request.getRecover());
        if (granted.positioned()) {
            result.setPositioned(true).setRecoverable(granted.recoverable()).setEpoch(Publications.epoch(startEpoch));
        }
        boolean isHeld = !released;
        asker.started(result.build());
        channels.answered(channel());
        if (!isHeld) {
            enter();
        }
    }

    /** The client knows that it is subscribed: it is in the channel. */
    private void enter() {
        if (phase == Phase.LIVE) {
            boolean thinned = source != null && source.isSummarised();
            channels.presence().began(channel(), request.getJoinLeave(), thinned, terms.claims());
        }
    }

    // ---- the end

    /** Looks whether its terms still hold. */
    void tick(long wallMillis) {
        ChannelGrant grant = terms.grant();
        if (phase != Phase.LIVE || !terms.mayEnd()) {
            return;
        }
        if (grant != null && parts.access().orElseThrow().isRevoked(grant)) {
            endByServer();
        } else if (hooks != null && grant == null) {
            hooks.tick(wallMillis);
        } else if (terms.expire() && wallMillis - terms.expiresMs() > EdgeLimits.EXPIRED_MILLIS_MAX) {
            expire();
        }
    }

    @Override
    public void expire() {
        end(EXPIRED, Farewell.SUBSCRIPTION_EXPIRED);
    }

    /** The server wants no more of it. */
    void endByServer() {
        new ReadHooks(parts, session).expelled(channel());
        if (phase == Phase.LIVE) {
            end(BY_SERVER);
        } else {
            refuse(Refusal.PERMISSION_DENIED.error());
        }
    }

    /** Whether the subscribe has not been answered yet. */
    boolean isStarting() {
        return phase == Phase.STARTING || phase == Phase.PROVING;
    }

    /** Whether it is approved and has a position, so that it cannot miss what is published before its answer. */
    boolean isResuming() {
        return isStarting() && recovering;
    }

    /** Fails a subscribe that is still unanswered shortly before the SDKs' timeout. They retry this error. */
    void failIfSlow(long nowNanos) {
        if (isStarting() && nowNanos - createdNanos > EdgeLimits.SUBSCRIBE_NANOS_MAX) {
            refuse(Refusal.INTERNAL.error("the channel's shard or hook did not respond in time; subscribe again"));
        }
    }

    private void endByService() {
        end(INSUFFICIENT_STATE, Farewell.INSUFFICIENT_STATE);
    }

    /** What a client didn't ask for it doesn't ask for again: its connection begins anew. */
    private void end(Unsubscribe ofClient, Farewell ofServer) {
        if (terms.byServer()) {
            session.client().close(ofServer);
        } else {
            end(ofClient);
        }
    }

    private void end(Unsubscribe why) {
        close();
        channels.forget(this);
        session.client()
                .reply(Reply.newBuilder()
                        .setPush(Push.newBuilder().setChannel(channel()).setUnsubscribe(why))
                        .build());
    }

    private static Unsubscribe unsubscribe(int code, String reason) {
        return Unsubscribe.newBuilder().setCode(code).setReason(reason).build();
    }

    private void refuse(dev.skein.proto.edge.v1.Error error) {
        close();
        channels.forget(this);
        asker.refused(error);
        channels.answered(channel());
    }

    /** Ends it without a word. */
    void close() {
        if (phase == Phase.LIVE) {
            channels.presence().ended(channel());
            session.audience().followsNoLonger(channel());
        }
        phase = Phase.CLOSED;
        if (hooks != null) {
            hooks.close();
        }
        endSource();
    }

    private void endSource() {
        Subscription ended = source;
        source = null;
        channels.unregister(number, ended);
        if (ended != null) {
            ended.close();
        }
    }
}
