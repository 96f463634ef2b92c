package dev.skein.server.gateway.session;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.proto.edge.v1.Command;
import dev.skein.proto.edge.v1.ConnectRequest;
import dev.skein.proto.edge.v1.ConnectResult;
import dev.skein.proto.edge.v1.RefreshResult;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.edge.v1.SubRefreshRequest;
import dev.skein.proto.edge.v1.SubscribeRequest;
import dev.skein.proto.edge.v1.SubscribeResult;
import dev.skein.proto.edge.v1.UnsubscribeResult;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChannelRights;
import dev.skein.server.access.token.ConnectionClaims;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.HookOutcome;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.fanout.StartPace;
import dev.skein.server.messaging.fanout.Subscription;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.TimeSlices;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One client of the edge: holds it to the protocol and its limits. Owned by the loop of its connection; everything here runs there.
 *
 * <p>Clients neither find gaps nor duplicates. What they are pushed is what their {@link Subscription} gave, which is contiguous; where it can't be, the
 * subscription is ended with a code that makes the client subscribe again from its position.
 */
public final class EdgeSession implements Live {

    private final Shared shared;
    private final EdgeParts parts;
    private final Loop loop;
    private final Transport transport;
    private final ClientConnection client;
    private final SessionCredential credential;
    private volatile long connectionShare = TimeSlices.UNIDENTIFIED;
    private final SessionChannels channels;
    private final CommandOrder order;
    private final Asking asking;
    private final RpcDispatcher rpcs;
    private final EdgePresence presence;
    private final ChannelTokens tokens;
    private final ServerSubscriptions served;
    private final SessionOrders orders;
    private final long openedNanos;

    /** What the connections that carry its commands have to know, or the server that means it; empty when there are none. */
    private final String secret;

    private final StartPace starts;
    private final FirstFrames frames;
    private final IncomingCommands commands;

    private State state = State.OPENING;

    /** Commands that came before the answer to the connect could be given. */
    private final Queue<Command> early = new ArrayDeque<>();

    private int earlyBytes;

    private long connectingNanos;
    private long readyNanos;
    private long queuedBytesAtTick;
    private long pingDueNanos;
    private long pingedNanos;
    private boolean pinged;
    private boolean inAudience;

    /** A subscription for which the client waits. */
    private record ByCommand(ClientConnection client, int commandId) implements EdgeSubscription.Asker {

        @Override
        public void started(SubscribeResult result) {
            client.reply(
                    Reply.newBuilder().setId(commandId).setSubscribe(result).build());
        }

        @Override
        public void refused(dev.skein.proto.edge.v1.Error error) {
            client.refuse(commandId, error);
        }
    }

    private enum State {
        OPENING,
        /** Waits for the connect hook, whose timeout ends this state. */
        AUTHENTICATING,
        /** Let in; what it follows without asking hasn't begun yet. */
        CONNECTING,
        CONNECTED,
        /** Told that it may not connect; it will go by itself. */
        REFUSED,
        ENDED
    }

    /** What all sessions of a node share. */
    record Shared(
            EdgeParts parts,
            Audience<EdgeSession> audience,
            PushCaches pushes,
            CommandBacklogs backlogs,
            SessionRegistry registry,
            Consumer<Live> ended) {}

    private final class ConnectionOwner implements ClientConnection.Owner, IncomingCommands.Session {

        @Override
        public long share() {
            return EdgeSession.this.share();
        }

        @Override
        public void runInSlice(Runnable work) {
            parts.runInSlice(loop, share(), work);
        }

        @Override
        public long heldBytes() {
            return (long) earlyBytes + order.heldBytes() + asking.heldBytes();
        }

        @Override
        public void handle(Command command) {
            heard();
            EdgeSession.this.handle(command);
        }

        @Override
        public void close(Farewell farewell) {
            EdgeSession.this.close(farewell);
        }

        @Override
        public void refuseConnect(int commandId, dev.skein.proto.edge.v1.Error error) {
            EdgeSession.this.refuseConnect(commandId, error);
        }

        @Override
        public ChannelRights.Subscriptions subscriptions() {
            return channels;
        }

        @Override
        public ByteString channelInfo(String channel) {
            EdgeSubscription subscription = channels.get(channel);
            return subscription == null
                    ? ByteString.EMPTY
                    : subscription.terms().claims().info();
        }
    }

    EdgeSession(Shared shared, Loop loop, Transport transport, ClientRequest opening) {
        this.shared = shared;
        this.parts = shared.parts();
        this.loop = loop;
        this.transport = transport;
        ConnectionOwner owner = new ConnectionOwner();
        this.client = new ClientConnection(parts, loop, transport, opening, owner);
        this.credential = new SessionCredential(parts, client);
        SessionParts session = new SessionParts(client, credential, shared.pushes(), shared.audience());
        this.presence = new EdgePresence(parts, loop, session);
        this.channels = new SessionChannels(
                parts,
                session,
                presence,
                parts.fanout()
                        .pump(
                                turn -> loop.execute(
                                        () -> parts.runInSlice(loop, share(), () -> transport.batch(turn))),
                                transport::isReady,
                                EdgeLimits.READS_MAX),
                this::answered);
        this.order = new CommandOrder(loop, channels, this::further);
        this.asking = new Asking(parts, loop, session);
        this.rpcs =
                new RpcDispatcher(parts, session, asking, new SessionRooms(parts, session, asking, transport::isReady));
        this.tokens = new ChannelTokens(parts, session);
        this.served = new ServerSubscriptions(session, channels, parts.shards());
        this.orders = new SessionOrders(parts, session, channels);
        this.secret = transport.isEmulated() || transport.codec().isOneWay()
                ? UUID.randomUUID().toString()
                : "";
        this.openedNanos = parts.time().nanoTime();
        this.readyNanos = openedNanos;
        this.starts = new StartPace(parts.subscriptionsMax(), openedNanos);
        this.commands = new IncomingCommands(transport, shared.backlogs(), owner);
        this.frames = new FirstFrames(loop, parts.time(), waitingMax(), commands::received);
    }

    String secret() {
        return secret;
    }

    @Override
    public Loop loop() {
        return loop;
    }

    /** Whether other connections carry its commands. */
    boolean isEmulated() {
        return transport.isEmulated();
    }

    String id() {
        return client.id();
    }

    /** What an application's server wants of it. */
    void obey(SteerSessionsRequest order) {
        Caller caller = credential.caller();
        if (!order.getNamespace().isEmpty() && (caller == null || !caller.names(order.getNamespace()))) {
            return;
        }
        if (state == State.CONNECTED) {
            orders.obey(order);
        } else if (state == State.CONNECTING) {
            orders.obeyWhileConnecting(order);
        }
    }

    @Override
    public int subscriptionCount() {
        return channels.count();
    }

    // ---- what the connection says

    /** A frame has come. */
    public void received(byte[] frame) {
        heard();
        frames.received(frame);
    }

    /** Decodes its bytes in its user's time slice. Returns false, and does nothing, before the client has signed in. */
    public boolean readInSlice(Runnable work) {
        Caller caller = credential.caller();
        if (caller == null && parts.access().isPresent()) {
            return false;
        }
        parts.runInSlice(loop, Caller.shareOf(caller), work);
        return true;
    }

    /** See {@link Caller#share}. Before the client has signed in, it is that of services. */
    public long share() {
        return Caller.shareOf(credential.caller());
    }

    /** See {@link Caller#connectionShareOf}. Thread-safe. */
    public long connectionShare() {
        return connectionShare;
    }

    /** More undecoded bytes wait, or fewer. Returns false if that is over a limit, which ends the session. */
    public boolean backlogged(int bytes) {
        return commands.backlogged(bytes);
    }

    /** The client has shown that it is there. Its pong, or the ping, may be waiting behind other bytes. */
    public void heard() {
        if (pinged) {
            pingedNanos = parts.time().nanoTime();
        }
    }

    /** The transport takes more, or has delivered some of what it has. */
    public void ready() {
        readyNanos = parts.time().nanoTime();
        channels.go();
    }

    /**
     * The connection is gone. Clients send their last messages without waiting, so the session lasts until what has
     * arrived is answered, or a publish would have timed out.
     */
    public void gone() {
        credential.disconnected();
        shared.registry().lingers(this);
        parts.runInSlice(loop, share(), () -> {
            presence.close();
            linger(parts.time().nanoTime() + TimeUnit.MILLISECONDS.toNanos(EdgeLimits.PUBLISH_TIMEOUT_MILLIS));
        });
    }

    private void linger(long untilNanos) {
        boolean done =
                frames.isIdle() && commands.isIdle() && early.isEmpty() && order.isIdle() && asking.writesNothing();
        if (done || state == State.ENDED || parts.time().nanoTime() - untilNanos > 0) {
            end();
        } else {
            loop.schedule(EdgeLimits.LINGER_TRY_MILLIS, () -> linger(untilNanos));
        }
    }

    @Override
    public void tick(long now, boolean late) {
        switch (state) {
            case OPENING, REFUSED -> {
                if (now - openedNanos > EdgeLimits.STALE_NANOS) {
                    close(Farewell.STALE);
                }
            }
            case CONNECTING -> {
                if (now - connectingNanos > EdgeLimits.CONNECT_NANOS_MAX) {
                    served.giveUp();
                }
            }
            case CONNECTED -> {
                if (late) {
                    // The pong may be unread. Disconnects would add their reconnects to the overload.
                    heard();
                    readyNanos = now;
                }
                commands.tick();
                tickTransport(now);
                tickPing(now);
                credential.tick(now);
                if (state == State.CONNECTED) {
                    channels.tick();
                    order.tick(now);
                }
            }
            case AUTHENTICATING, ENDED -> {}
        }
    }

    private void tickTransport(long now) {
        long queuedBytes = transport.queuedBytes();
        if (transport.isReady() || !channels.areHeldUp() || queuedBytes < queuedBytesAtTick) {
            readyNanos = now;
        }
        queuedBytesAtTick = queuedBytes;
        if (queuedBytes > EdgeLimits.QUEUE_BYTES_MAX || now - readyNanos > EdgeLimits.STALL_NANOS_MAX) {
            close(Farewell.SLOW);
        }
    }

    private void tickPing(long now) {
        long patience = isEmulated() ? EdgeLimits.EMULATED_PONG_NANOS_MAX : EdgeLimits.PONG_NANOS_MAX;
        if (pinged && now - pingedNanos > patience) {
            close(Farewell.NO_PONG);
        } else if (!pinged && now - pingDueNanos >= 0 && state == State.CONNECTED) {
            pinged = transport.answersPings();
            pingedNanos = now;
            pingDueNanos = now + TimeUnit.SECONDS.toNanos(EdgeLimits.PING_SECONDS);
            client.reply(Reply.getDefaultInstance());
            transport.pinged();
        }
    }

    /** The connection has answered a ping of its own. */
    public void ponged() {
        pinged = false;
    }

    // ---- commands

    private void handle(Command command) {
        if (state == State.ENDED) {
            return;
        }
        if (state == State.AUTHENTICATING || state == State.CONNECTING || !early.isEmpty()) {
            early(command);
        } else if (state != State.CONNECTED) {
            first(command);
        } else {
            submit(command);
        }
    }

    private void submit(Command command) {
        if (command.equals(Command.getDefaultInstance())) {
            pong();
        } else if (command.getId() == 0 && !command.hasSend()) {
            close(Farewell.BAD_REQUEST);
        } else if (!order.submit(command)) {
            close(Farewell.TOO_MANY_REQUESTS);
        }
    }

    private void early(Command command) {
        earlyBytes += command.getSerializedSize();
        if (early.size() < waitingMax() && earlyBytes <= EdgeLimits.WAITING_BYTES_MAX) {
            early.add(command);
        } else {
            close(Farewell.TOO_MANY_REQUESTS);
        }
    }

    /** Right after connecting, a client may also send a subscribe for each of its channels. */
    private int waitingMax() {
        return EdgeLimits.COMMANDS_IN_FLIGHT_MAX + parts.subscriptionsMax();
    }

    private void first(Command command) {
        if (state == State.OPENING && command.hasConnect() && command.getId() != 0) {
            connect(command.getId(), command.getConnect());
        } else {
            close(Farewell.BAD_REQUEST);
        }
    }

    private void further(Command command) {
        int commandId = command.getId();
        if (command.hasSubscribe()) {
            named(command.getSubscribe().getChannel(), () -> subscribe(commandId, command));
        } else if (command.hasUnsubscribe()) {
            String channel = command.getUnsubscribe().getChannel();
            named(channel, () -> unsubscribe(commandId, channel));
        } else if (command.hasPublish()) {
            named(command.getPublish().getChannel(), () -> asking.publish(commandId, command.getPublish()));
        } else if (command.hasHistory()) {
            named(command.getHistory().getChannel(), () -> asking.history(commandId, command.getHistory()));
        } else if (command.hasRefresh()) {
            refresh(commandId, command.getRefresh().getToken());
        } else if (command.hasPresence()) {
            String channel = command.getPresence().getChannel();
            named(channel, () -> presence.presence(commandId, channel));
        } else if (command.hasPresenceStats()) {
            String channel = command.getPresenceStats().getChannel();
            named(channel, () -> presence.stats(commandId, channel));
        } else if (command.hasRpc()) {
            rpcs.call(commandId, command.getRpc());
        } else if (command.hasSubRefresh()) {
            SubRefreshRequest request = command.getSubRefresh();
            named(request.getChannel(), () -> tokens.refresh(commandId, request, channels.get(request.getChannel())));
        } else if (command.hasSend()) {
            close(Farewell.NOT_AVAILABLE);
        } else {
            close(Farewell.BAD_REQUEST);
        }
    }

    private void named(String channel, Runnable command) {
        if (channel.isEmpty()) {
            close(Farewell.BAD_REQUEST);
        } else {
            command.run();
        }
    }

    private void pong() {
        if (pinged) {
            pinged = false;
        } else if (!transport.isEmulated()) {
            // Over HTTP, a proxy may repeat a request.
            close(Farewell.BAD_REQUEST);
        }
    }

    private void connect(int commandId, ConnectRequest request) {
        if (request.getHeadersCount() > 0) {
            client.hooks().emulate(request.getHeadersMap());
        }
        Hook hook = request.getToken().isEmpty() ? parts.hooks().of(Event.CONNECT) : null;
        if (hook != null) {
            state = State.AUTHENTICATING;
            long askedMs = parts.time().wallMillis();
            client.hooks().connect(hook, request, outcome -> {
                if (!(outcome instanceof HookOutcome.Approved approved)) {
                    client.decline(outcome, error -> refuseConnect(commandId, error));
                } else if (client.carries(approved.data()) && credential.admits(commandId, hook, approved, askedMs)) {
                    admitted(commandId, request, approved.data());
                }
            });
        } else if (credential.admits(commandId, request.getToken())) {
            admitted(commandId, request, ByteString.EMPTY);
        }
    }

    private void admitted(int commandId, ConnectRequest request, ByteString data) {
        if (!shared.registry().charge(this, credential.caller())) {
            return;
        }
        connectionShare = Caller.connectionShareOf(credential.caller());
        state = State.CONNECTING;
        connectingNanos = parts.time().nanoTime();
        ConnectionClaims claims = credential.claims();
        attachMeta();
        client.identify(credential.user(), claims.info());
        shared.audience().arrived(client.info().getUser(), this);
        inAudience = true;
        served.open(claims, request, new ServerSubscriptions.Opening() {
            @Override
            public void begun(Map<String, SubscribeResult> results) {
                connected(commandId, request, results, data);
            }

            @Override
            public void refused(dev.skein.proto.edge.v1.Error error) {
                refuseConnect(commandId, error);
            }
        });
    }

    private void attachMeta() {
        ByteString meta = credential.claims().meta();
        if (!meta.isEmpty()) {
            client.hooks().attach(meta);
        }
    }

    private void connected(
            int commandId, ConnectRequest request, Map<String, SubscribeResult> subscriptions, ByteString data) {
        state = State.CONNECTED;
        long interval = TimeUnit.SECONDS.toNanos(EdgeLimits.PING_SECONDS);
        pingDueNanos = parts.time().nanoTime() + interval / 2 + parts.random().nextLong(interval / 2);
        ConnectResult.Builder result = ConnectResult.newBuilder()
                .setClient(id())
                .setVersion(EdgeParts.VERSION)
                .setPing(EdgeLimits.PING_SECONDS)
                .setPong(transport.answersPings() && !client.codec().isOneWay())
                .setData(data)
                .putAllSubs(subscriptions)
                .setTime(parts.time().wallMillis());
        if (!secret.isEmpty()) {
            result.setSession(secret).setNode(parts.node());
        }
        if (request.getName().equals("skein-js")) {
            client.useExtensions();
            // It must not send one user's outbox as another. Other SDKs get only the fields of their protocol.
            // An open node reads no token. A client that it called a guest would close at a node that does.
            if (parts.access().isPresent()) {
                result.getSkeinBuilder().setUser(credential.user());
            }
            // By this it tells a slow link from a silent node.
            result.setNode(parts.node());
        }
        int ttl = credential.ttlSeconds();
        if (ttl > 0) {
            result.setExpires(true).setTtl(ttl);
        }
        client.reply(Reply.newBuilder().setId(commandId).setConnect(result).build());
        for (var waiting = orders.takeWaiting(); waiting != null; waiting = orders.takeWaiting()) {
            obey(waiting);
        }
        if (!early.isEmpty()) {
            channels.sendInTurn(this::runEarly);
        }
    }

    private void runEarly() {
        for (int i = 0; i < CommandOrder.HELD_PER_STEP && !early.isEmpty(); i++) {
            Command next = early.remove();
            earlyBytes -= next.getSerializedSize();
            submit(next);
        }
        if (!early.isEmpty()) {
            channels.sendInTurn(this::runEarly);
        }
    }

    /** The client may not come in. */
    private void refuseConnect(int commandId, dev.skein.proto.edge.v1.Error error) {
        state = State.REFUSED;
        // The client has sent these before it could know of the refusal.
        commands.dropWaiting();
        early.clear();
        earlyBytes = 0;
        served.close();
        channels.closeAll();
        if (client.codec().isOneWay()) {
            close(Farewell.of(error));
        } else {
            client.refuse(commandId, error);
        }
    }

    private void refresh(int commandId, String token) {
        if (!credential.refreshed(token)) {
            return;
        }
        if (!served.isAsIn(credential.claims())) {
            close(Farewell.INSUFFICIENT_STATE);
            return;
        }
        attachMeta();
        channels.endDenied();
        int ttl = credential.ttlSeconds();
        client.reply(Reply.newBuilder()
                .setId(commandId)
                .setRefresh(RefreshResult.newBuilder()
                        .setClient(id())
                        .setVersion(EdgeParts.VERSION)
                        .setExpires(ttl > 0)
                        .setTtl(ttl))
                .build());
    }

    private void subscribe(int commandId, Command command) {
        String channel = command.getSubscribe().getChannel();
        if (channels.get(channel) != null) {
            client.refuse(commandId, Refusal.ALREADY_SUBSCRIBED.error());
        } else if (!EdgeSubscription.isKnown(command.getSubscribe().getDelta())) {
            close(Farewell.BAD_REQUEST);
        } else if (channels.count() >= parts.subscriptionsMax()) {
            client.refuse(
                    commandId,
                    Refusal.LIMIT_EXCEEDED.error(
                            Checks.text("subscriptions", channels.count() + 1, "at most " + parts.subscriptionsMax())));
        } else if (!starts.take(parts.time().nanoTime())) {
            client.refuse(commandId, Refusal.TOO_MANY_REQUESTS.error());
        } else {
            tokens.judge(commandId, command.getSubscribe())
                    .ifPresent(terms -> open(command.getSubscribe(), terms, new ByCommand(client, commandId)));
        }
    }

    private void open(SubscribeRequest request, Terms terms, EdgeSubscription.Asker asker) {
        channels.add(request, terms, asker).open();
    }

    private void unsubscribe(int commandId, String channel) {
        channels.remove(channel);
        client.reply(Reply.newBuilder()
                .setId(commandId)
                .setUnsubscribe(UnsubscribeResult.getDefaultInstance())
                .build());
    }

    // ---- answers

    private void answered(String channel) {
        order.answered(channel);
    }

    @Override
    public void close(Farewell farewell) {
        if (state != State.ENDED) {
            end();
            transport.close(farewell);
        }
    }

    /** Releases the subscriptions at once: the registry evicts the user's sessions until enough are free. */
    @Override
    public void evict(dev.skein.proto.error.v1.Error reason) {
        Live.super.evict(reason);
        channels.closeAll();
    }

    @Override
    public long openedNanos() {
        return openedNanos;
    }

    @Override
    public void leave(Farewell farewell) {
        leave(farewell, EdgeLimits.LEAVE_TRIES_MAX);
    }

    private void leave(Farewell farewell, int tries) {
        if (asking.isIdle() || tries == 0) {
            close(farewell);
        } else {
            loop.schedule(EdgeLimits.LEAVE_TRY_MILLIS, () -> leave(farewell, tries - 1));
        }
    }

    private void end() {
        if (state == State.ENDED) {
            return;
        }
        if (inAudience) {
            shared.audience().left(client.info().getUser(), this);
        }
        state = State.ENDED;
        commands.close();
        client.ended();
        credential.close();
        order.close();
        asking.close();
        rpcs.rooms().close();
        early.clear();
        served.close();
        channels.stopSending();
        // A user's sessions can all end at once, as when their token expires.
        parts.runInSlice(loop, share(), () -> {
            channels.closeAll();
            presence.close();
        });
        shared.ended().accept(this);
    }
}
