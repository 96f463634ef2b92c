package dev.skein.server.gateway.console.api;

import dev.skein.core.ChannelName;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Start;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.GroupRules;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.admin.TenantScope;
import dev.skein.server.audit.Audit;
import dev.skein.server.consumer.ConsumerGroups;
import dev.skein.server.gateway.api.AdminApi;
import dev.skein.server.gateway.api.ApiResponse;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.AdminCalls;
import dev.skein.server.peer.RelayedCredential;
import dev.skein.server.peer.locate.NamespaceFacts;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The requests of all pages but the cluster's. The transport has only authenticated the operator, so each request
 * checks the permission that it needs. Refusals are a
 * {@link ReplicationException}, or an {@link IllegalArgumentException} for a malformed request. Thread-safe; called on
 * event loops.
 */
public final class ConsoleApi {

    /** The name of the request that {@link #tail} serves. */
    public static final String TAIL = "tail";

    /** Begins the names of the requests that {@link #admin} serves. */
    public static final String ADMIN = "admin/";

    private static final Map<String, Method> METHODS = Map.ofEntries(
            Map.entry(
                    "session",
                    (api, arguments, operator) ->
                            CompletableFuture.completedFuture(OperatorRights.ofCluster(operator))),
            Map.entry(
                    "rights",
                    (api, arguments, operator) -> CompletableFuture.completedFuture(
                            OperatorRights.onChannel(operator, arguments.requiredText("channel")))),
            Map.entry("namespaces", (api, arguments, operator) -> api.namespaces(operator)),
            Map.entry("namespace", ConsoleApi::namespace),
            Map.entry("channels", ConsoleApi::channels),
            Map.entry("messages", (api, arguments, operator) -> api.reads.page(arguments, operator)),
            Map.entry("message", (api, arguments, operator) -> api.reads.message(arguments, operator)),
            Map.entry("seek", (api, arguments, operator) -> api.reads.seek(arguments, operator)),
            Map.entry("members", (api, arguments, operator) -> api.reads.members(arguments, operator)),
            Map.entry("folded", (api, arguments, operator) -> api.folded.page(arguments, operator)),
            Map.entry("room", (api, arguments, operator) -> api.participants.room(arguments, operator)),
            Map.entry("participants", (api, arguments, operator) -> api.participants.page(arguments, operator)),
            Map.entry("change_room", (api, arguments, operator) -> api.actions.changeRoom(arguments, operator)),
            Map.entry("publish", (api, arguments, operator) -> api.actions.publish(arguments, operator)),
            Map.entry("delete", (api, arguments, operator) -> api.actions.delete(arguments, operator)),
            Map.entry("purge", (api, arguments, operator) -> api.actions.purge(arguments, operator)),
            Map.entry(
                    "groups",
                    (api, arguments, operator) ->
                            api.groups.list(api.managedBy(operator)).thenApply(GroupJson::list)),
            Map.entry("group", ConsoleApi::group));

    private static final int REQUESTS_MAX = 64;
    private static final int SEARCHES_MAX = 16;
    private static final int TAILS_MAX = 64;

    private final Slots requests = new Slots("console requests", REQUESTS_MAX);
    private final Slots searches = new Slots("channel searches", SEARCHES_MAX);
    private final Slots tails = new Slots("live tails", TAILS_MAX);

    private final MessagingServices services;
    private final ConsumerGroups groups;
    private final AdminApi admin;
    private final Executor blocking;
    private final MessageReads reads;
    private final FoldedPages folded;
    private final ParticipantReads participants;
    private final MessageActions actions;

    /** @param blocking runs reads of local replicas; may refuse work */
    public ConsoleApi(
            MessagingServices services, ConsumerGroups groups, AdminCalls admin, Audit audit, Executor blocking) {
        this.admin = new AdminApi(admin);
        this.services = services;
        this.groups = groups;
        this.blocking = blocking;
        this.reads = new MessageReads(services.shards(), services.fanout().reads());
        this.folded = new FoldedPages(services.folded());
        this.participants = new ParticipantReads(services.rooms());
        this.actions = new MessageActions(services, audit);
    }

    /** Whether a request of this name exists. */
    public static boolean has(String name) {
        return name.equals(TAIL)
                || METHODS.containsKey(name)
                || (name.startsWith(ADMIN) && AdminApi.METHODS.containsKey(name.substring(ADMIN.length())));
    }

    /** Serves a method of the admin API, which checks the credential itself. */
    public CompletableFuture<ApiResponse> admin(String name, byte[] body, Operator operator) {
        return admin.call(
                name.substring(ADMIN.length()),
                body,
                new RelayedCredential(operator.authorization(), operator.address()));
    }

    /** Serves any other request than {@link #TAIL}. The result is a JSON object. */
    public CompletableFuture<String> call(String name, byte[] body, Operator operator) {
        Method method = Objects.requireNonNull(METHODS.get(name), name);
        return requests.run(operator.tenant(), () -> method.call(this, Arguments.parse(body), operator))
                .thenApply(ObjectNode::toString);
    }

    /**
     * Follows a {@code channel} from {@code after} a serial of an {@code epoch}. Needs the permission
     * {@code subscribe}.
     *
     * @param sink begins the response; not called if the request is refused
     */
    public void tail(byte[] body, Operator operator, Function<LiveTail, LiveTail.Sink> sink) {
        Arguments arguments = Arguments.parse(body);
        String channel = arguments.requiredText("channel");
        Position.Builder after =
                Position.newBuilder().setEpoch(arguments.epoch()).setSerial(arguments.requiredNumber("after", 0));
        operator.require(caller -> caller.may(Permission.PERMISSION_SUBSCRIBE, channel));
        String name = services.shards().locate(channel).name().full();
        Runnable release = tails.acquire(operator.tenant());
        LiveTail tail = new LiveTail(services.fanout(), services.loops().here(0), operator, name, sink, release);
        tail.start(Start.newBuilder().setPosition(after).build());
    }

    private CompletableFuture<ObjectNode> namespaces(Operator operator) {
        ObjectNode json = MessageJson.object();
        ArrayNode names = json.putArray("namespaces");
        services.parts().replication().control().getNamespacesList().stream()
                .map(Namespace::getSpec)
                .map(spec -> spec.getName())
                .filter(name -> operator.may(caller -> caller.mayKnow(name)))
                .sorted()
                .forEach(names::add);
        return CompletableFuture.completedFuture(json);
    }

    private CompletableFuture<ObjectNode> namespace(Arguments arguments, Operator operator) {
        String name = arguments.requiredText("namespace");
        ChannelName.checkNamespace(name);
        operator.require(caller -> caller.mayKnow(name));
        Namespace found = NamespaceLifecycle.find(services.parts().replication().control(), name)
                .orElseThrow(() -> new ReplicationException(services.shards().unknown(name)));
        return CompletableFuture.completedFuture(NamespaceJson.settings(found));
    }

    private Predicate<ConsumerGroup> managedBy(Operator operator) {
        operator.require(caller -> caller.mayManage(caller.tenant()));
        operator.require(Caller::takeAdminCall);
        return operator.tenant().isEmpty() ? _ -> true : new TenantScope(operator.tenant(), groups.state())::owns;
    }

    private CompletableFuture<ObjectNode> group(Arguments arguments, Operator operator) {
        String name = arguments.requiredText("name");
        if (!managedBy(operator).test(groups.find(name))) {
            throw new ReplicationException(GroupRules.notFound(name));
        }
        return groups.describe(name).thenApply(GroupJson::details);
    }

    private CompletableFuture<ObjectNode> channels(Arguments arguments, Operator operator) {
        String namespace = arguments.requiredText("namespace");
        ChannelName.checkNamespace(namespace);
        operator.require(caller -> caller.mayKnow(namespace));
        NamespaceFacts facts = services.shards()
                .namespace(namespace)
                .orElseThrow(() -> new ReplicationException(services.shards().unknown(namespace)));
        ReplicaChannels shards = new ReplicaChannels(services, blocking, namespace);
        ChannelSearch search = new ChannelSearch(shards, namespace, facts.shards(), arguments.text("search"));
        if (!operator.may(caller -> caller.mayManage(namespace))) {
            operator.require(caller -> new ChangeRights(caller).mayCover(namespace, search.namePrefix(), ""));
        }
        return searches.run(operator.tenant(), () -> search.page(arguments.text("after")))
                .thenApply(ConsoleApi::json);
    }

    private static ObjectNode json(ChannelSearch.Page page) {
        ObjectNode json = MessageJson.object().put("next", page.next());
        ArrayNode channels = json.putArray("channels");
        page.channels()
                .forEach(channel -> channels.addObject()
                        .put("channel", channel.getChannel())
                        .put("firstSerial", channel.getFirstSerial())
                        .put("lastSerial", channel.getLastSerial()));
        ArrayNode unavailable = json.putArray("unavailableShards");
        page.unavailable().forEach(unavailable::add);
        return json;
    }

    private interface Method {
        CompletableFuture<ObjectNode> call(ConsoleApi api, Arguments arguments, Operator operator);
    }
}
