package dev.skein.server.gateway.session;

import dev.skein.core.ChannelName;
import dev.skein.proto.node.v1.DescribeEdgeRequest;
import dev.skein.proto.node.v1.DescribeEdgeResponse;
import dev.skein.proto.node.v1.EdgeChannel;
import dev.skein.proto.node.v1.EmulateRequest;
import dev.skein.proto.node.v1.EmulateResponse;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.Caller;
import dev.skein.server.access.UserStreams;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.audit.Audit;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.hook.Hooks;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.peer.GatewayCalls;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.server.runtime.loop.Loop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Admits the gateway's sessions and feeds into the node's {@link SessionRegistry}, and finds them again. Thread-safe. */
public final class EdgeSessions implements GatewayCalls {

    private static final long SWEEP_MILLIS = 500;

    private final EdgeParts parts;
    private final SessionRegistry registry;
    private final SessionRegistry.Group open;
    private final AtomicInteger opened = new AtomicInteger();
    private final Audience<EdgeSession> audience = new Audience<>();
    private final UserStreams feeds = new UserStreams();
    private final PolledSessions polled = new PolledSessions();
    private final EdgeSession.Shared shared;

    /** Those whose commands come by other connections, by their secrets. */
    private final Map<String, EdgeSession> emulated = new ConcurrentHashMap<>();

    /** Null until the port is open. */
    private volatile @Nullable Long startedNanos;

    /** @param access who may come in; empty: everybody */
    public EdgeSessions(MessagingServices messaging, Optional<AccessControl> access, Audit audit) {
        this(messaging, access, audit, Hooks.NONE, EdgeConfig.SUBSCRIPTIONS_DEFAULT);
    }

    public EdgeSessions(
            MessagingServices messaging,
            Optional<AccessControl> access,
            Audit audit,
            Hooks hooks,
            int subscriptionsMax) {
        parts = new EdgeParts(messaging, access, audit, hooks, subscriptionsMax);
        shared = new EdgeSession.Shared(
                parts, audience, new PushCaches(), new CommandBacklogs(), messaging.sessions(), this::ended);
        registry = messaging.sessions();
        open = registry.newGroup(SWEEP_MILLIS);
        messaging.parts().metrics().gauge("edge.sessions", () -> open::count);
        messaging.parts().metrics().gauge("edge.subscriptions", () -> open::subscriptions);
    }

    /** The port is open. */
    public void started() {
        startedNanos = parts.time().nanoTime();
    }

    /** Whether a connection would be refused now; it is told before it becomes one. */
    public boolean isFull() {
        return registry.refusal().isPresent();
    }

    /** A session on the calling event loop; empty when there is no room. */
    public Optional<EdgeSession> open(Transport transport, ClientRequest request) {
        if (isFull()) {
            return Optional.empty();
        }
        EdgeSession session = add(loop -> new EdgeSession(shared, loop, transport, request));
        if (session.isEmulated()) {
            emulated.put(session.secret(), session);
        }
        return Optional.of(session);
    }

    /** Creates a session or feed on the calling event loop, and registers it. */
    public <L extends Live> L add(Function<Loop, L> create) {
        L live = create.apply(parts.loops().here(opened.incrementAndGet()));
        open.add(live);
        return live;
    }

    /** See {@link SessionRegistry#charge}. */
    public boolean charge(Live live, @Nullable Caller caller) {
        return registry.charge(live, caller);
    }

    public void ended(Live live) {
        open.remove(live);
        if (live instanceof EdgeSession session) {
            emulated.remove(session.secret());
        }
    }

    /** Where a feed registers once its user is known. */
    public UserStreams feeds() {
        return feeds;
    }

    public EdgeParts parts() {
        return parts;
    }

    /** Where a session that is served by long polling registers. */
    public PolledSessions polled() {
        return polled;
    }

    @Override
    public CompletableFuture<EmulateResponse> emulate(EmulateRequest request) {
        if (request.hasPollPosition()) {
            return polled.poll(request.getSession(), request.getPollPosition());
        }
        EmulateResponse.Builder response = EmulateResponse.newBuilder();
        emulate(request.getSession(), request.getFrame().toByteArray())
                .ifPresent(share -> response.setFound(true).setShare(share));
        return CompletableFuture.completedFuture(response.build());
    }

    /** Hands a frame of commands to the session with this secret. Returns its user's share; empty if there is none. */
    OptionalLong emulate(String secret, byte[] frame) {
        EdgeSession session = emulated.get(secret);
        if (session == null) {
            return OptionalLong.empty();
        }
        session.loop().execute(() -> session.received(frame));
        return OptionalLong.of(session.connectionShare());
    }

    /** Has the sessions of a user that are meant do something; answers how many. */
    @Override
    public int steer(SteerSessionsRequest request) {
        String left = request.getUnsubscribe().getChannel();
        if (request.hasUnsubscribe() && parts.hooks().ofChannel(Event.SUBSCRIBE, left) != null) {
            parts.hooks().approvals().remove(request.getUser(), left);
        }
        if (request.getSession().isEmpty()) {
            steerStreams(feeds, request);
            parts.access().ifPresent(access -> steerStreams(access.userStreams(), request));
        }
        List<EdgeSession> meant = audience.of(request.getUser()).stream()
                .filter(session ->
                        request.getClient().isEmpty() || request.getClient().equals(session.id()))
                .filter(session ->
                        request.getSession().isEmpty() || request.getSession().equals(session.secret()))
                .toList();
        meant.forEach(session -> session.loop().execute(() -> session.obey(request)));
        return meant.size();
    }

    private static void steerStreams(UserStreams streams, SteerSessionsRequest request) {
        streams.of(request.getUser()).stream()
                .filter(stream -> request.getNamespace().isEmpty() || stream.names(request.getNamespace()))
                .filter(stream ->
                        request.getClient().isEmpty() || request.getClient().equals(stream.clientId()))
                .filter(stream -> !request.getDisconnect().getSparedList().contains(stream.clientId()))
                .forEach(stream -> steer(stream, request));
    }

    private static void steer(UserStreams.Stream stream, SteerSessionsRequest request) {
        if (request.hasUnsubscribe()) {
            String channel = PrivateChannels.normalize(request.getUnsubscribe().getChannel());
            stream.unsubscribe(ChannelName.parse(channel));
        } else if (request.hasDisconnect() || request.getRefresh().getExpired()) {
            stream.disconnectAt(0);
        } else if (request.hasRefresh()) {
            long expiresMs = request.getRefresh().getExpiresMs();
            stream.disconnectAt(expiresMs == 0 ? Long.MAX_VALUE : expiresMs);
        }
    }

    @Override
    public DescribeEdgeResponse describe(DescribeEdgeRequest request) {
        Long started = startedNanos;
        if (started == null) {
            return DescribeEdgeResponse.getDefaultInstance();
        }
        DescribeEdgeResponse.Builder answer = DescribeEdgeResponse.newBuilder()
                .setOpen(true)
                .setSessions(audience.sessions())
                .setUsers(audience.users())
                .setSubscriptions(open.subscriptions())
                .setChannelCount(audience.channelCount())
                .setUptimeSeconds(TimeUnit.NANOSECONDS.toSeconds(parts.time().nanoTime() - started));
        if (request.getChannels()) {
            List<EdgeChannel> found = audience.channels(request.getPattern())
                    .limit(EdgeLimits.CHANNELS_TOLD_MAX + 1)
                    .toList();
            boolean cut = found.size() > EdgeLimits.CHANNELS_TOLD_MAX;
            answer.setCut(cut).addAllChannels(cut ? List.of() : found);
        }
        return answer.build();
    }
}
