package dev.skein.server.gateway.session;

import dev.skein.core.ChannelName;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.edge.v1.SubscribeRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.TailMessage;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChannelRights;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.messaging.fanout.Pump;
import dev.skein.server.messaging.fanout.Subscription;
import dev.skein.server.messaging.summary.SharedSummary;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The channels that a session follows. Owned by the session's loop. */
final class SessionChannels implements EdgeSubscription.Owner, ChannelRights.Subscriptions {

    private static final int CHECKS_PER_STEP = 16;

    private final EdgeParts parts;
    private final SessionParts session;
    private final EdgePresence presence;
    private final Pump pump;
    private final Consumer<String> answered;
    private final Map<String, EdgeSubscription> channels = new HashMap<>();

    /** By their numbers with the service, which change when one begins anew. */
    private final Map<Integer, EdgeSubscription> numbered = new HashMap<>();

    private int lastNumber;

    /** Whether there may be one whose terms end before the session. */
    private boolean mayEnd;

    private boolean checking;
    private long checkedRevision = -1;

    SessionChannels(
            EdgeParts parts, SessionParts session, EdgePresence presence, Pump pump, Consumer<String> answered) {
        this.parts = parts;
        this.session = session;
        this.presence = presence;
        this.pump = pump;
        this.answered = answered;
    }

    int count() {
        return channels.size();
    }

    int countMax() {
        return parts.subscriptionsMax();
    }

    @Nullable
    EdgeSubscription get(String channel) {
        return channels.get(channel);
    }

    /** Whether the client is in a channel, under whichever of its names. */
    @Override
    public boolean follows(String channel) {
        String full;
        try {
            full = ChannelName.parse(PrivateChannels.normalize(channel)).full();
        } catch (IllegalArgumentException malformed) {
            return false;
        }
        return channels.values().stream().anyMatch(each -> each.admitsTo(full));
    }

    @Override
    public boolean grants(Permission permission, String channel) {
        return channels.values().stream().anyMatch(each -> each.grants(permission) && each.admitsTo(channel));
    }

    /** A subscription, not open yet, of a channel that has none. */
    EdgeSubscription add(SubscribeRequest request, Terms terms, EdgeSubscription.Asker asker) {
        EdgeSubscription subscription = new EdgeSubscription(parts, session, this, request, terms, asker);
        mayEnd |= terms.mayEnd();
        channels.put(request.getChannel(), subscription);
        return subscription;
    }

    /** It goes on with newer terms. */
    @Override
    public void renewed(EdgeSubscription subscription) {
        mayEnd |= subscription.terms().mayEnd();
        presence.recheck(subscription.channel());
    }

    @Override
    public void answered(String channel) {
        answered.accept(channel);
    }

    @Override
    public EdgePresence presence() {
        return presence;
    }

    /** The client wants no more of it. */
    void remove(String channel) {
        EdgeSubscription subscription = channels.remove(channel);
        if (subscription != null) {
            if (!subscription.isStarting()) {
                new ReadHooks(parts, session)
                        .admitted(channel, subscription.terms().expiresMs());
            }
            subscription.close();
        }
    }

    /** The client's subscription has ended. */
    @Override
    public void forget(EdgeSubscription subscription) {
        channels.remove(subscription.channel(), subscription);
    }

    /** A number for a subscription of the service. */
    @Override
    public int register(EdgeSubscription subscription) {
        numbered.put(++lastNumber, subscription);
        return lastNumber;
    }

    /** The subscription of the service has ended. */
    @Override
    public void unregister(int number, @Nullable Subscription ended) {
        numbered.remove(number);
        if (ended != null) {
            pump.forget(ended);
        }
    }

    /** The transport takes more. */
    void go() {
        pump.go();
    }

    /** Whether only the transport keeps somebody from sending. */
    boolean areHeldUp() {
        return pump.isHeldUp();
    }

    /** Checks the subscriptions' terms in the user's time slice, because all of them can expire at once. */
    void tick() {
        long revision =
                ChannelRules.revision(parts.shards(), session.credential().caller());
        if (revision != checkedRevision && !channels.isEmpty()) {
            checkedRevision = revision;
            sendInTurn(this::endDenied);
        }
        if (mayEnd && !checking) {
            checking = true;
            sendInTurn(() -> check(List.copyOf(channels.values()).iterator()));
        }
    }

    private void check(Iterator<EdgeSubscription> unchecked) {
        checking = false;
        long wall = parts.time().wallMillis();
        for (int i = 0; i < CHECKS_PER_STEP && mayEnd && unchecked.hasNext(); i++) {
            unchecked.next().tick(wall);
        }
        if (mayEnd && unchecked.hasNext()) {
            checking = true;
            sendInTurn(() -> check(unchecked));
        }
    }

    /** Ends those that the client's newest credential or the namespace's new options don't allow. */
    void endDenied() {
        List.copyOf(channels.values()).stream()
                .filter(EdgeSubscription::isDenied)
                .forEach(EdgeSubscription::endByServer);
        List.copyOf(channels.keySet()).forEach(presence::recheck);
    }

    /** The subscriptions to a channel, under all of its names. */
    List<EdgeSubscription> named(String channel) {
        String full = ChannelName.parse(PrivateChannels.normalize(channel)).full();
        return channels.values().stream().filter(each -> each.isOf(full)).toList();
    }

    /** Ends all without a word. */
    void closeAll() {
        List.copyOf(channels.values()).forEach(EdgeSubscription::close);
        channels.clear();
    }

    void stopSending() {
        mayEnd = false;
        pump.close();
    }

    // ---- what the service says

    @Override
    public long share() {
        return Caller.shareOf(session.credential().caller());
    }

    @Override
    public @Nullable String participant() {
        return Caller.participantOf(session.credential().caller(), true);
    }

    @Override
    public void started(Subscription subscription, long epoch, long serial, long lastSerial) {
        of(subscription, mine -> mine.started(epoch, serial, lastSerial));
    }

    @Override
    public void messages(Subscription subscription, long epoch, List<TailMessage> messages) {
        of(subscription, mine -> mine.messages(epoch, messages));
    }

    @Override
    public boolean maySeeViewers(Subscription subscription) {
        Caller caller = session.credential().caller();
        String channel = subscription.channel();
        return caller == null
                ? !ChannelRules.of(parts.shards(), channel).hidesPresenceFrom(null)
                : caller.rights().maySeeViewers(channel) == null;
    }

    @Override
    public void summary(Subscription subscription, SharedSummary summary) {
        of(subscription, mine -> mine.summary(summary));
    }

    @Override
    public void caughtUp(Subscription subscription, long epoch, long serial) {
        of(subscription, EdgeSubscription::caughtUp);
    }

    @Override
    public void gap(Subscription subscription, long epoch, long first, long last, GapCause cause) {
        // The protocol has no gap event. Messages that were removed on purpose are not a loss, so recovery goes on.
        if (cause != GapCause.GAP_CAUSE_DELETED
                && cause != GapCause.GAP_CAUSE_SUPERSEDED
                && cause != GapCause.GAP_CAUSE_BEFORE_JOIN) {
            of(subscription, EdgeSubscription::gap);
        }
    }

    @Override
    public void continued(Subscription subscription, long epoch, long serial) {
        of(subscription, mine -> mine.continued(epoch));
    }

    @Override
    public void unused(Subscription subscription, long epoch, long first, long last) {
        // The protocol can report a gap only by ending the subscription, which would lose the next message.
    }

    @Override
    public void sendInTurn(Runnable page) {
        parts.runInSlice(session.client().loop(), share(), page);
    }

    @Override
    public void wantsToSend(Subscription subscription) {
        pump.add(subscription);
    }

    @Override
    public void ended(Subscription subscription, @Nullable Error error) {
        of(subscription, mine -> mine.ended(error));
    }

    private void of(Subscription subscription, Consumer<EdgeSubscription> word) {
        EdgeSubscription mine = numbered.get(subscription.id());
        if (mine != null) {
            word.accept(mine);
        }
    }
}
