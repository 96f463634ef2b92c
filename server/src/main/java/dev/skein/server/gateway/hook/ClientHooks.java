package dev.skein.server.gateway.hook;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.edge.v1.ConnectRequest;
import dev.skein.proto.edge.v1.HookRequest;
import dev.skein.server.access.Caller;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.config.HookConfig;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.runtime.TraceParents;
import dev.skein.server.runtime.loop.Loop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks hooks about one client. The client's events in a channel reach the backend one at a time and in order; other
 * events run in parallel, up to a limit, so that one client cannot take all of a hook's requests. Callers limit how
 * many events wait. Owned by the client's loop, where outcomes arrive too: always in a task of their own, and never
 * after {@link #close}.
 */
public final class ClientHooks {

    /** Stands for the opening request of a client at the gRPC port. */
    public static final ClientRequest GRPC = new ClientRequest("grpc", Map.of());

    private final Hooks hooks;
    private final Loop loop;
    private final TimeSource time;
    private final ClientRequest opening;
    private final String client;
    private final String protocol;

    /** Those that wait and those in flight, in the order in which they were asked. */
    private final List<Call> calls = new ArrayList<>();

    private Map<String, String> emulatedHeaders = Map.of();
    private ByteString meta = ByteString.EMPTY;
    private String tenant = "";
    private int inFlight;
    private int reads;
    private boolean closed;

    /** A request to a hook. */
    public static final class Call {

        private final Hook hook;
        private final HookRequest.Builder request;
        private final long sinceNanos;
        private final Consumer<HookOutcome> then;
        private @Nullable CompletableFuture<HookOutcome> outcome;
        private boolean cancelled;
        private boolean onlyWaits;
        private boolean sharesLimit;
        private long removalsBefore;

        private Call(Hook hook, HookRequest.Builder request, long sinceNanos, Consumer<HookOutcome> then) {
            this.hook = hook;
            this.request = request;
            this.sinceNanos = sinceNanos;
            this.then = then;
        }
    }

    /**
     * A client that has asked nothing yet.
     *
     * @param client the connection's id
     * @param json whether the client speaks JSON, and not Protobuf
     */
    public ClientHooks(Hooks hooks, Loop loop, TimeSource time, ClientRequest opening, String client, boolean json) {
        this.hooks = hooks;
        this.loop = loop;
        this.time = time;
        this.opening = opening;
        this.client = client;
        this.protocol = json ? "json" : "protobuf";
    }

    /** Keeps those headers of the connect command that a hook forwards, as their bytes in UTF-8. */
    public void emulate(Map<String, String> headers) {
        Map<String, String> kept = new HashMap<>();
        headers.forEach((written, text) -> {
            String value = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            String name = written.toLowerCase(Locale.ROOT);
            if (hooks.emulates(name) && ClientRequest.isSendable(value)) {
                kept.put(name, value);
            }
        });
        emulatedHeaders = Map.copyOf(kept);
    }

    /** From now on, its user waits apart from their namesakes in other tenants. */
    public void belongsTo(String tenant) {
        this.tenant = tenant;
    }

    /** Replaces the connection's meta, unless the new one is empty. */
    public void attach(ByteString newer) {
        meta = newer.isEmpty() ? meta : newer;
    }

    public void connect(Hook hook, ConnectRequest connect, Consumer<HookOutcome> then) {
        HookRequest.Builder request = HookRequest.newBuilder()
                .setData(connect.getData())
                .setName(connect.getName())
                .setVersion(connect.getVersion());
        connect.getSubsMap().keySet().forEach(channel -> request.addChannels(spelling(channel)));
        ask(hook, request, then);
    }

    public void refresh(Hook hook, String user, Consumer<HookOutcome> then) {
        ask(hook, HookRequest.newBuilder().setUser(user), then);
    }

    public void rpc(Hook hook, String user, String method, ByteString data, Consumer<HookOutcome> then) {
        ask(hook, HookRequest.newBuilder().setUser(user).setMethod(method).setData(data), then);
    }

    /** Asks a subscribe, sub_refresh or publish hook. */
    public Call inChannel(Hook hook, String user, String channel, ByteString data, Consumer<HookOutcome> then) {
        return ask(
                hook,
                HookRequest.newBuilder()
                        .setUser(user)
                        .setChannel(spelling(channel))
                        .setData(data),
                then);
    }

    /** Asks the subscribe hook about a read of channels that all have one. The first refusal is the outcome. */
    public void read(String user, List<String> channels, boolean content, Consumer<HookOutcome> then) {
        read(user, channels, content, null, then);
    }

    /** The same, but with {@code leftOut} a permanent refusal goes there, and does not decide. */
    public void read(
            String user,
            List<String> channels,
            boolean content,
            @Nullable BiConsumer<String, HookOutcome.Refused> leftOut,
            Consumer<HookOutcome> then) {
        BiConsumer<String, Consumer<HookOutcome>> ask = (channel, answered) -> {
            Hook hook = hooks.toAsk(Event.SUBSCRIBE, channel);
            Call call = new Call(
                    hook,
                    HookRequest.newBuilder().setUser(user).setChannel(spelling(channel)),
                    time.nanoTime(),
                    answered);
            call.sharesLimit = !user.isEmpty();
            enqueue(call);
        };
        if (!new ReadApproval(ask, hooks.approvals(), time, user, then)
                .leavingOut(leftOut)
                .start(channels, content)) {
            // A marker must not overtake the publishes that wait for their hook.
            String first = channels.get(0);
            Hook hook = hooks.toAsk(Event.SUBSCRIBE, first);
            inTurn(hook, first, () -> then.accept(ReadApproval.NOT_ASKED));
        }
    }

    /** Asks a publish hook about a message that may be ephemeral. */
    public void publish(Hook hook, String user, HookRequest.Builder message, Consumer<HookOutcome> then) {
        ask(hook, message.setUser(user).setChannel(spelling(message.getChannel())), then);
    }

    /** Runs a task after the outcomes of the channel's earlier events and before those of later ones. Asks nothing. */
    public void inTurn(Hook hook, String channel, Runnable task) {
        Call call = new Call(
                hook, HookRequest.newBuilder().setChannel(spelling(channel)), time.nanoTime(), outcome -> task.run());
        call.onlyWaits = true;
        enqueue(call);
    }

    /** Drops a call's outcome. One that is in flight counts against the client's limit until it ends. */
    public void cancel(Call call) {
        call.cancelled = true;
        if (call.outcome == null) {
            calls.remove(call);
        }
    }

    public void close() {
        closed = true;
        for (Call call : calls) {
            if (call.outcome != null) {
                call.outcome.cancel(false);
            }
        }
        calls.clear();
    }

    /**
     * A channel as Centrifugo writes it. The backend sees one name for a channel, so that a client cannot evade a rule
     * by writing {@code default:room} for {@code room}, or {@code chat:$club} for {@code $chat:club}.
     */
    static String spelling(String written) {
        ChannelName channel;
        try {
            channel = ChannelName.parse(PrivateChannels.normalize(written));
        } catch (IllegalArgumentException invalid) {
            return written;
        }
        String name = channel.name();
        if (channel.namespace().equals(ChannelName.DEFAULT_NAMESPACE) && name.indexOf(':') < 0) {
            return name;
        }
        return name.startsWith("$") ? "$" + channel.namespace() + ":" + name.substring(1) : channel.full();
    }

    private Call ask(Hook hook, HookRequest.Builder request, Consumer<HookOutcome> then) {
        return enqueue(new Call(hook, request, time.nanoTime(), then));
    }

    private Call enqueue(Call call) {
        if (!closed) {
            calls.add(call);
            startNext();
        }
        return call;
    }

    /** An earlier call of the same channel is either in flight, or starts in this pass and is then in flight. */
    private void startNext() {
        List<String> busy = new ArrayList<>();
        for (int i = 0; i < calls.size() && inFlight < HookLimits.CLIENT_IN_FLIGHT_MAX; i++) {
            Call call = calls.get(i);
            String channel = call.request.getChannel();
            if (channel.isEmpty() || !busy.contains(channel)) {
                busy.add(channel);
                if (call.outcome == null) {
                    inFlight++;
                    call.removalsBefore = hooks.approvals().removals();
                    call.outcome = send(call);
                    call.outcome.thenAccept(outcome -> loop.execute(() -> ended(call, outcome)));
                }
            }
        }
    }

    private CompletableFuture<HookOutcome> send(Call call) {
        if (call.onlyWaits) {
            return CompletableFuture.completedFuture(ReadApproval.NOT_ASKED);
        }
        if (call.hook.isMissing()) {
            return CompletableFuture.completedFuture(refusalWithout(call.hook));
        }
        HookConfig.Format format = call.hook.config().format();
        HookRequest.Builder request = call.request;
        ByteString data = request.getData();
        long patience = Math.max(
                HookLimits.CLIENT_WAIT_NANOS_MAX, call.hook.config().timeout().toNanos());
        if (time.nanoTime() - call.sinceNanos > patience) {
            String text = "timed out behind this client's earlier requests to the backend; try again";
            return CompletableFuture.completedFuture(new HookOutcome.Refused(Refusal.TOO_MANY_REQUESTS.error(text)));
        }
        if (format.binaryEncoding()) {
            request.clearData().setB64Data(Base64.getEncoder().encodeToString(data.toByteArray()));
        } else if (!data.isEmpty() && !Codecs.JSON.carries(data.toByteArray())) {
            // A backend that reads only `data` would approve what it has not seen.
            String text = Checks.text("data", data.size() + " bytes", "JSON, because the hook has no binaryEncoding");
            return CompletableFuture.completedFuture(new HookOutcome.Refused(Refusal.BAD_REQUEST.error(text)));
        }
        request.setClient(client)
                .setTransport(opening.transport())
                .setProtocol(protocol)
                .setEncoding(format.binaryEncoding() ? "binary" : "json")
                .setMeta(format.includeConnectionMeta() ? meta : ByteString.EMPTY);
        Map<String, String> headers = headers(format);
        if (!request.getTraceparent().isEmpty()) {
            headers.put(TraceParents.HEADER, request.getTraceparent());
        }
        byte[] body = Codecs.JSON.write(request.build());
        String user = Caller.nameIn(tenant, request.getUser());
        return call.sharesLimit
                ? hooks.readQueues.submit(user, client.hashCode() + reads++, () -> call.hook.call(user, headers, body))
                : call.hook.call(user, headers, body);
    }

    /**
     * A gateway lacks a hook while the nodes restart with it one by one, so its clients try again. A gRPC client may be
     * at a node that has no gateway and never gets the hook, so it is refused for good.
     */
    private HookOutcome refusalWithout(Hook missing) {
        String event = missing.config().event().word();
        String text = Checks.text(
                "node.edge.hooks", "no " + event + " hook for this channel", "the one that skein hooks list shows");
        return new HookOutcome.Refused(
                (opening.equals(GRPC) ? Refusal.PERMISSION_DENIED : Refusal.INTERNAL).error(text));
    }

    /** From the least trusted source to the most trusted, which wins. */
    private Map<String, String> headers(HookConfig.Format format) {
        Map<String, String> headers = new HashMap<>(emulatedHeaders);
        headers.keySet().retainAll(format.emulatedHeaders());
        opening.headers().forEach((name, value) -> {
            if (format.httpHeaders().contains(name)) {
                headers.put(name, value);
            }
        });
        format.staticHeaders().forEach((name, value) -> headers.put(name, value.value()));
        headers.put("content-type", "application/json");
        return headers;
    }

    private void remember(Call call, HookOutcome outcome) {
        HookRequest.Builder subscribe = call.request;
        if (outcome instanceof HookOutcome.Approved approved) {
            hooks.approvals()
                    .add(subscribe.getUser(), subscribe.getChannel(), approved.expiresMs(), call.removalsBefore);
        } else if (!(outcome instanceof HookOutcome.Refused refused
                && refused.error().getTemporary())) {
            hooks.approvals().remove(subscribe.getUser(), subscribe.getChannel());
        }
    }

    /** A read's approval is out of date if the backend has unsubscribed the user while the hook decided. */
    private HookOutcome unlessRemoved(Call call, HookOutcome outcome) {
        boolean removed =
                hooks.approvals().wasRemoved(call.request.getUser(), call.request.getChannel(), call.removalsBefore);
        return removed && outcome instanceof HookOutcome.Approved
                ? new HookOutcome.Refused(Refusal.INTERNAL.error("the user's access has just changed; try again"))
                : outcome;
    }

    private void ended(Call call, HookOutcome outcome) {
        if (closed) {
            return;
        }
        calls.remove(call);
        inFlight--;
        Event event = call.hook.config().event();
        if ((event == Event.CONNECT || event == Event.REFRESH) && outcome instanceof HookOutcome.Approved approved) {
            attach(approved.result().getMeta());
        }
        if (event == Event.SUBSCRIBE && !call.onlyWaits) {
            remember(call, outcome);
        }
        if (!call.cancelled) {
            call.then.accept(event == Event.SUBSCRIBE && call.sharesLimit ? unlessRemoved(call, outcome) : outcome);
        }
        startNext();
    }
}
