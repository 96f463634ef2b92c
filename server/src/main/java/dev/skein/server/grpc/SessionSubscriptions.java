package dev.skein.server.grpc;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.CaughtUp;
import dev.skein.proto.client.v1.Demand;
import dev.skein.proto.client.v1.Gap;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.client.v1.Subscribed;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.TailMessage;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.access.ChannelHooks;
import dev.skein.server.messaging.fanout.Outlet;
import dev.skein.server.messaging.fanout.Pump;
import dev.skein.server.messaging.fanout.StartPace;
import dev.skein.server.messaging.fanout.Subscription;
import dev.skein.server.messaging.summary.SharedSummary;
import dev.skein.wire.Errors;
import dev.skein.wire.ResumeTokens;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a session's client follows. Owned by the session's loop. */
final class SessionSubscriptions implements Outlet {

    private final Sessions.Parts parts;
    private final ClientStream session;

    /** Null: access isn't controlled. */
    private final @Nullable Caller caller;

    private final Pump pump;
    private final StartPace starts;
    private final Map<Integer, Subscription> open = new HashMap<>();
    /** Null unless the caller is a user. */
    private final @Nullable UserSubscriptions ofUser;

    private long checkedRevision = -1;

    SessionSubscriptions(Sessions.Parts parts, ClientStream session, @Nullable Caller caller, Pump pump) {
        this.parts = parts;
        this.session = session;
        this.caller = caller;
        this.pump = pump;
        this.starts =
                new StartPace(parts.limits().subscriptionsMax(), parts.time().nanoTime());
        this.ofUser = caller != null && caller.rights().isUser()
                ? new UserSubscriptions(caller.rights(), session.loop(), this::approved, this::denied)
                : null;
    }

    private Set<Integer> ids() {
        return ofUser == null ? open.keySet() : ofUser.ids();
    }

    void tick() {
        if (caller == null || ofUser == null) {
            return;
        }
        ofUser.tick(parts.time().wallMillis());
        long revision = caller.rights().optionsRevision();
        if (revision != checkedRevision) {
            checkedRevision = revision;
            closeDenied();
        }
    }

    int count() {
        return open.size();
    }

    /** The transport takes more. */
    void go() {
        pump.go();
    }

    /** Whether only the transport keeps somebody from sending. */
    boolean areHeldUp() {
        return pump.isHeldUp();
    }

    void subscribe(Subscribe subscribe) {
        int id = subscribe.getSubscriptionId();
        if (ids().contains(id)) {
            session.fail(Errors.of(
                    Reason.REASON_PROTOCOL_VIOLATION,
                    Checks.text("subscribe.subscription_id", Integer.toUnsignedString(id), "one that isn't open")));
            return;
        }
        Error refused = refusal(subscribe);
        if (refused != null) {
            refuse(id, refused);
        } else if (ofUser != null) {
            ofUser.add(subscribe);
        } else {
            start(subscribe);
        }
    }

    /** The credential may have changed while the hook decided. */
    private void approved(Subscribe subscribe) {
        Error denied = denial(subscribe);
        if (denied == null) {
            start(subscribe);
        } else {
            refuse(subscribe.getSubscriptionId(), denied);
        }
    }

    private void denied(int id, ChannelHooks.Denial denial) {
        end(id, denial.error());
        if (denial.disconnect()) {
            session.fail(denial.error());
        }
    }

    private void start(Subscribe subscribe) {
        int id = subscribe.getSubscriptionId();
        Subscription opened =
                parts.fanout().open(withUser(subscribe), session.loop(), this, error -> refuse(id, error));
        if (opened != null) {
            open.put(id, opened);
        }
    }

    private Subscribe withUser(Subscribe subscribe) {
        if (caller == null || !subscribe.hasSummaries()) {
            return subscribe;
        }
        Subscribe.Builder named = subscribe.toBuilder();
        named.getSummariesBuilder()
                .setUser(new ChangeRights(caller).user(subscribe.getSummaries().getUser()));
        return named.build();
    }

    private @Nullable Error refusal(Subscribe subscribe) {
        int max = parts.limits().subscriptionsMax();
        if (ids().size() >= max) {
            String expected = "at most " + max + " in a session";
            return Errors.of(
                    Reason.REASON_TOO_MANY_SUBSCRIPTIONS, Checks.text("subscriptions", ids().size() + 1, expected));
        }
        int same = ofUser == null ? 0 : ofUser.count(subscribe.getChannel());
        if (same >= Limits.USER_CHANNEL_SUBSCRIPTIONS_MAX) {
            return Errors.of(
                    Reason.REASON_TOO_MANY_SUBSCRIPTIONS,
                    Checks.text("subscriptions to this channel", same + 1, "at most " + same + " in a user's session"));
        }
        if (!starts.take(parts.time().nanoTime())) {
            return Errors.of(
                    Reason.REASON_OVERLOADED, "the session starts subscriptions too quickly; retry after a pause");
        }
        // A request is kept while the hook decides, before its token is read.
        int tokenBytes = subscribe.getStart().getResumeToken().size();
        return tokenBytes > ResumeTokens.BYTES_MAX
                ? Errors.of(
                        Reason.REASON_INVALID_TOKEN,
                        Checks.text("resume_token", tokenBytes + " bytes", "at most " + ResumeTokens.BYTES_MAX))
                : denial(subscribe);
    }

    private @Nullable Error denial(Subscribe subscribe) {
        Start start = subscribe.getStart();
        boolean inPast = !start.hasLatest() && start.getFromCase() != Start.FromCase.FROM_NOT_SET;
        if (caller == null) {
            return null;
        }
        Error denied =
                new ChangeRights(caller).mayActAs(subscribe.getSummaries().getUser());
        return denied == null ? caller.rights().maySubscribe(subscribe.getChannel(), inPast) : denied;
    }

    void demand(Demand demand) {
        // Unknown ids are no violation: the server may just have closed the subscription.
        Subscription subscription = open.get(demand.getSubscriptionId());
        if (subscription != null) {
            subscription.demand(demand.getMessages());
        } else if (ofUser != null) {
            ofUser.demand(demand);
        }
    }

    void unsubscribe(int id) {
        if (ids().contains(id)) {
            end(id, null);
        }
    }

    private void end(int id, @Nullable Error error) {
        Subscription subscription = open.remove(id);
        if (subscription != null) {
            pump.forget(subscription);
            subscription.close();
        }
        closed(id, error);
    }

    private void closed(int id, @Nullable Error error) {
        if (ofUser != null) {
            ofUser.remove(id);
        }
        session.subscriptionClosed(id, error);
    }

    /** Ends those that a new credential or the namespace's new options don't allow. */
    void closeDenied() {
        for (Subscription subscription : List.copyOf(open.values())) {
            Error denied = caller == null ? null : caller.rights().mayStaySubscribed(subscription.channel());
            if (denied != null) {
                subscription.close();
                ended(subscription, denied);
            }
        }
    }

    /** Ends all without a word. */
    void close() {
        List.copyOf(open.values()).forEach(Subscription::close);
        open.clear();
        pump.close();
        if (ofUser != null) {
            ofUser.close();
        }
    }

    private void refuse(int id, Error error) {
        parts.publishing().metrics().rejected(error.getReason());
        closed(id, error);
    }

    // ---- what the service says

    @Override
    public long share() {
        return Caller.shareOf(caller);
    }

    @Override
    public @Nullable String participant() {
        return Caller.participantOf(caller, false);
    }

    @Override
    public void started(Subscription subscription, long epoch, long serial, long lastSerial) {
        session.frames.send(ServerFrame.newBuilder()
                .setSubscribed(Subscribed.newBuilder()
                        .setSubscriptionId(subscription.id())
                        .setPosition(position(epoch, serial))
                        .setLastSerial(lastSerial)
                        .setSummarised(subscription.isSummarised())));
    }

    @Override
    public boolean maySeeViewers(Subscription subscription) {
        return caller == null || caller.rights().maySeeViewers(subscription.channel()) == null;
    }

    @Override
    public void summary(Subscription subscription, SharedSummary shared) {
        session.frames.send(
                ServerFrame.newBuilder().setSummary(shared.summary().toBuilder().setSubscriptionId(subscription.id())));
    }

    @Override
    public void messages(Subscription subscription, long epoch, List<TailMessage> messages) {
        session.frames.send(subscription.id(), epoch, messages);
    }

    @Override
    public void caughtUp(Subscription subscription, long epoch, long serial) {
        session.frames.send(ServerFrame.newBuilder()
                .setCaughtUp(CaughtUp.newBuilder()
                        .setSubscriptionId(subscription.id())
                        .setPosition(position(epoch, serial))));
    }

    @Override
    public void gap(Subscription subscription, long epoch, long first, long last, GapCause cause) {
        session.frames.send(ServerFrame.newBuilder()
                .setGap(Gap.newBuilder()
                        .setSubscriptionId(subscription.id())
                        .setEpoch(epoch)
                        .setFirstSerial(first)
                        .setLastSerial(last)
                        .setCause(cause)));
    }

    @Override
    public void continued(Subscription subscription, long epoch, long serial) {
        session.frames.send(ServerFrame.newBuilder()
                .setGap(Gap.newBuilder()
                        .setSubscriptionId(subscription.id())
                        .setEpoch(epoch)
                        .setFirstSerial(serial + 1)
                        .setLastSerial(serial)
                        .setCause(GapCause.GAP_CAUSE_NEW_EPOCH)
                        .setContinuous(true)));
    }

    private static Position.Builder position(long epoch, long serial) {
        return Position.newBuilder().setEpoch(epoch).setSerial(serial);
    }

    @Override
    public void wantsToSend(Subscription subscription) {
        pump.add(subscription);
    }

    @Override
    public void ended(Subscription subscription, @Nullable Error error) {
        open.remove(subscription.id());
        pump.forget(subscription);
        closed(subscription.id(), error);
    }
}
