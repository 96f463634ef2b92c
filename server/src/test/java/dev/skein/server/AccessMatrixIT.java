package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.server.AccessCluster.caps;
import static dev.skein.server.AccessCluster.token;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.Eventually;
import dev.skein.server.AccessRow.Port;
import dev.skein.server.gateway.api.AdminApi;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tries every row of {@code access/matrix.txt} with every kind of credential, on every kind of channel, at a storage
 * node and a gateway-only node. The expectations restate docs/security.md, and use nothing of the server's.
 */
@Timeout(240)
class AccessMatrixIT {
    private static final String CLIENT = "subscribe publish history presence";
    private static final String ORDINARY = CLIENT + " delete";
    private static final String EVERYTHING = ORDINARY + " admin delete_namespace backup restore recover audit import";
    private static final String OPERATOR =
            "'caps':[{'channels':'*','permissions':['" + EVERYTHING.replace(" ", "','") + "']}]";

    /** Routes that stay open. Exports and dumps, which end by themselves, have their own test. */
    private static final Pattern LASTING =
            Pattern.compile(".*/(Session|Attend|SubscribePattern|Consume|WatchRoutes|WatchRooms|ServerReflectionInfo)"
                    + "|Messaging/Subscribe|/connection/(?!init|http_poll).*|/events|/console/(state|api/tail)");

    private static final List<Holder> holders = new ArrayList<>();
    private static final Map<String, String> epochs = new HashMap<>();
    private static final ExecutorService probing = Executors.newFixedThreadPool(12);
    private static AccessCluster cluster;

    /**
     * A kind of channel, and what users may do there. Beside the permissions, the actions are: {@code enter} or
     * {@code watch} presence over gRPC, subscribe to a {@code pattern}, {@code consume} a group, {@code describe} the
     * namespace, {@code moderate} another user's message, {@code manage} participants, and publishing ({@code inject})
     * or reading ({@code unhooked}) through a route that asks no hook.
     */
    enum Target {
        PUBLIC("chat:room", ORDINARY + " enter pattern inject unhooked"),
        PRIVATE("chat:$club", ""),
        LISTS_USER("chat:dm#USER,bob", ORDINARY + " enter pattern inject unhooked"),
        LISTS_OTHERS("chat:dm#ann,bob", ""),
        CLOSED_BY_OPTIONS("closed:room", "delete"),
        HOOK_APPROVES("hooked:yes", ORDINARY + " enter"),
        HOOK_REFUSES("hooked:no", "delete"),
        OTHER_NAMESPACE("other:room", ORDINARY + " cover enter pattern inject unhooked"),
        ROOM_AS_MEMBER("rooms:members", CLIENT + " cover inject unhooked"),
        ROOM_AS_MODERATOR("rooms:moderators", CLIENT + " cover inject unhooked moderate manage"),
        ROOM_OF_OTHERS("rooms:others", "cover");

        final String channel;
        final String forUsers;

        Target(String channel, String forUsers) {
            this.channel = channel;
            this.forUsers = forUsers + " describe";
        }

        boolean isRoom() {
            return channel.startsWith("rooms:");
        }

        /** Where a row is tried if the kind of channel cannot matter. */
        static Target usualFor(AccessRow row) {
            return row.needsRoom() ? ROOM_AS_MODERATOR : PUBLIC;
        }
    }

    /**
     * A kind of credential.
     *
     * @param ports for each {@link Port}: {@code -} refused, {@code u} the rules for users apply, {@code c} only capabilities do
     * @param permissions on the ordinary namespaces, or with {@code *} on all
     */
    private record Holder(String name, String ports, String permissions, String credential) {
        char at(Port port) {
            return ports.charAt(List.of(Port.values()).indexOf(port));
        }

        boolean may(AccessRow row, Target target) {
            return row.needs().contains("open")
                    || (at(row.port()) != '-'
                            && row.needs().stream().allMatch(need -> meets(need, row.port(), target)));
        }

        /** A key at a feed is in a browser's hands. */
        private boolean isService(Port port) {
            return name.startsWith("service") || (credential.startsWith("apikey") && port != Port.FEED);
        }

        /** Whether it stands for a user, who can take part in rooms. */
        boolean hasUser() {
            return credential.startsWith("Bearer") || credential.startsWith("user=");
        }

        private boolean meets(String need, Port port, Target target) {
            boolean byRole = target.isRoom() && !isService(port);
            String required = switch (need) {
                case "subscribe", "publish", "history", "presence", "delete" -> need;
                case "pattern", "consume" -> "subscribe";
                case "cover" -> "history";
                case "inject" -> "publish";
                case "enter", "watch" -> "presence";
                case "moderate" -> byRole ? "" : "delete";
                case "describe", "unhooked", "manage" -> "";
                default -> null;
            };
            if (required == null) {
                return switch (need) {
                    case "login", "room" -> true;
                    case "named" -> !credential.isEmpty();
                    case "own" -> !target.isRoom() || !isService(port);
                    case "service" -> isService(port);
                    case "staff" -> isService(port) || lists(permissions, "admin");
                    case "everywhere" -> lists(permissions, "delete") && lists(permissions, "*");
                    default -> Stream.of(need.split("/")).anyMatch(word -> lists(permissions, word));
                };
            }
            return (required.isEmpty() || lists(permissions, required))
                    && (target != Target.OTHER_NAMESPACE || lists(permissions, "*"))
                    && (target.isRoom() ? !byRole || mayInRoom(need, target) : mayOutsideRooms(need, port, target));
        }

        private boolean mayInRoom(String need, Target room) {
            return lists((hasUser() ? room : Target.ROOM_OF_OTHERS).forUsers, need);
        }

        private boolean mayOutsideRooms(String need, Port port, Target target) {
            Target seen = target == Target.LISTS_USER && !hasUser() ? Target.LISTS_OTHERS : target;
            String action = Map.of("watch", "presence", "moderate", "delete", "manage", "describe")
                    .getOrDefault(need, need);
            return at(port) == 'c' || lists(seen.forUsers, action);
        }

        /** One channel is enough where its kind cannot matter. The other namespace has no changes. */
        List<Target> targets(AccessRow row) {
            boolean mayAnywhere = may(row, Target.PUBLIC) || may(row, Target.ROOM_AS_MODERATOR);
            return row.concernsChannel() && mayAnywhere && !name.startsWith("only-")
                    ? Stream.of(Target.values())
                            .filter(target -> target != Target.OTHER_NAMESPACE || !row.isChange())
                            // A namespace without participants refuses a room change before it asks a hook.
                            .filter(target -> target != Target.HOOK_REFUSES || !(row.needsRoom() && row.isChange()))
                            .toList()
                    : List.of(Target.usualFor(row));
        }

        private static boolean lists(String words, String word) {
            return List.of(words.split(" ")).contains(word);
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, AccessMatrixIT::decide);
        for (String namespace : List.of("chat", "closed", "hooked", "other", "rooms")) {
            cluster.asRoot("Groups/CreateGroup", "spec {name: '%1$s' channels: '%1$s:idle'}".formatted(namespace));
            try (AccessProbe page = cluster.storage.http(
                    "/console/api/messages", AccessCluster.ROOT, "{'channel':'" + namespace + ":ready'}")) {
                epochs.put(namespace, page.await("\"epoch\":\"(.+?)\"").group(1));
            }
        }
        holders.addAll(revocable(""));
        holders.add(new Holder("guest", "-uu---", CLIENT, ""));
        holders.add(new Holder("root-key", "c-uccc", EVERYTHING + " *", AccessCluster.ROOT));
        holders.add(new Holder("configured-key", "--uccc", ORDINARY, "apikey configured"));
        holders.add(new Holder("unknown-key", "------", "", "apikey unknown"));
        holders.add(new Holder("unknown-issuer", "------", "", token("unknown", "eve", OPERATOR)));
        holders.add(new Holder("subscription-token", "------", "", token("users", "eve", "'channel':'chat:room'")));
        for (String permission : EVERYTHING.split(" ", -1)) {
            holders.add(new Holder("only-" + permission, "c-uccc", permission + " *", cluster.key(permission)));
        }
        Stream.of(Target.values()).filter(Target::isRoom).forEach(room -> {
            cluster.changeRoom(room.channel, "action: ROOM_ACTION_CREATE");
            // Services act for this user, and only a participant has an unread count.
            cluster.changeRoom(room.channel, "action: ROOM_ACTION_ADD user: 'zoe'");
        });
        holders.forEach(AccessMatrixIT::addToRooms);
    }

    /** A service is in no room, because it must not need to be. */
    private static void addToRooms(Holder holder) {
        if (holder.hasUser() && !holder.isService(Port.GRPC)) {
            String add = "action: ROOM_ACTION_ADD user: '" + holder.name() + "'";
            cluster.changeRoom(Target.ROOM_AS_MEMBER.channel, add);
            cluster.changeRoom(Target.ROOM_AS_MODERATOR.channel, add + " role: ROOM_ROLE_MODERATOR");
        }
    }

    private static List<Holder> revocable(String suffix) {
        return List.of(
                ofToken("user" + suffix, "uuu-uu", ORDINARY, "users"),
                ofToken("user-with-caps" + suffix, "uuu-uu", EVERYTHING + " *", "users", OPERATOR),
                ofToken("service" + suffix, "ccc-cc", ORDINARY, "services"),
                ofToken("default-holders" + suffix, "uuu-uu", ORDINARY, "defaults", caps()),
                ofToken("browser" + suffix, "-uu--u", ORDINARY, "browsers"),
                new Holder("cookie" + suffix, "-uu---", CLIENT, "user=cookie" + suffix),
                new Holder("key", "c-uccc", ORDINARY, cluster.key()));
    }

    private static Holder ofToken(String user, String ports, String permissions, String issuer, String... claims) {
        return new Holder(user, ports, permissions, token(issuer, user, claims));
    }

    private static String decide(HookServer.Asked asked) {
        if (asked.event().equals("connect")) {
            return asked.cookie().startsWith("user=")
                    ? "{'result':{'user':'" + asked.cookie().substring(5) + "'}}"
                    : "{}";
        }
        return asked.text("/channel").equals("hooked:no") ? "{'error':{'code':103,'message':'no'}}" : "{'result':{}}";
    }

    @AfterAll
    static void stop() {
        probing.shutdownNow();
        cluster.close();
    }

    @Test
    void everyRpcAndRouteHasARow() throws IOException {
        Set<String> served = new TreeSet<>(cluster.methods.keySet());
        served.addAll(literals("gateway", "", "\"(/[a-z][\\w/.-]*)\""));
        served.addAll(literals("gateway/api/EdgeApi.java", "/api/", "(?:method\\(|refused\\(|BATCH =)\\s*\"(\\w+)\""));
        served.addAll(literals(
                "gateway/console/api/ConsoleApi.java", "/console/api/", "(?:\n +|entry\\(|TAIL = )\"(\\w+)\"[,;]"));
        served.remove("/console/api/");
        AdminApi.METHODS
                .keySet()
                .forEach(name -> served.addAll(List.of("/api/admin/" + name, "/console/api/admin/" + name)));

        assertEquals(
                served,
                new TreeSet<>(AccessRow.all().stream().map(AccessRow::route).toList()));
    }

    @Test
    void everyReservedMethodHasARow() throws IOException {
        List<String> methods = literals("gateway/session/ReservedMethod.java", "", "\"(skein\\.\\w+)\"");
        String requests =
                AccessRow.all().stream().map(AccessRow::request).toList().toString();
        assertFalse(methods.isEmpty());
        methods.forEach(method -> assertTrue(requests.contains("'" + method + "'"), method));
    }

    /** HTTP has no reflection, so routes are found in the source. */
    private static List<String> literals(String source, String prefix, String regex) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java/dev/skein/server", source))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Pattern.compile(regex)
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(match -> found.add(prefix + match.group(1)));
            }
        }
        return found;
    }

    @Test
    void rightsAtTheGrpcPort() throws IOException {
        checkRights(Port.GRPC);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "GRPC")
    void rightsAtTheGateway(Port port) throws IOException {
        checkRights(port);
    }

    @Test
    void theSmallestConfigurationThatMayFaceANetworkLetsNobodyIn(@TempDir Path directory) throws IOException {
        SkeinServer smallest = new TestNodes(directory, "[{name: chat, shards: 1}, {name: rooms, shards: 1}]", "us")
                .withUniqueNames()
                .withNodeOptions("  access: {}\n  edge: {listen: '127.0.0.1:0', transport: proxied}\n")
                .startAll()
                .getFirst();
        try (AccessCluster.Node node = cluster.new Node(smallest)) {
            for (String credential : List.of("", "user=eve", AccessCluster.ROOT, token("users", "eve", OPERATOR))) {
                Holder stranger = new Holder("stranger", "------", "", credential);
                // As in Centrifugo, an SDK that connects without a token is closed with 3501.
                boolean hasToken = credential.contains(" ");
                assertEquals(
                        List.of(),
                        AccessRow.all().stream()
                                .flatMap(row -> differences(row, node, stranger).stream())
                                .filter(difference -> hasToken || !difference.contains("\"code\":3501"))
                                .toList());
            }
        } finally {
            smallest.closeAtOnce();
        }
    }

    @Test
    void aNodeWithoutTheHooksOfOthersRefusesWhatTheyCouldRefuse() throws IOException {
        SkeinServer unhooked = cluster.startGatewayWithoutChannelHooks();
        List<String> wrong = new ArrayList<>();
        try (AccessCluster.Node node = cluster.new Node(unhooked)) {
            for (Holder holder : holders) {
                for (AccessRow row : AccessRow.all()) {
                    if (holder.targets(row).contains(Target.HOOK_REFUSES)) {
                        // The backend would approve this channel, so only the missing hook can refuse it.
                        difference(row, node, holder, Target.HOOK_APPROVES, holder.may(row, Target.HOOK_REFUSES))
                                .ifPresent(wrong::add);
                    }
                }
            }
            try (AccessProbe elsewhere = node.rpc(
                    "Messaging/Publish", token("users", "eve"), AccessCluster.publishing("chat:elsewhere", "1"))) {
                elsewhere.await("<end>OK");
            }
        } finally {
            unhooked.closeAtOnce();
        }
        assertTrue(wrong.isEmpty(), () -> wrong.size() + " differences:\n" + String.join("\n", wrong));
    }

    private static void checkRights(Port port) throws IOException {
        List<String> wrong = new ArrayList<>();
        for (AccessRow row : AccessRow.all()) {
            if (row.port() == port) {
                Stream.of(cluster.storage, cluster.gateway)
                        .flatMap(node -> holders.stream()
                                .map(holder ->
                                        CompletableFuture.supplyAsync(() -> differences(row, node, holder), probing)))
                        .toList()
                        .forEach(found -> wrong.addAll(found.join()));
            }
        }
        assertTrue(wrong.isEmpty(), () -> wrong.size() + " differences:\n" + String.join("\n", wrong));
    }

    private static List<String> differences(AccessRow row, AccessCluster.Node node, Holder holder) {
        return holder.targets(row).stream()
                .flatMap(target -> difference(row, node, holder, target, holder.may(row, target)).stream())
                .toList();
    }

    private static Optional<String> difference(
            AccessRow row, AccessCluster.Node node, Holder holder, Target target, boolean expected) {
        String cell = row + " by " + holder.name() + " on " + target + " at " + node.server.id();
        try (AccessProbe probe = open(row, node, holder, target)) {
            boolean allowed = (target.isRoom() ? row : row.outsideRooms()).succeeds(probe);
            return allowed == expected ? Optional.empty() : Optional.of(cell + (allowed ? ": allowed" : ": denied"));
        } catch (AssertionError neither) {
            return Optional.of(cell + ": " + neither.getMessage());
        }
    }

    private static AccessProbe open(AccessRow row, AccessCluster.Node node, Holder holder, Target target) {
        String epoch = epochs.get(target.channel.substring(0, target.channel.indexOf(':')));
        return row.as(holder.name())
                .start(node, holder.credential(), target.channel.replace("USER", holder.name()), epoch);
    }

    @ParameterizedTest
    @CsvSource({
        "user-with-caps, PUBLIC",
        "user-with-caps, OTHER_NAMESPACE",
        "user-with-caps, HOOK_APPROVES",
        "default-holders, PUBLIC",
        "cookie, PUBLIC"
    })
    void whatAUserWritesByAnyRouteHasTheirNameAtEveryWayOut(String user, Target target) throws IOException {
        Holder holder = holders.stream()
                .filter(each -> each.name().equals(user))
                .findAny()
                .orElseThrow();
        String channel = target.channel + UUID.randomUUID();
        String epoch = epochs.get(channel.substring(0, channel.indexOf(':')));
        // The purge with a notice comes first, because it would remove the others.
        List<AccessRow> waysIn = AccessRow.all().stream()
                .filter(row -> row.publishes() && holder.may(row, target))
                .sorted(Comparator.comparing(row -> !row.needs().contains("delete")))
                .toList();
        for (AccessRow row : waysIn) {
            try (AccessProbe write = row.start(cluster.gateway, holder.credential(), channel, epoch)) {
                assertTrue(row.succeeds(write), row::toString);
            }
        }
        new WaysOut(cluster, channel, epoch, target != Target.OTHER_NAMESPACE).check(user, waysIn.size());
    }

    @Test
    void everyStreamingRpcIsRevokedByATest() {
        assertEquals(
                List.of("Admin/DumpReplica", "Backup/Export", "Health/Watch"),
                cluster.methods.keySet().stream()
                        .filter(name -> !cluster.methods.get(name).getType().serverSendsOneMessage()
                                && !LASTING.matcher(name).matches())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRevocationEndsEveryStreamAndRefusesEveryCall(boolean atGateway) throws IOException {
        AccessCluster.Node node = atGateway ? cluster.gateway : cluster.storage;
        List<Holder> revoked = revocable("-revoked-" + atGateway);
        List<AccessRow> rows = AccessRow.all();
        for (Holder holder : revoked) {
            Map<AccessProbe, AccessRow> streams = new LinkedHashMap<>();
            addToRooms(holder);
            rows.stream()
                    .filter(row -> LASTING.matcher(row.route()).matches() && holder.may(row, Target.usualFor(row)))
                    .forEach(row -> streams.put(open(row, node, holder, Target.usualFor(row)), row));
            streams.forEach(
                    (stream, row) -> assertTrue(row.succeeds(stream) && !stream.has(AccessProbe.END), row::toString));

            revoke(holder);

            streams.forEach((stream, row) -> {
                try (stream) {
                    String end = row.port() == Port.GRPC ? "<end>UNAUTHENTICATED" : "<end>|permission denied";
                    assertDoesNotThrow(() -> stream.await(end), row + " by " + holder.name());
                }
            });
            // The connect hook decides again on each new connection.
            if (!holder.credential().startsWith("user=")) {
                Holder refused = new Holder(holder.name(), "------", "", holder.credential());
                rows.forEach(row -> assertEquals(List.of(), differences(row, node, refused)));
            }
        }
    }

    @Test
    void aRevocationEndsALongPoll() {
        for (AccessCluster.Node node : List.of(cluster.storage, cluster.gateway)) {
            Holder user = ofToken("polling-" + node.server.id(), "", "", "users");
            String channel = "hooked:" + user.name();
            try (AccessProbe first = node.http("/poll?channel=" + channel, user.credential(), "");
                    AccessProbe poll = node.http(
                            "/poll?channel=" + channel + "&after="
                                    + first.await("\"position\":\"(.+?)\"").group(1),
                            user.credential(),
                            "")) {
                eventually(
                        "the poll is admitted",
                        () -> cluster.backend.asked("subscribe", channel).size() == 2);
                revoke(user);
                assertFalse(poll.gets("HTTP/1.1 200"));
            }
        }
    }

    @Test
    void aRevocationEndsAnExportAndADump() {
        String epoch = cluster.asRoot(
                        "Admin/CreateNamespace",
                        "spec {name: 'bulk' shards: 1 home_region: 'us' survival_goal: SURVIVAL_GOAL_ZONE}")
                .await(" epoch: (\\d+)")
                .group(1);
        String messages = ("messages {payload: '" + "x".repeat(200) + "'}").repeat(1_000);
        for (int i = 0; i < 4; i++) {
            Eventually.eventually(() -> cluster.asRoot(
                    "Messaging/Publish",
                    "publish {section {channels {channel: 'bulk:" + "c".repeat(200) + "' " + messages + "}}}"));
        }
        String export = "chunk_bytes: 65536 namespace_epoch: " + epoch;
        revokeWhileReading(cluster.storage, "Backup/Export", export);
        revokeWhileReading(cluster.gateway, "Backup/Export", export);
        // A gateway-only node has no replica to dump.
        revokeWhileReading(cluster.storage, "Admin/DumpReplica", "");
    }

    private static void revokeWhileReading(AccessCluster.Node node, String method, String request) {
        Holder key = new Holder("key", "", "", cluster.key("admin backup"));
        try (AccessProbe stream = node.rpc(method, key.credential(), "namespace: 'bulk' " + request)) {
            stream.await("<message>");
            revoke(key);
            assertTrue(stream.skipToEnd().contains("UNAUTHENTICATED"), method + " at " + node.server.id());
        }
    }

    private static void revoke(Holder holder) {
        if (holder.credential().startsWith("apikey")) {
            cluster.asRoot(
                    "Admin/RevokeKey",
                    "id: '" + AccessCluster.bare(holder.credential()).replaceFirst("\\..*", "'"));
        } else {
            cluster.asRoot("Admin/RevokeTokens", "revocation {subject: '" + holder.name() + "'}");
        }
    }
}
