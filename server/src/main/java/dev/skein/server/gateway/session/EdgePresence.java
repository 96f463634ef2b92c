package dev.skein.server.gateway.session;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.proto.edge.v1.ClientInfo;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.PresenceEnter;
import dev.skein.replication.presence.PresenceEvent;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PartialRead;
import dev.skein.server.access.token.ChannelClaims;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.channel.MemberReads;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.MemberPushes;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.presence.JoinRates;
import dev.skein.server.messaging.presence.MemberFeeds;
import dev.skein.server.messaging.presence.PresenceDesk.Place;
import dev.skein.server.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session's presence: it is in the channels it is subscribed to, hears who comes and goes there if it wants to, and may ask who is there.
 * Owned by the session's loop.
 */
final class EdgePresence {

    private static final Logger log = LoggerFactory.getLogger(EdgePresence.class);

    /** Joins and leaves sent in one step of a time slice, about. */
    private static final int EVENTS_PER_STEP = 512;

    private final EdgeParts parts;
    private final Loop loop;
    private final SessionParts session;
    private final Map<String, Being> channels = new HashMap<>();

    /** Joins and leaves that wait for the user's time slice. Sessions share the lists of events. */
    private final Queue<Changes> waiting = new ArrayDeque<>(0);

    /** Full names of the channels that it has entered. A channel of the default namespace has two names. */
    private final Multiset<String> entered = HashMultiset.create(0);

    /** Channels that it enters once its user's rate allows. */
    private final Set<String> entering = new LinkedHashSet<>(0);

    private boolean retriesEntering;
    private int waitingEvents;
    private int inFlight;
    private boolean closed;

    EdgePresence(EdgeParts parts, Loop loop, SessionParts session) {
        this.parts = parts;
        this.loop = loop;
        this.session = session;
    }

    // ---- being there

    /**
     * A subscription's answer is out.
     *
     * @param wantsEvents whether the client asked who comes and goes
     * @param thinned whether a few of those events per second are enough
     * @param claims an issuer's word, which stands above the namespace's
     */
    void began(String channel, boolean wantsEvents, boolean thinned, ChannelClaims claims) {
        Place place = parts.presence().find(PrivateChannels.normalize(channel)).orElse(null);
        if (closed || place == null) {
            return;
        }
        ended(channel);
        Being being = new Being(place, !Boolean.FALSE.equals(claims.member()));
        channels.put(channel, being);
        Boolean watches = claims.watches();
        if (watches == null ? tells(place.options(), wantsEvents) && unruly(channel) == null : watches) {
            being.needsPermission = watches == null;
            being.watch = parts.presence().watch(place, loop, new MemberFeeds.Listener() {
                @Override
                public void changed(List<PresenceEvent> events) {
                    enqueue(new Changes(channel, being, events));
                }

                @Override
                public boolean isThinned() {
                    return thinned;
                }
            });
        }
        if (being.member && entered.contains(place.channel())) {
            // It is present under the channel's other name. Beyond the rate, that name's info stays.
            if (parts.presence().joins().take(share())) {
                enter(channel, place);
            } else {
                entered.add(place.channel());
            }
        } else if (being.member) {
            entering.add(channel);
            enterWaiting();
        }
    }

    private void enterWaiting() {
        Iterator<String> next = entering.iterator();
        while (next.hasNext() && parts.presence().joins().take(share())) {
            String channel = next.next();
            next.remove();
            enter(channel, Objects.requireNonNull(channels.get(channel)).place);
        }
        if (!entering.isEmpty() && !retriesEntering) {
            retriesEntering = true;
            loop.schedule(JoinRates.RETRY_MILLIS, () -> {
                retriesEntering = false;
                enterWaiting();
            });
        }
    }

    private long share() {
        return Caller.shareOf(session.credential().caller());
    }

    private void enter(String channel, Place place) {
        entered.add(place.channel());
        ClientInfo info = session.client().info(channel);
        PresenceEnter.Builder enter = PresenceEnter.newBuilder()
                .setChannel(place.channel())
                .setClient(info.getClient())
                .setUser(info.getUser())
                .setInfo(info.getConnInfo())
                .setChannelInfo(info.getChanInfo());
        parts.presence().enter(place.shard(), enter.build()).ifPresent(malformed -> {
            // Better seen without what its token says of it than not at all.
            log.debug("{} joined {} without its info: {}", info.getClient(), place.channel(), malformed.getText());
            parts.presence()
                    .enter(place.shard(), enter.clearInfo().clearChannelInfo().build());
        });
    }

    private static boolean tells(Presence presence, boolean wanted) {
        return presence.getForceJoinLeave() || wanted && presence.getJoinLeave();
    }

    /** Stops a channel's joins and leaves if a newer token or the namespace's new options don't allow them. */
    void recheck(String channel) {
        Being being = channels.get(channel);
        if (being != null
                && being.needsPermission
                && ChannelRules.of(parts.shards(), channel)
                        .hidesPresenceFrom(session.credential().caller())) {
            being.end();
        }
    }

    /** A subscription is over. */
    void ended(String channel) {
        Being being = channels.remove(channel);
        if (being != null) {
            being.end();
        }
        if (being != null
                && being.member
                && !entering.remove(channel)
                && entered.remove(being.place.channel(), 1) == 1) {
            parts.presence().leave(being.place, session.client().info().getClient());
        }
    }

    private void enqueue(Changes changes) {
        boolean scheduled = !waiting.isEmpty();
        if (waitingEvents > EdgeLimits.PRESENCE_EVENTS_WAITING_MAX) {
            session.client().close(Farewell.SLOW);
            return;
        }
        waiting.add(changes);
        waitingEvents += changes.events.size();
        if (!scheduled) {
            parts.runInSlice(loop, share(), this::push);
        }
    }

    private void push() {
        MemberPushes encoded = session.pushes().members(session.client().codec());
        List<byte[]> pushes = new ArrayList<>();
        while (!waiting.isEmpty() && pushes.size() < EVENTS_PER_STEP) {
            Changes changes = waiting.remove();
            waitingEvents -= changes.events.size();
            if (channels.get(changes.channel) == changes.being && changes.being.watch != null) {
                for (PresenceEvent each : changes.events) {
                    if (each.kind() != PresenceEvent.Kind.UPDATED) {
                        pushes.add(encoded.of(changes.channel, each));
                    }
                }
            }
        }
        session.client().push(pushes);
        if (!waiting.isEmpty()) {
            parts.runInSlice(loop, share(), this::push);
        }
    }

    // ---- asking

    void presence(int commandId, String channel) {
        ask(commandId, channel, () -> reads().members(channel, session.client().codec()));
    }

    void stats(int commandId, String channel) {
        ask(commandId, channel, () -> reads().counts(channel));
    }

    private MemberReads reads() {
        return new MemberReads(parts, session.credential().requester());
    }

    private void ask(int commandId, String channel, Supplier<CompletableFuture<Reply.Builder>> question) {
        dev.skein.proto.edge.v1.Error unruly = unruly(channel);
        Caller caller = session.credential().caller();
        Error denied = unruly != null || caller == null ? null : caller.mayAsk(channel);
        if (unruly != null) {
            session.client().refuse(commandId, unruly);
        } else if (denied != null) {
            session.client().refuse(commandId, Refusal.of(denied));
        } else if (inFlight >= EdgeLimits.PRESENCE_IN_FLIGHT_MAX) {
            session.client()
                    .refuse(
                            commandId,
                            Refusal.TOO_MANY_REQUESTS.error("presence requests in flight: " + (inFlight + 1)
                                    + " (expected: at most " + EdgeLimits.PRESENCE_IN_FLIGHT_MAX + ")"));
        } else {
            inFlight++;
            Runnable read = () -> new UserReads(parts, loop, session.credential(), () -> closed)
                    .run(
                            question,
                            (answer, failure) ->
                                    answered(commandId, failure == null ? answer : MemberReads.failed(failure)));
            new ReadHooks(parts, session)
                    .ask(commandId, new PartialRead<>(List.of(channel)), true, read, () -> inFlight--);
        }
    }

    private void answered(int commandId, Reply.Builder answer) {
        inFlight--;
        if (!closed) {
            session.client().reply(answer.setId(commandId).build());
        }
    }

    // ---- both

    /** Where presence is off nobody is refused here: there is nothing to see, and whoever asks hears that. */
    private dev.skein.proto.edge.v1.@Nullable Error unruly(String channel) {
        Place place = parts.presence().find(PrivateChannels.normalize(channel)).orElse(null);
        return place == null
                ? null
                : ChannelRules.of(parts.shards(), channel)
                        .refusal(
                                session.credential().caller(),
                                Permission.PERMISSION_PRESENCE,
                                () -> session.client().subscriptions().follows(channel));
    }

    /** Forgets everything; those subscriptions that aren't over are. */
    void close() {
        closed = true;
        new ArrayList<>(channels.keySet()).forEach(this::ended);
    }

    private record Changes(String channel, Being being, List<PresenceEvent> events) {}

    /** The client's being in a channel. */
    private static final class Being {

        private final Place place;
        private final boolean member;
        private @Nullable Runnable watch;
        /** False if an issuer has ordered the watch. */
        private boolean needsPermission;

        Being(Place place, boolean member) {
            this.place = place;
            this.member = member;
        }

        void end() {
            if (watch != null) {
                watch.run();
                watch = null;
            }
        }
    }
}
