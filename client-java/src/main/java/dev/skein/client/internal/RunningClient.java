package dev.skein.client.internal;

import com.google.protobuf.ByteString;
import dev.skein.client.BlockingClient;
import dev.skein.client.ChannelExtent;
import dev.skein.client.ChannelPresence;
import dev.skein.client.ClientStats;
import dev.skein.client.ConnectionEvent;
import dev.skein.client.ConnectionListener;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Deletions;
import dev.skein.client.DeliveryHandler;
import dev.skein.client.FoldedPage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PatternListener;
import dev.skein.client.PatternSubscription;
import dev.skein.client.PublishOptions;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.RetryAdvice;
import dev.skein.client.Rooms;
import dev.skein.client.Routes;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.SubscriptionEvent;
import dev.skein.client.SubscriptionListener;
import dev.skein.client.SummaryListener;
import dev.skein.client.SummaryOptions;
import dev.skein.client.Unread;
import dev.skein.client.Worker;
import dev.skein.client.admin.Admin;
import dev.skein.client.erasure.Erasure;
import dev.skein.client.groups.Groups;
import dev.skein.client.internal.consumer.WorkerContext;
import dev.skein.client.internal.consumer.Workers;
import dev.skein.client.internal.core.AttachMachine;
import dev.skein.client.internal.core.Attendance;
import dev.skein.client.internal.core.Channel;
import dev.skein.client.internal.core.Counters;
import dev.skein.client.internal.core.Dialer;
import dev.skein.client.internal.core.EncodedMessages;
import dev.skein.client.internal.core.Failures;
import dev.skein.client.internal.core.KnownChannels;
import dev.skein.client.internal.core.PendingPublish;
import dev.skein.client.internal.core.PublishResult;
import dev.skein.client.internal.core.RouteBook;
import dev.skein.client.internal.core.SessionLink;
import dev.skein.client.internal.core.SessionMachine;
import dev.skein.client.internal.core.SubscriptionState;
import dev.skein.client.internal.core.Summaries;
import dev.skein.client.internal.core.Timers;
import dev.skein.client.internal.grpc.AdminCalls;
import dev.skein.client.internal.grpc.AdminRequests;
import dev.skein.client.internal.grpc.DedicatedStream;
import dev.skein.client.internal.grpc.DeletionRequests;
import dev.skein.client.internal.grpc.EncodedCalls;
import dev.skein.client.internal.grpc.ErasureRequests;
import dev.skein.client.internal.grpc.GroupRequests;
import dev.skein.client.internal.grpc.PresenceLink;
import dev.skein.client.internal.grpc.Requests;
import dev.skein.client.internal.grpc.RouteFinder;
import dev.skein.client.internal.grpc.SessionChannel;
import dev.skein.client.internal.grpc.SessionStream;
import dev.skein.client.internal.grpc.SuppliedCredentials;
import dev.skein.client.internal.grpc.Transport;
import dev.skein.client.internal.pattern.PatternSubscriptions;
import dev.skein.client.internal.rooms.RoomRequests;
import dev.skein.client.internal.stream.ReopeningStreams;
import dev.skein.client.internal.stream.StreamContext;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ConsumersGrpc;
import dev.skein.proto.client.v1.Hello;
import dev.skein.proto.client.v1.ResolveRequest;
import dev.skein.proto.client.v1.Welcome;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A started client: joins the loop, the decisions and the calls. Reads top to bottom. */
public final class RunningClient implements SkeinClient, AttachMachine.Observer {

    private static final Logger LOG = LoggerFactory.getLogger(RunningClient.class);
    private static final int PROTOCOL_VERSION = 1;
    private static final int SECRET_BYTES = 16;

    /** What a server takes in one publish; of the attached one it is known better. */
    private static final long PUBLISH_BYTES_DEFAULT = 768L << 10;

    private static final long UNANSWERED_BYTES_MAX = 64L << 20;
    private static final Duration DESCRIBE_AGAIN_AFTER = Duration.ofMillis(200);

    private static final long CLOSE_CHECK_MILLIS = 10;

    private final ClientSettings settings;
    private final String clientId = UUID.randomUUID().toString();
    private final SecureRandom random = new SecureRandom();
    private final Counters counters = new Counters();
    private final AtomicBoolean closed = new AtomicBoolean();

    private final ClientLoop loop;
    /** Complete futures, and ask for credentials. */
    private final Callbacks callbacks;

    private final Callbacks listeners;
    private final Transport transport;
    private final ConnectionReports reports;
    private final SessionMachine session;
    private final RouteBook book;
    private final AttachMachine attach;
    private final CredentialRefresh refresh;
    private final RouteFinder routeFinder;
    private final Requests requests;
    private final ChannelRequests reads;

    private final Attendance attendance;
    private final PresenceRequests presence;

    private final Optional<SuppliedCredentials> credentials;
    private final Workers workers;
    private final ReopeningStreams streams;
    private final KnownChannels channels = new KnownChannels();

    // Of the loop.
    private final OpenFutures publishes = new OpenFutures();
    private final OpenFutures presenceChanges = new OpenFutures();
    private String lastDefect = "";
    private @Nullable String lastFailure;
    private boolean nothingReachableTold;

    private volatile @Nullable Welcome attachedTo;
    private volatile long publishBytesMax = PUBLISH_BYTES_DEFAULT;
    private volatile String clusterId = "";

    private RunningClient(ClientSettings settings) {
        this.settings = settings;
        this.callbacks = callbacks(settings, "skein-client-callback");
        this.listeners = callbacks(settings, "skein-client-listener");
        this.credentials = settings.credentials().map(supplier -> new SuppliedCredentials(supplier, callbacks));
        this.transport = new Transport(settings.httpConnectProxy(), settings.tls(), credentials);
        this.loop = new ClientLoop(transport.eventLoop(), this::recover);
        this.reports = new ConnectionReports(listeners);
        Timers timers = loop.timers();
        this.refresh = new CredentialRefresh(credentials, timers, loop, callbacks);
        this.session = new SessionMachine(timers, random, callbacks, counters, this::describeNamespace);
        this.book = new RouteBook(timers, firstEndpoints(), settings.onlyGivenEndpoints());
        Dialer dialer = SessionStream.dialer(transport, loop, this::hello);
        this.attach = new AttachMachine(timers, random, book, dialer, session, this);
        if (settings.publishToLeaders()) {
            session.publishToLeaders(dialer, book);
        }
        this.routeFinder = new RouteFinder(
                timers,
                loop,
                transport,
                book,
                this::whoAsks,
                table -> attach.routesChanged(Duration.ofMillis(table.getSlotMs())),
                settings.region(),
                random);
        this.requests = new Requests(
                timers, loop::offer, callbacks, random, transport, this::attachedChannel, () -> book.candidates(null));
        this.reads = new ChannelRequests(requests, settings.requestTimeout());
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        this.attendance = new Attendance(timers, random, ByteString.copyFrom(secret), settings.requestTimeout());
        this.presence = new PresenceRequests(requests, settings.requestTimeout());
        this.workers = new Workers(new WorkerContext(
                settings.agent(),
                loop,
                timers,
                callbacks,
                random,
                counters,
                DedicatedStream.opener(transport, ConsumersGrpc.getConsumeMethod(), loop),
                this::publish));
        this.streams = new ReopeningStreams(
                new StreamContext(loop, timers, callbacks, listeners, random, counters), loop::offer);
    }

    private static Callbacks callbacks(ClientSettings settings, String name) {
        return settings.callbackExecutor().map(Callbacks::on).orElseGet(() -> Callbacks.ownThreads(name));
    }

    /** Any will do, so each client begins with others: the first of a list may all be of a region that is lost. */
    private List<String> firstEndpoints() {
        List<String> endpoints = new ArrayList<>(settings.endpoints());
        if (settings.followRoutes()) {
            Collections.shuffle(endpoints, random);
        }
        return endpoints;
    }

    /** Starts a client. */
    public static SkeinClient start(ClientSettings settings) {
        RunningClient client = new RunningClient(settings);
        client.loop.execute(() -> {
            if (settings.followRoutes()) {
                client.routeFinder.find(client.attach::start);
            } else {
                client.attach.start();
            }
        });
        return client;
    }

    // ------------------------------------------------------------------ publishing

    @Override
    public CompletableFuture<Receipt> publish(String channel, OutgoingMessage message, PublishOptions options) {
        PublishResult.Single result = new PublishResult.Single();
        publish(channels.get(channel), EncodedMessages.of(message), options, result);
        return result;
    }

    @Override
    public CompletableFuture<List<Receipt>> publish(
            String channel, List<OutgoingMessage> messages, PublishOptions options) {
        Channel known = channels.get(channel);
        if (messages.isEmpty() || messages.size() > Limits.MESSAGES_PER_PUBLISH_MAX) {
            throw new IllegalArgumentException(
                    "messages: " + messages.size() + " (expected: 1 to " + Limits.MESSAGES_PER_PUBLISH_MAX + ")");
        }
        PublishResult.Several result = new PublishResult.Several(messages.size());
        publish(known, EncodedMessages.of(messages), options, result);
        return result;
    }

    private void publish(Channel channel, EncodedMessages messages, PublishOptions options, PublishResult result) {
        SkeinException refusal = refusal(messages);
        if (refusal != null) {
            counters.publishesFailed.increment();
            result.fail(refusal);
            return;
        }
        Duration timeout = options.timeout().orElse(settings.publishTimeout());
        PendingPublish publish =
                new PendingPublish(channel, messages, options, System.nanoTime() + timeout.toNanos(), result);
        Runnable start = () -> {
            publishes.add(result.future());
            session.publish(publish);
        };
        if (!loop.offer(start, () -> session.mayWait(publish))) {
            release(messages.count(), messages.size());
            counters.publishesFailed.increment();
            result.fail(Failures.clientClosed());
        }
    }

    @Override
    public CompletableFuture<Void> flush() {
        return publishesDone().thenApplyAsync(done -> done, callbacks);
    }

    /** Once the loop has stopped, it has failed or is about to fail every publish. */
    private CompletableFuture<Void> publishesDone() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (!loop.offer(() -> publishes.allDone().thenAccept(done::complete))) {
            done.complete(null);
        }
        return done;
    }

    /** Takes room for a publish, or says why it can't leave. */
    private @Nullable SkeinException refusal(EncodedMessages messages) {
        long most = publishBytesMax;
        if (messages.size() > most) {
            // A frame beyond the transport's limit would end the session, and so would every resend of it.
            String text = "publish bytes: " + messages.size() + " (expected: at most " + most + ")";
            return new SkeinException(Reason.BATCH_TOO_LARGE, text, RetryAdvice.NEVER, Map.of());
        }
        return closed.get() ? Failures.clientClosed() : reserve(messages.count(), messages.size());
    }

    /** Takes room for a publish, or says why there is none. */
    private @Nullable SkeinException reserve(int messages, long bytes) {
        int waiting = counters.messagesUnanswered.addAndGet(messages);
        long waitingBytes = counters.bytesUnanswered.addAndGet(bytes);
        boolean alone = waiting == messages;
        if (alone || (waiting <= settings.unansweredMessagesMax() && waitingBytes <= UNANSWERED_BYTES_MAX)) {
            return null;
        }
        release(messages, bytes);
        String text = "unanswered messages: " + waiting + " of " + waitingBytes + " bytes (expected: at most "
                + settings.unansweredMessagesMax() + " of " + UNANSWERED_BYTES_MAX
                + " bytes); wait for earlier publishes, for example with flush()";
        return new SkeinException(Reason.OVERLOADED, text, RetryAdvice.SAFE, Map.of());
    }

    private void release(int messages, long bytes) {
        counters.messagesUnanswered.addAndGet(-messages);
        counters.bytesUnanswered.addAndGet(-bytes);
    }

    private void describeNamespace(String namespace) {
        reads.describeNamespace(namespace)
                .whenComplete((answer, failure) -> loop.execute(() -> {
                    if (failure == null) {
                        session.namespaceDescribed(namespace, answer.getShards());
                    } else {
                        describeFailed(namespace, Failures.of(failure));
                    }
                }));
    }

    /** The publishes that wait end by their own timeouts; until then it is tried again, unless the namespace can't be had. */
    private void describeFailed(String namespace, SkeinException cause) {
        if (cause.advice() == RetryAdvice.NEVER || Failures.isDefect(cause)) {
            session.namespaceRefused(namespace, cause);
        } else if (session.awaitsNamespace(namespace)) {
            loop.timers().in(DESCRIBE_AGAIN_AFTER, () -> describeNamespace(namespace));
        }
    }

    // ------------------------------------------------------------------ subscribing

    @Override
    public Subscription subscribe(String channel, SubscribeOptions options, SubscriptionListener listener) {
        return subscribe(channel, options, null, listener);
    }

    @Override
    public Subscription subscribeSummarised(
            String channel, SubscribeOptions options, SummaryOptions summaries, SummaryListener listener) {
        Checks.check(!options.explicitDemand(), "explicitDemand", true, "false in a summarised subscription");
        return subscribe(channel, options, Objects.requireNonNull(summaries, "summaries"), listener);
    }

    private Subscription subscribe(
            String channel,
            SubscribeOptions options,
            @Nullable SummaryOptions summaries,
            SubscriptionListener listener) {
        if (closed.get()) {
            throw new IllegalStateException("the client was closed");
        }
        Channel parsed = channels.get(channel);
        RunningSubscription running =
                new RunningSubscription(parsed.full(), listener, listeners, callbacks, counters, () -> clusterId);
        SubscriptionState state = new SubscriptionState(parsed, options, counters, running::start, running::put);
        if (summaries != null) {
            state.askFor(new Summaries(summaries, running::put));
        }
        running.bind(new RunningSubscription.Hooks(
                messages -> loop.execute(() -> session.request(state, messages)),
                messages -> loop.execute(() -> session.taken(state, messages)),
                () -> loop.execute(() -> session.unsubscribe(state))));
        if (!loop.offer(() -> session.subscribe(state))) {
            throw new IllegalStateException("the client was closed");
        }
        return running;
    }

    @Override
    public Flow.Publisher<SubscriptionEvent> publisher(String channel, SubscribeOptions options) {
        return new SubscriptionPublisher(this, listeners, Channel.parse(channel).full(), options);
    }

    @Override
    public PatternSubscription subscribePattern(String pattern, SubscribeOptions options, PatternListener listener) {
        return PatternSubscriptions.subscribe(streams, pattern, options, listener);
    }

    @Override
    public Worker consume(String group, ConsumeOptions options, DeliveryHandler handler) {
        return workers.start(group, options, handler);
    }

    // ------------------------------------------------------------------ reading and operating

    @Override
    public CompletableFuture<HistoryPage> history(HistoryQuery query) {
        return reads.history(query);
    }

    @Override
    public CompletableFuture<FoldedPage> foldedHistory(FoldedQuery query) {
        return new FoldedRequests(requests, settings.requestTimeout()).page(query);
    }

    @Override
    public CompletableFuture<List<Unread>> unread(String user, List<String> names) {
        return new FoldedRequests(requests, settings.requestTimeout()).unread(user, names);
    }

    @Override
    public Rooms rooms() {
        return new RoomRequests(requests, settings.requestTimeout(), this::publish, streams, "");
    }

    @Override
    public CompletableFuture<ChannelExtent> describeChannel(String channel) {
        return reads.describeChannel(channel);
    }

    @Override
    public CompletableFuture<Routes> routes() {
        return reads.routes(routeFinder::request);
    }

    @Override
    public ChannelPresence presence(String channel) {
        return new RunningPresence(
                Channel.parse(channel).full(), loop, callbacks, listeners, attendance, presence, presenceChanges);
    }

    @Override
    public BlockingClient blocking() {
        return new BlockingClient(this);
    }

    @Override
    public Admin admin() {
        return new AdminRequests(requests, callbacks, settings.requestTimeout(), Optional.empty());
    }

    @Override
    public Admin adminAt(String endpoint) {
        return new AdminRequests(requests, callbacks, settings.requestTimeout(), Optional.of(endpoint));
    }

    /** For the CLI and backups, which build and read their protos themselves. */
    public static EncodedCalls encodedCalls(SkeinClient client) {
        Checks.check(client instanceof RunningClient, "client", client, "one from SkeinClient.builder()");
        return new EncodedCalls(((RunningClient) client).adminCalls());
    }

    @Override
    public Groups groups() {
        return new GroupRequests(adminCalls());
    }

    @Override
    public Erasure erasure() {
        return new ErasureRequests(adminCalls());
    }

    @Override
    public Deletions deletions() {
        return new DeletionRequests(adminCalls());
    }

    private AdminCalls adminCalls() {
        return new AdminCalls(requests, callbacks, settings.requestTimeout(), Optional.empty());
    }

    // ------------------------------------------------------------------ the connection

    @Override
    public AutoCloseable onConnection(ConnectionListener listener) {
        return reports.add(listener);
    }

    @Override
    public void reattach() {
        loop.execute(attach::reattach);
    }

    @Override
    public ClientStats stats() {
        Optional<Welcome> to = Optional.ofNullable(attachedTo);
        return new ClientStats(
                to.map(Welcome::getNode),
                to.map(Welcome::getRegion),
                counters.sessions.sum(),
                counters.publishesAcknowledged.sum(),
                counters.publishesFailed.sum(),
                counters.publishesResent.sum(),
                counters.messagesUnanswered.get(),
                counters.messagesDelivered.sum(),
                counters.messagesDropped.sum(),
                counters.gaps.sum(),
                counters.subscriptions.get());
    }

    @Override
    public void close() {
        // First, because their handlers may still publish.
        workers.stopAll(loop.isCurrentThread() ? Duration.ZERO : settings.closeTimeout());
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        if (!loop.isCurrentThread()) {
            awaitPublishes();
        }
        loop.stop(this::shutDown);
        callbacks.close();
        listeners.close();
    }

    /** Also watches the counter, because the caller may be the very thread that would complete the futures. */
    private void awaitPublishes() {
        long end = System.nanoTime() + settings.closeTimeout().toNanos();
        CountDownLatch done = new CountDownLatch(1);
        publishesDone().thenRun(done::countDown);
        try {
            while (counters.messagesUnanswered.get() > 0 && System.nanoTime() - end < 0) {
                if (done.await(CLOSE_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        int left = counters.messagesUnanswered.get();
        if (left > 0 && !settings.closeTimeout().isZero()) {
            LOG.warn("Closing with {} unacknowledged messages; call flush() first or raise closeTimeout", left);
        }
    }

    /** The loop's last task: every call that the loop accepted has reached its owner by now. */
    private void shutDown() {
        SkeinException cause = Failures.clientClosed();
        try {
            routeFinder.close();
            refresh.stop();
            attendance.close(cause);
            workers.abortAll(cause);
            streams.close(cause);
            attach.close();
            session.close(cause);
            requests.failAll(cause);
        } finally {
            transport.close();
        }
    }

    /** Nobody knows which calls an unexpected error has cut off, so all open ones fail with it. */
    private void recover(Throwable thrown) {
        SkeinException cause = Failures.defect(thrown);
        failOpenCalls(cause);
        if (!closed.get()) {
            attach.restart(cause);
        }
    }

    private void failOpenCalls(SkeinException defect) {
        if (!Failures.text(defect).equals(lastDefect)) {
            lastDefect = Failures.text(defect);
            LOG.error(
                    "Unexpected error inside the Skein client; open calls fail and the client reconnects",
                    defect.getCause());
        }
        publishes.failAll(defect, callbacks);
        presenceChanges.failAll(defect, callbacks);
        requests.failAll(defect);
        session.failStarting(defect);
    }

    @Override
    public void attached(SessionLink link, Welcome welcome) {
        LOG.debug("Connected to node {} in {} at {}", welcome.getNode(), welcome.getRegion(), link.endpoint());
        counters.sessions.increment();
        nothingReachableTold = false;
        attachedTo = welcome;
        long told = welcome.getLimits().getPublishBytes();
        publishBytesMax = told > 0 ? told : PUBLISH_BYTES_DEFAULT;
        clusterId = welcome.getClusterId();
        refresh.expiresIn(link, welcome.getCredentialExpiresInMs());
        if (link instanceof SessionStream stream) {
            attendance.attached(events -> PresenceLink.open(stream.channel(), loop, events));
            streams.moveTo(stream.channel());
        }
        refreshWorkers();
        workers.attached(link.endpoint());
        if (settings.followRoutes() && link instanceof SessionStream stream) {
            routeFinder.watch(stream.channel());
        }
        reports.report(new ConnectionEvent.Connected(
                welcome.getNode(), welcome.getRegion(), link.endpoint(), Instant.now(), System.nanoTime()));
    }

    @Override
    public void detached(SessionLink link, Welcome welcome, SkeinException cause) {
        LOG.info(
                "Lost the session with node {} in {}, reconnecting: {}",
                welcome.getNode(),
                welcome.getRegion(),
                cause.getMessage());
        if (Failures.isDefect(cause)) {
            failOpenCalls(cause);
        }
        attachedTo = null;
        attendance.detached();
        workers.detached();
        streams.moveTo(null);
        publishBytesMax = PUBLISH_BYTES_DEFAULT;
        routeFinder.stopWatching();
        refresh.stop();
        reports.report(new ConnectionEvent.Disconnected(
                Optional.of(welcome.getNode()), link.endpoint(), cause, Instant.now(), System.nanoTime()));
    }

    @Override
    public void refreshed(SessionLink link, long expiresInMillis) {
        refresh.expiresIn(link, expiresInMillis);
        refreshWorkers();
    }

    private void refreshWorkers() {
        credentials.flatMap(SuppliedCredentials::last).ifPresent(workers::refresh);
    }

    @Override
    public void failed(String endpoint, SkeinException cause) {
        LOG.debug("Could not connect to {}: {}", endpoint, cause.getMessage());
        lastFailure = Failures.textAt(endpoint, cause);
        if (Failures.isDefect(cause)) {
            failOpenCalls(cause);
        }
        reports.report(
                new ConnectionEvent.Disconnected(Optional.empty(), endpoint, cause, Instant.now(), System.nanoTime()));
    }

    @Override
    public void nothingReachable() {
        if (!nothingReachableTold) {
            nothingReachableTold = true;
            LOG.warn("Cannot connect to any Skein node, retrying. Last error: {}", lastFailure);
        }
        if (settings.followRoutes()) {
            routeFinder.findDuringOutage();
        }
    }

    private Hello hello() {
        return Hello.newBuilder()
                .setVersion(PROTOCOL_VERSION)
                .setAgent(settings.agent())
                .setClientId(clientId)
                .setClusterId(attach.clusterId())
                .setCountsBytes(true)
                .setAnswersProbes(true)
                .setNameLeaders(settings.publishToLeaders())
                .build();
    }

    private ResolveRequest.Builder whoAsks() {
        ResolveRequest.Builder request = ResolveRequest.newBuilder().setClientId(clientId);
        settings.region().ifPresent(request::setClientRegion);
        attach.welcome().map(Welcome::getRegion).ifPresent(request::setCurrentRegion);
        return request;
    }

    private Optional<SessionChannel> attachedChannel() {
        return attach.link().map(link -> ((SessionStream) link).channel());
    }
}
