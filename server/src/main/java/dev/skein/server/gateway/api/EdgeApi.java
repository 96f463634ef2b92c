package dev.skein.server.gateway.api;

import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.edge.v1.ApiBroadcastRequest;
import dev.skein.proto.edge.v1.ApiChannelsRequest;
import dev.skein.proto.edge.v1.ApiDeleteRequest;
import dev.skein.proto.edge.v1.ApiDirectoryRequest;
import dev.skein.proto.edge.v1.ApiDisconnectRequest;
import dev.skein.proto.edge.v1.ApiFoldedHistoryRequest;
import dev.skein.proto.edge.v1.ApiHistoryRemoveRequest;
import dev.skein.proto.edge.v1.ApiInfoRequest;
import dev.skein.proto.edge.v1.ApiParticipantsRequest;
import dev.skein.proto.edge.v1.ApiPublishRequest;
import dev.skein.proto.edge.v1.ApiReactionsRequest;
import dev.skein.proto.edge.v1.ApiRefreshRequest;
import dev.skein.proto.edge.v1.ApiRevokeTokensRequest;
import dev.skein.proto.edge.v1.ApiRoomRequest;
import dev.skein.proto.edge.v1.ApiRoomsRequest;
import dev.skein.proto.edge.v1.ApiSubscribeRequest;
import dev.skein.proto.edge.v1.ApiTotalsRequest;
import dev.skein.proto.edge.v1.ApiUnreadRequest;
import dev.skein.proto.edge.v1.ApiUnsubscribeRequest;
import dev.skein.proto.edge.v1.HistoryRequest;
import dev.skein.proto.edge.v1.PresenceRequest;
import dev.skein.proto.edge.v1.PresenceStatsRequest;
import dev.skein.proto.edge.v1.RPCRequest;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.AccessVerdict;
import dev.skein.server.access.Caller;
import dev.skein.server.access.Usage;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.http.HttpStatuses;
import dev.skein.server.gateway.http.Targets;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.peer.RelayedCredential;
import dev.skein.server.runtime.JsonText;
import dev.skein.server.runtime.TraceParents;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * What applications' servers may ask for, by HTTP: {@code POST /api/METHOD} with an API key. There only where access is controlled: without
 * keys nobody could be told from a browser. Thread-safe; called on event loops.
 */
public final class EdgeApi {

    static final String ROOT = "/api";
    static final String PATH = ROOT + "/";

    private static final String DISABLED = "the server API is off on this node: it needs node.access and an API key";
    private static final int METHOD_SHOWN_MAX = 64;
    private static final String BATCH = "batch";
    private static final String ADMIN = "admin/";

    private static final byte[] NOTHING = {'{', '}'};

    private final EdgeParts parts;
    private final AdminApi admin;
    private final Map<String, Method> methods = new HashMap<>();
    private final AtomicInteger unanswered = new AtomicInteger();

    public EdgeApi(EdgeSessions sessions, UserAdmin userAdmin) {
        this.parts = sessions.parts();
        this.admin = new AdminApi(userAdmin.calls());
        ApiMethods api = new ApiMethods(sessions, Codecs.JSON);
        method("publish", ApiPublishRequest.getDefaultInstance(), api::publish);
        method("broadcast", ApiBroadcastRequest.getDefaultInstance(), api::broadcast);
        method("history", HistoryRequest.getDefaultInstance(), api::history);
        method("folded_history", ApiFoldedHistoryRequest.getDefaultInstance(), api::foldedHistory);
        method("unread", ApiUnreadRequest.getDefaultInstance(), api::unread);
        method("room", ApiRoomRequest.getDefaultInstance(), api::room);
        method("participants", ApiParticipantsRequest.getDefaultInstance(), api::participants);
        method("reactions", ApiReactionsRequest.getDefaultInstance(), api::reactions);
        method("rooms", ApiRoomsRequest.getDefaultInstance(), api::rooms);
        method("directory", ApiDirectoryRequest.getDefaultInstance(), api::directory);
        method("totals", ApiTotalsRequest.getDefaultInstance(), api::totals);
        method("mark_all_read", ApiTotalsRequest.getDefaultInstance(), api::markAllRead);
        method("presence", PresenceRequest.getDefaultInstance(), api::presence);
        method("presence_stats", PresenceStatsRequest.getDefaultInstance(), api::presenceStats);
        method("subscribe", ApiSubscribeRequest.getDefaultInstance(), api::subscribe);
        method("unsubscribe", ApiUnsubscribeRequest.getDefaultInstance(), api::unsubscribe);
        method("disconnect", ApiDisconnectRequest.getDefaultInstance(), api::disconnect);
        method("refresh", ApiRefreshRequest.getDefaultInstance(), api::refresh);
        method("channels", ApiChannelsRequest.getDefaultInstance(), api::channels);
        method("info", ApiInfoRequest.getDefaultInstance(), api::info);
        method("history_remove", ApiHistoryRemoveRequest.getDefaultInstance(), api::historyRemove);
        method("delete", ApiDeleteRequest.getDefaultInstance(), new ApiDeletions(parts)::delete);
        ApiUsers users = new ApiUsers(parts.loops(), userAdmin);
        method("revoke_tokens", ApiRevokeTokensRequest.getDefaultInstance(), users::revoke);
        method("erase_user", EraseUserRequest.getDefaultInstance(), users::erase);
        refused("rpc", RPCRequest.getDefaultInstance(), Refusal.METHOD_NOT_FOUND);
    }

    /**
     * A method of the API, once it is known who asks.
     *
     * @param request an empty one
     */
    private record Method(Message request, BiFunction<Caller, Message, CompletableFuture<ApiAnswer>> call) {}

    /** Whether a request target, with or without its query, belongs to the API. */
    public boolean serves(String uri) {
        String path = new QueryStringDecoder(uri).rawPath();
        return path.equals(ROOT) || path.startsWith(PATH);
    }

    /** Why a path that {@link #serves} accepts does not exist; empty if it does. */
    public Optional<String> missing(String path) {
        if (parts.access().isEmpty()) {
            return Optional.of(DISABLED);
        }
        String method = method(path);
        if (method.startsWith(ADMIN)) {
            return AdminApi.METHODS.containsKey(method.substring(ADMIN.length()))
                    ? Optional.empty()
                    : Optional.of(unknown(method.substring(ADMIN.length()), AdminApi.METHODS.keySet()));
        }
        return path.equals(ROOT) || method.equals(BATCH) || methods.containsKey(method)
                ? Optional.empty()
                : Optional.of(unknown(method));
    }

    private static String method(String path) {
        return path.substring(Math.min(path.length(), PATH.length()));
    }

    private String unknown(String method) {
        return unknown(method, methods.keySet());
    }

    private static String unknown(String method, Set<String> known) {
        String shown = method.length() > METHOD_SHOWN_MAX ? method.substring(0, METHOD_SHOWN_MAX) + "..." : method;
        return Checks.text("method", shown, "one of " + String.join(", ", new TreeSet<>(known)));
    }

    /** The response to a request whose key is not accepted; empty if it is. Needs only the request's head. */
    Optional<ApiResponse> refusalOfKey(HttpRequest request) {
        if (parts.access().isEmpty()) {
            return Optional.of(new ApiResponse(HttpResponseStatus.NOT_FOUND, DISABLED));
        }
        return authenticate(request, new QueryStringDecoder(request.uri())) instanceof AccessVerdict.Refused refused
                ? Optional.of(unauthorized(refused))
                : Optional.empty();
    }

    /** Whether a request's head is that of a backend's call. */
    boolean isOfBackend(HttpRequest request) {
        try {
            return serves(request.uri())
                    && parts.access().isPresent()
                    && parts.access()
                            .get()
                            .hasBackendKey(ApiKeyHeaders.offered(request, new QueryStringDecoder(request.uri())));
        } catch (IllegalArgumentException invalidEncoding) {
            return false;
        }
    }

    private AccessVerdict authenticate(HttpRequest request, QueryStringDecoder target) {
        return parts.access().orElseThrow().authenticateApiKeys(ApiKeyHeaders.offered(request, target));
    }

    private static ApiResponse unauthorized(AccessVerdict.Refused refused) {
        Reason reason = refused.error().getReason();
        return new ApiResponse(
                reason == Reason.REASON_STARTING
                        ? HttpResponseStatus.SERVICE_UNAVAILABLE
                        : HttpResponseStatus.UNAUTHORIZED,
                Errors.shortName(reason) + ": " + refused.error().getText());
    }

    /**
     * Answers a request for a path that is not {@link #missing}.
     *
     * @param usage what the connection has used of its quota
     */
    public CompletableFuture<ApiResponse> ask(
            HttpRequest request, QueryStringDecoder target, byte[] body, Usage usage, SocketAddress client) {
        AccessVerdict verdict = authenticate(request, target);
        if (verdict instanceof AccessVerdict.Refused refused) {
            return CompletableFuture.completedFuture(
                    target.path().startsWith(PATH + ADMIN) ? AdminApi.refusal(refused.error()) : unauthorized(refused));
        }
        if (unanswered.incrementAndGet() > EdgeLimits.API_CALLS_MAX) {
            unanswered.decrementAndGet();
            return plain(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "this node has " + EdgeLimits.API_CALLS_MAX
                            + " API requests in flight; retry, or try another node");
        }
        Caller caller = parts.access().orElseThrow().caller(((AccessVerdict.Granted) verdict).grant(), usage);
        caller.keepAddress(client);
        caller.keepTraceParent(request.headers().get(TraceParents.HEADER, ""));
        caller.keepAuthorization(
                "apikey " + ApiKeyHeaders.offered(request, target).get(0));
        boolean byStatus = "transport".equalsIgnoreCase(request.headers().get("X-Centrifugo-Error-Mode"));
        // Some editors save a request file with a byte order mark.
        byte[] text = JsonText.hasByteOrderMark(body) ? Arrays.copyOfRange(body, 3, body.length) : body;
        try {
            String stray = Targets.stray(target, List.of("api_key"));
            if (stray != null) {
                throw new BadFrameException(stray);
            }
            return dispatch(target.path(), caller, text, byStatus)
                    .whenComplete((answer, none) -> unanswered.decrementAndGet());
        } catch (BadFrameException malformed) {
            unanswered.decrementAndGet();
            return plain(HttpResponseStatus.BAD_REQUEST, "malformed: " + malformed.getMessage());
        }
    }

    private CompletableFuture<ApiResponse> dispatch(String path, Caller caller, byte[] body, boolean byStatus)
            throws BadFrameException {
        if (path.equals(ROOT)) {
            return commands(caller, ApiCommands.parse(body));
        }
        String method = method(path);
        if (method.startsWith(ADMIN)) {
            return admin.call(
                    method.substring(ADMIN.length()),
                    body,
                    new RelayedCredential(caller.authorization(), caller.address()));
        }
        byte[] text = body.length == 0 ? NOTHING : body;
        return method.equals(BATCH)
                ? ApiBatch.parse(text)
                        .run(command -> prepare(caller, command), parts.loops().here(0))
                : call(method, caller, read(text, methodOf(method).request()))
                        .thenApply(answer -> answered(answer, byStatus));
    }

    /** Runs the commands one after the other. The response has one line for each. */
    private CompletableFuture<ApiResponse> commands(Caller caller, List<ApiCommands.Command> commands) {
        Loop loop = parts.loops().here(0);
        StringJoiner lines = new StringJoiner("\n");
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (ApiCommands.Command command : commands) {
            String id = command.id() == 0 ? "" : "\"id\":" + command.id() + ",";
            done = done.thenComposeAsync(previous -> call(caller, command), loop::execute)
                    .thenAccept(answer -> lines.add(answer.object(id, "result").toStringUtf8()));
        }
        return done.thenApply(all -> new ApiResponse(HttpResponseStatus.OK, lines.toString()));
    }

    private CompletableFuture<ApiAnswer> call(Caller caller, ApiCommands.Command command) {
        try {
            return prepare(caller, command).get();
        } catch (BadFrameException malformed) {
            return ApiAnswer.badRequest("params: " + malformed.getMessage());
        }
    }

    private Supplier<CompletableFuture<ApiAnswer>> prepare(Caller caller, ApiCommands.Command command)
            throws BadFrameException {
        Method method = methods.get(command.method());
        if (method == null) {
            return () -> ApiAnswer.refused(Refusal.METHOD_NOT_FOUND.error(unknown(command.method())));
        }
        Message request = read(command.params().toByteArray(), method.request());
        return () -> call(command.method(), caller, request);
    }

    private static CompletableFuture<ApiResponse> plain(HttpResponseStatus status, String text) {
        return CompletableFuture.completedFuture(new ApiResponse(status, text));
    }

    private static ApiResponse answered(ApiAnswer answer, boolean byStatus) {
        return byStatus && answer instanceof ApiAnswer.Refused refused
                ? new ApiResponse(
                        HttpStatuses.of(Refusal.reasonOf(refused.error())),
                        ApiAnswer.json(ApiAnswer.written(refused.error())))
                : new ApiResponse(HttpResponseStatus.OK, answer.object("", "result"));
    }

    // ---- methods

    private static Message read(byte[] text, Message empty) throws BadFrameException {
        Message.Builder request = empty.newBuilderForType();
        Codecs.JSON.read(text, request);
        return request.build();
    }

    private Method methodOf(String name) {
        return Objects.requireNonNull(methods.get(name));
    }

    /** Never fails. */
    private CompletableFuture<ApiAnswer> call(String name, Caller caller, Message request) {
        return methodOf(name)
                .call()
                .apply(caller, request)
                .exceptionally(failure -> new ApiAnswer.Refused(Refusal.INTERNAL.error(failure.toString())));
    }

    private <Q extends Message> void method(
            String name, Q empty, BiFunction<Caller, Q, CompletableFuture<ApiAnswer>> call) {
        @SuppressWarnings("unchecked") // what is read for a method is of its request's type
        BiFunction<Caller, Message, CompletableFuture<ApiAnswer>> untyped =
                (caller, request) -> call.apply(caller, (Q) request);
        methods.put(name, new Method(empty, untyped));
    }

    private void refused(String name, Message empty, Refusal refusal) {
        method(name, empty, (caller, request) -> ApiAnswer.refused(refusal.error()));
    }
}
