package dev.skein.server.gateway;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.DrainResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessVerdict;
import dev.skein.server.access.Caller;
import dev.skein.server.gateway.console.Console;
import dev.skein.server.gateway.console.ConsoleDrain;
import dev.skein.server.gateway.console.api.ConsoleApi;
import dev.skein.server.gateway.console.api.Operator;
import dev.skein.server.gateway.http.Answers;
import dev.skein.server.gateway.http.EndlessResponse;
import dev.skein.server.gateway.http.Targets;
import dev.skein.server.peer.PeerErrors;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The console by HTTP: pages and scripts out of the jar, and the state they show, once or as a stream of events. Where access is controlled, only a
 * credential that may operate the cluster sees the state. Thread-safe; called on event loops.
 */
final class ConsolePages {

    static final String PATH = "/console";

    private static final String FOLDER = PATH + "/";
    private static final String STATE = "/console/state";
    private static final String DRAIN = "/console/drain";
    private static final String API = "/console/api/";
    private static final String EVENTS = "text/event-stream";
    private static final String SCRIPT = "text/javascript; charset=utf-8";

    /** Pages load nothing from elsewhere; a chat may connect to the other regions. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
                    + "connect-src 'self' ws: wss: http: https:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8", "js", SCRIPT, "css", "text/css; charset=utf-8", "svg", "image/svg+xml");

    /** By path. */
    private static final Map<String, String> PAGES = Map.of(
            "/console",
            "console.html",
            "/console/",
            "console.html",
            "/console/chat",
            "chat.html",
            "/console/channels",
            "channels.html",
            "/console/groups",
            "groups.html",
            "/console/namespaces",
            "namespace.html",
            "/console/keys",
            "keys.html",
            "/console/audit",
            "audit.html");

    /** What the pages load. */
    private static final Set<String> PARTS = Set.of(
            "console.css",
            "chat.css",
            "icon.svg",
            "console.js",
            "dom.js",
            "map.js",
            "world.js",
            "places.js",
            "regions.js",
            "namespaces.js",
            "charts.js",
            "nodes.js",
            "moves.js",
            "credential.js",
            "api.js",
            "text.js",
            "browse.css",
            "channels.js",
            "channel-list.js",
            "messages.js",
            "message-row.js",
            "message-actions.js",
            "groups.js",
            "group-actions.js",
            "confirm.js",
            "members.js",
            "folded.js",
            "room.js",
            "room-actions.js",
            "namespace.js",
            "namespace-form.js",
            "page.js",
            "keys.js",
            "audit.js",
            "welcome.js",
            "chat.js",
            "centrifuge.js");

    /** Reading one from the jar is too slow to repeat on an event loop. */
    private final Map<String, byte[]> files = new ConcurrentHashMap<>();

    private final Console console;
    private final ConsoleRequests requests;
    private final Optional<AccessControl> access;

    ConsolePages(Console console, Optional<AccessControl> access) {
        this.console = console;
        this.requests = new ConsoleRequests(console.api());
        this.access = access;
    }

    static boolean has(String path) {
        return path.equals(STATE) || isAction(path) || file(path) != null;
    }

    /**
     * Whether the path takes POST, and {@link #act} answers it. That includes reads of channels and groups: browsers
     * send {@code Origin} with every POST but not with every GET, so only a POST can be protected from DNS rebinding.
     */
    static boolean isAction(String path) {
        return path.equals(DRAIN) || (path.startsWith(API) && ConsoleApi.has(path.substring(API.length())));
    }

    /** Whether the path is a page, script, style sheet or image. These hold nothing about the cluster. */
    static boolean isFile(String path) {
        return file(path) != null;
    }

    /** What is in the jar for a path; null: nothing. */
    private static @Nullable String file(String path) {
        String part = path.startsWith(FOLDER) ? path.substring(FOLDER.length()) : "";
        return PARTS.contains(part) ? part : PAGES.get(path);
    }

    void answer(ChannelHandlerContext context, FullHttpRequest request, String path) {
        if (path.equals(STATE)) {
            state(context, request);
        } else {
            file(context, request, Objects.requireNonNull(file(path)));
        }
    }

    private void file(ChannelHandlerContext context, FullHttpRequest request, String name) {
        byte[] content = files.computeIfAbsent(name, ConsolePages::content);
        if (content.length == 0) {
            Answers.send(context, request, HttpResponseStatus.NOT_FOUND, name + " is not in this build");
        } else {
            String type = TYPES.get(name.substring(name.indexOf('.') + 1));
            Answers.sendFile(context, request, type, POLICY, content);
        }
    }

    /** Empty when this build doesn't have it. */
    private static byte[] content(String name) {
        try (InputStream in = ConsolePages.class.getResourceAsStream("/console/" + name)) {
            return in == null ? new byte[0] : in.readAllBytes();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private void state(ChannelHandlerContext context, FullHttpRequest request) {
        Operator operator;
        try {
            operator = operator(context, request, Caller::mayOperate);
        } catch (ReplicationException refused) {
            Answers.send(context, request, HttpResponseStatus.UNAUTHORIZED, ConsoleRequests.text(refused.error()));
            return;
        }
        if (request.headers().get(HttpHeaderNames.ACCEPT, "").contains(EVENTS)) {
            stream(context, request, operator.caller());
        } else {
            Answers.send(context, request, HttpResponseStatus.OK, console.text());
        }
    }

    /**
     * Answers {@code POST /console/drain?node=ID[&undo=true]} and {@code POST /console/api/NAME}. The future of a live
     * tail never completes, because its stream takes over the connection.
     *
     * @param ownPage whether the request comes from a page of this port. Other pages are refused even if their origin
     *     may open sessions, because without access control nothing else would stop them.
     */
    CompletableFuture<ConsoleReply> act(
            ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder target, boolean ownPage) {
        if (!ownPage && request.headers().contains(HttpHeaderNames.ORIGIN)) {
            return reply(HttpResponseStatus.FORBIDDEN, "Origin: not allowed (expected: the console's own page)");
        }
        Operator operator;
        try {
            operator = operator(
                    context, request, target.path().equals(DRAIN) ? Caller::mayOperate : ConsolePages::maySignIn);
        } catch (ReplicationException refused) {
            return reply(HttpResponseStatus.UNAUTHORIZED, ConsoleRequests.text(refused.error()));
        }
        return target.path().equals(DRAIN)
                ? drain(request, target, operator)
                : requests.answer(context, request, target.path().substring(API.length()), operator);
    }

    private CompletableFuture<ConsoleReply> drain(
            FullHttpRequest request, QueryStringDecoder target, Operator operator) {
        DrainRequest drain;
        try {
            String body = request.content().toString(StandardCharsets.UTF_8).strip();
            Checks.check(body.isEmpty() || body.equals("{}"), "request body", Printable.excerpt(body), "none");
            drain = drainRequest(target);
        } catch (IllegalArgumentException invalid) {
            return reply(HttpResponseStatus.BAD_REQUEST, String.valueOf(invalid.getMessage()));
        }
        return console.drain()
                .request(drain, new ConsoleDrain.Sender(operator.actor(), operator.address(), operator.authorization()))
                .handle((left, failure) -> failure == null ? drained(left) : failed(PeerErrors.ofWrite(failure)));
    }

    private static DrainRequest drainRequest(QueryStringDecoder target) {
        target.parameters()
                .forEach((name, values) -> Checks.check(
                        (name.equals("node") || name.equals("undo")) && values.size() == 1,
                        "query parameter",
                        Printable.excerpt(name),
                        "only node and undo, once each"));
        String node = Targets.text(target, "node").orElse("");
        String undo = Targets.text(target, "undo").orElse("false");
        Checks.check(!node.isEmpty(), "node", "missing", "the id of a node");
        Checks.check(undo.equals("true") || undo.equals("false"), "undo", undo, "true or false");
        return DrainRequest.newBuilder()
                .setNode(new NodeId(node).value())
                .setUndo(undo.equals("true"))
                .build();
    }

    private static ConsoleReply drained(DrainResponse left) {
        return new ConsoleReply(
                HttpResponseStatus.OK,
                "{\"shardsLed\":" + left.getShardsLed() + ",\"sessions\":" + left.getSessions() + "}");
    }

    private static ConsoleReply failed(Error error) {
        boolean unknown = error.getReason() == Reason.REASON_NOT_FOUND;
        return new ConsoleReply(
                unknown ? HttpResponseStatus.NOT_FOUND : HttpResponseStatus.SERVICE_UNAVAILABLE,
                ConsoleRequests.text(error));
    }

    private static CompletableFuture<ConsoleReply> reply(HttpResponseStatus status, String text) {
        return CompletableFuture.completedFuture(new ConsoleReply(status, text));
    }

    /** The console asks no hook, so it is not for the users of an application. */
    private static @Nullable Error maySignIn(Caller caller) {
        return caller.isService() ? caller.problem() : caller.mayManage(caller.tenant());
    }

    /** @throws ReplicationException unless the sender passes the check */
    private Operator operator(
            ChannelHandlerContext context, FullHttpRequest request, Function<Caller, @Nullable Error> check) {
        String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        String address =
                context.channel().remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "";
        Caller caller = access.map(control -> caller(control, authorization)).orElse(null);
        if (caller != null) {
            caller.keepAddress(context.channel().remoteAddress());
        }
        Operator operator = new Operator(caller, address, Objects.requireNonNullElse(authorization, ""));
        operator.require(check);
        return operator;
    }

    private static Caller caller(AccessControl access, @Nullable String authorization) {
        AccessVerdict verdict = access.authenticate(authorization);
        if (verdict instanceof AccessVerdict.Granted granted) {
            return access.caller(granted.grant(), access.newConnection());
        }
        throw new ReplicationException(((AccessVerdict.Refused) verdict).error());
    }

    private void stream(ChannelHandlerContext context, FullHttpRequest request, @Nullable Caller caller) {
        EndlessResponse response = EndlessResponse.begin(context, request, Answers.EVENTS);
        Watcher watcher = new Watcher(response, context, caller);
        response.attach(watcher);
        if (!console.watch(watcher)) {
            response.end();
        }
    }

    /** One page that watches, as long as its credential is good. It is told the newest state only, when its connection takes it. */
    private final class Watcher implements Consumer<String>, EndlessResponse.Writer {

        private final EndlessResponse response;
        private final ChannelHandlerContext context;
        private final @Nullable Caller caller;

        Watcher(EndlessResponse response, ChannelHandlerContext context, @Nullable Caller caller) {
            this.response = response;
            this.context = context;
            this.caller = caller;
        }

        @Override
        public void accept(String text) {
            context.executor().execute(() -> {
                if (caller != null && caller.mayOperate() != null) {
                    response.end();
                } else if (response.isReady()) {
                    response.write(Unpooled.copiedBuffer("data: " + text + "\n\n", StandardCharsets.UTF_8));
                }
            });
        }

        @Override
        public void ready() {
            // The next look writes.
        }

        @Override
        public void gone() {
            console.unwatch(this);
        }
    }
}
