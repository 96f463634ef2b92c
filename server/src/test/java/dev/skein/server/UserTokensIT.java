package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.server.AccessCluster.ROOT;
import static dev.skein.server.AccessCluster.publishing;
import static dev.skein.server.AccessCluster.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.Eventually;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The rules for users that take more than one request to show. {@link AccessMatrixIT} has the others. */
@Timeout(120)
class UserTokensIT {
    private static final String HELLO = "hello {version: 1 name_leaders: true}";
    private static final String ANN = token("users", "ann");

    private static AccessCluster cluster;
    private static AccessCluster.Node node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, UserTokensIT::decide);
        node = cluster.gateway;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String decide(HookServer.Asked asked) {
        if (asked.text("/channel").equals("hooked:brief")) {
            return cluster.backend.asked("subscribe", "hooked:brief").size() == 1
                    ? "{'result':{'expire_at':" + (Instant.now().getEpochSecond() + 4) + "}}"
                    : "{'error':{'code':403,'message':'no longer'}}";
        }
        if (asked.text("/channel").equals("hooked:staff")) {
            return "{'error':{'code':403,'message':'staff only'}}";
        }
        if (asked.text("/channel").equals("hooked:overtaken")) {
            cluster.asRoot("ServerApi/Unsubscribe", "user: 'jo' channel: 'hooked:overtaken'");
        }
        if (asked.text("/channel").equals("hooked:early")) {
            cluster.asRoot("ServerApi/Subscribe", "user: 'kim' channel: 'chat:added'");
        }
        if (asked.cookie().equals("user=racer")) {
            cluster.asRoot("Admin/RevokeTokens", "revocation {subject: 'racer'}");
            return "{'result':{'user':'racer'}}";
        }
        if (asked.text("/channel").startsWith("hooked:silent")) {
            return "";
        }
        return switch (asked.text("/data")) {
            case "darn" -> "{'result':{'data':'censored','key':'k','tags':{'moderated':'yes'}}}";
            case "once" -> "{'result':{'idempotency_key':'shared'}}";
            case "spam" -> "{'error':{'code':1000,'message':'no spam'}}";
            case "later" -> "{'error':{'code':1001,'message':'busy','temporary':true}}";
            case "abuse" -> "{'disconnect':{'code':4502,'reason':'abuse'}}";
            case "typing" -> "{'result':{'skip_history':true}}";
            default -> "{'result':{}}";
        };
    }

    @Test
    void aPatternDeliversOnlyWhatTheUserMaySubscribeToAlsoWithAnotherClientsResumeToken() {
        String resume;
        try (AccessProbe backend = node.rpc("Patterns/SubscribePattern", ROOT, "pattern: 'chat:*'")) {
            resume = backend.await("resume_token: \"(\\\\.|[^\"\\\\])*\"").group();
        }
        cluster.publish("chat:$club", "hidden");
        cluster.publish("chat:dm#bob,eve", "hidden");
        cluster.publish("chat:dm#ann,bob", "own");
        cluster.publish("chat:room", "public");

        for (String start : List.of("earliest: true", resume)) {
            try (AccessProbe ann = node.rpc("Patterns/SubscribePattern", ANN, "pattern: 'chat:*' " + start)) {
                ann.await("own.*public");
                assertFalse(ann.has("hidden|club|bob,eve"), ann::toString);
            }
        }
        denied("Patterns/SubscribePattern", "pattern: 'hooked:y*'");
        denied("Patterns/SubscribePattern", "pattern: 'closed:*'");
    }

    @Test
    void aNamespaceWithoutRecoveryRefusesEveryStartInThePast() {
        for (String start : List.of("serial: 1", "last: 1", "since_ms: 0", "position {}", "resume_token: 'x'")) {
            denied("Messaging/Subscribe", "channel: 'members:past' start {" + start + "}");
        }
        for (String start : List.of("earliest: true", "since_ms: 0", "resume_token: 'x'")) {
            denied("Patterns/SubscribePattern", "pattern: 'members:*' " + start);
        }
    }

    @Test
    void aSubscriptionCountsForItsUserAndConnectionWhileItLasts() {
        String history = "channel: 'members:room'";
        denied("Messaging/History", history);
        try (AccessProbe session = node.rpc("Messaging/Session", ANN, HELLO, "subscribe {" + history + "}")) {
            session.await("subscribed");
            node.rpc("Messaging/History", ANN, history).await("<end>OK");
            node.rpc("Messaging/History", token("users", "bob"), history).await("PERMISSION_DENIED");
            node.rpc("Messaging/Publish", ANN, publishing("members:room", "not JSON"))
                    .await("INVALID_ARGUMENT");
            session.send(publishing("members:room", "1")).await("runs");
            assertFalse(session.has("leader:"), "a user is not invited to publish at another node");

            session.send("unsubscribe {}").await("subscription_closed");
            denied("Messaging/History", history);
        }
    }

    @Test
    void thePublishHookRewritesAndRefusesInOrder() {
        try (AccessProbe session = node.rpc("Messaging/Session", ANN, HELLO)) {
            int id = 0;
            for (String word : List.of("first", "spam", "darn", "typing", "later", "final")) {
                session.send(publishing("hooked:talk", '"' + word + '"')
                        .replace("{section", "{request_id: " + ++id + " section"));
            }
            session.await("PERMISSION_DENIED.*no spam.*OVERLOADED.*request_id: 6 runs");
            session.await("request_id: 4 runs");
            session.send(publishing("hooked:talk", "\"abuse\"")).await("<end>PERMISSION_DENIED");
        }
        AccessProbe history = cluster.asRoot("Messaging/History", "channel: 'hooked:talk'");
        history.await("first.*moderated.*censored.*key: \"k\".*final");
        assertFalse(history.has("spam|darn|typing|later|abuse"), history::toString);
        HookServer.Asked asked = cluster.backend.asked("publish", "hooked:talk").get(0);
        assertEquals("ann grpc", asked.text("/user") + " " + asked.text("/transport"));
    }

    @Test
    void theHookRecognisesARetryByItsMessageId() {
        for (String text : List.of("1", "1", "2")) {
            String publish = publishing("hooked:ids", text).replace("payload", "message_id: 'order-1' payload");
            node.rpc("Messaging/Publish", ANN, publish).await("<end>");
        }

        List<String> ids = cluster.backend.asked("publish", "hooked:ids").stream()
                .map(asked -> asked.text("/message_id"))
                .toList();
        assertEquals(List.of(0, 0, 2), ids.stream().map(ids::indexOf).toList(), ids::toString);
    }

    @Test
    void aRetryThroughTheHookAtAnotherNodeIsADuplicate() {
        String publish = publishing("hooked:retry", "\"darn\"")
                .replace("{channels", "{producer: '0123456789abcdef' first_sequence: 1 channels");
        node.rpc("Messaging/Publish", ANN, publish).await("<end>OK");
        cluster.storage.rpc("Messaging/Publish", ANN, publish).await("duplicate: true");
    }

    @Test
    void aUserCannotChangeTheBackendsMessageOrNameAnotherAuthor() {
        cluster.publish("chat:notice", "1");
        for (String user : List.of(ANN, token("defaults", "ann", AccessCluster.caps()))) {
            for (String change : List.of("data: '2' change {kind: 'edit'", "change {kind: 'delete'")) {
                node.rpc("ServerApi/Publish", user, "channel: 'chat:notice' " + change + " target: 1}")
                        .await("code: 193");
            }
            node.rpc("ServerApi/Broadcast", user, "channels: 'chat:notice' data: '2' user: 'bob'")
                    .await("code: 103");
        }
        cluster.asRoot("ServerApi/Broadcast", "channels: 'chat:notice' data: '2' change {kind: 'edit' target: 1}")
                .await("code: 107");
        cluster.asRoot("ServerApi/Broadcast", "channels: 'chat:notice' data: '2' user: 'bob'");
        cluster.asRoot("Messaging/History", "channel: 'chat:notice'").await("user: \"bob\".*last_serial: 2");
    }

    @Test
    void underRetentionByKeyAUserNeedsDeleteToChooseAKey() {
        cluster.asRoot(
                "Admin/CreateNamespace",
                "spec {name: 'keyed' shards: 1 home_region: 'us' survival_goal: SURVIVAL_GOAL_ZONE"
                        + " retention {latest_per_key: true}}");
        String caps = "'caps':[{'channels':'*','permissions':['publish'%s]}]";
        String eve = token("users", "eve", caps.formatted(""));
        String keyed = publishing("keyed:prices", "1").replace("payload", "key: 'gold' payload");
        eventually(() -> cluster.asRoot("Messaging/Publish", keyed));

        node.rpc("Messaging/Publish", eve, keyed).await("PERMISSION_DENIED");
        node.rpc("ServerApi/Publish", eve, "channel: 'keyed:prices' data: '2' key: 'gold'")
                .await("code: 103");

        node.rpc("Messaging/Publish", eve, keyed.replace("keyed:", "other:")).await("<end>OK");
        node.rpc("Messaging/Publish", token("users", "mo", caps.formatted(",'delete'")), keyed)
                .await("<end>OK");
    }

    @Test
    void aProducerBelongsToItsUserOrToTheServices() {
        String publish = publishing("chat:shared", "%1$d")
                .replace("{channels", "{producer: 'one-id-for-three' first_sequence: %1$d channels");
        int serial = 0;
        for (int sequence = 1; sequence <= 2; sequence++) {
            for (String sender : List.of(ANN, ROOT, token("users", "eve"))) {
                node.rpc("Messaging/Publish", sender, publish.formatted(sequence))
                        .await(" serial: " + ++serial + " ");
            }
        }
        cluster.storage.rpc("Messaging/Publish", ANN, publish.formatted(2)).await(" serial: 4 .*duplicate: true");
    }

    @Test
    void aUsersMessageIdSuppressesOnlyTheirOwnRetry() {
        String publish = publishing("chat:ids", "1").replace("payload", "message_id: 'order-2' payload");
        for (String duplicate : List.of("", ".*duplicate: true")) {
            int serial = 0;
            for (String sender : List.of(token("users", "eve"), ANN, ROOT)) {
                node.rpc("Messaging/Publish", sender, publish).await(" serial: " + ++serial + " " + duplicate);
            }
        }
    }

    @Test
    void theRequestIdOfAUsersDeletionSuppressesOnlyTheirOwnRetry() {
        String purge = "channel: 'chat:requests' all: true request_id: 'purge-1'";
        cluster.publish("chat:requests", "first");
        node.rpc("Deletion/DeleteMessages", ANN, purge).await("<end>OK");
        cluster.publish("chat:requests", "second");

        node.rpc("Deletion/DeleteMessages", ANN, purge).await("<end>OK");
        cluster.asRoot("Messaging/History", "channel: 'chat:requests'").await("second");
        cluster.asRoot("Deletion/DeleteMessages", purge);

        AccessProbe history = cluster.asRoot("Messaging/History", "channel: 'chat:requests'");
        assertFalse(history.has("second"), history::toString);
    }

    @Test
    void aDeletionWithoutAnOwnerCountsForEveryRetry() {
        String purge = "channel: 'chat:jobs' all: true request_id: 'job-1'";
        cluster.publish("chat:jobs", "first");
        node.rpc("Deletion/DeleteMessages", token("services", "worker-1", AccessCluster.caps()), purge)
                .await("<end>OK");
        cluster.publish("chat:jobs", "second");

        for (String sender : List.of(token("services", "worker-2", AccessCluster.caps()), ANN)) {
            node.rpc("Deletion/DeleteMessages", sender, purge).await("<end>OK");
        }

        cluster.asRoot("Messaging/History", "channel: 'chat:jobs'").await("second");
    }

    @Test
    void theIdOfAUsersNoticeIsTheirsAndThatOfAHookIsShared() {
        node.rpc("Deletion/DeleteMessages", ANN, "channel: 'chat:purged' all: true notice {message_id: 'a'}")
                .await("notice_serial: 1");
        cluster.asRoot("ServerApi/Publish", "channel: 'chat:purged' data: '1' idempotency_key: 'a'")
                .await("offset: 2");

        String once = publishing("hooked:once", "\"once\"").replace("payload", "message_id: 'a' payload");
        node.rpc("Messaging/Publish", ANN, once).await("<end>OK");
        node.rpc("Messaging/Publish", token("users", "bob"), once).await("duplicate: true");
    }

    @Test
    void theBackendsUnsubscribeEndsTheApprovalOfAUserWhoIsNotSubscribed() {
        node.rpc("Changes/CountUnread", ANN, "channels: 'hooked:left'").await("<end>OK");
        cluster.asRoot("ServerApi/Unsubscribe", "user: 'ann' channel: 'hooked:left'");
        node.rpc("Changes/CountUnread", ANN, "channels: 'hooked:left'").await("<end>OK");

        assertEquals(2, cluster.backend.asked("subscribe", "hooked:left").size());
    }

    @Test
    void theBackendsUnsubscribeAndDisconnectReachAUsersStreams() {
        String dee = token("users", "dee");
        String room = "channel: 'hooked:kick'";
        try (AccessProbe session = node.rpc("Messaging/Session", dee, HELLO, "subscribe {" + room + "}");
                AccessProbe stream = cluster.storage.rpc("Messaging/Subscribe", dee, room);
                AccessProbe watch =
                        node.rpc("Presence/Attend", dee, "hello {secret: '0123456789abcdef'}", "watch {" + room + "}");
                AccessProbe pattern = node.rpc("Patterns/SubscribePattern", dee, "pattern: 'chat:kick*'")) {
            List.of(session, stream, watch, pattern).forEach(each -> each.await("subscribed|answer|started"));
            cluster.asRoot("ServerApi/Unsubscribe", "user: 'dee' " + room);
            List.of(session, stream, watch).forEach(each -> each.await("the backend has ended"));
            session.send(publishing("chat:kick", "still")).await("runs");
            pattern.await("still");

            cluster.asRoot("ServerApi/Disconnect", "user: 'dee'");
            List.of(session, pattern).forEach(each -> each.await("<end>UNAUTHENTICATED the backend"));
        }
    }

    @Test
    void unsubscribeEndsAFeedAPatternOfOneChannelAndEverySpellingOfTheName() {
        String fay = token("users", "fay");
        try (AccessProbe feed = node.http("/events?channel=chat:left", fay, "");
                AccessProbe other = node.http("/events?channel=chat:stays", fay, "");
                AccessProbe pattern = node.rpc("Patterns/SubscribePattern", fay, "pattern: 'chat:left'");
                EdgeClient ann = new EdgeClient(node.server.edgeAddress().orElseThrow())) {
            List.of(feed, other, pattern).forEach(each -> each.await("event: ?open|started"));
            cluster.asRoot("ServerApi/Unsubscribe", "user: 'fay' channel: 'chat:left'");
            List.of(feed, pattern).forEach(each -> each.await("the backend has ended"));
            cluster.publish("chat:stays", "still");
            other.await("still");
            cluster.asRoot("ServerApi/Disconnect", "user: 'fay'");
            other.await("<end>");

            ann.ask("connect", "{\"token\":\"" + AccessCluster.bare(ANN) + "\"}");
            subscribe(ann, "$other:spelled", "'allow':['history']");
            assertEquals(List.of("history"), allowed(ann, "$other:spelled"));
            cluster.asRoot("ServerApi/Unsubscribe", "user: 'ann' channel: 'other:$spelled'");
            assertEquals(List.of(), allowed(ann, "$other:spelled"));
        }
    }

    @Test
    void theBackendPicksAUsersStreamByTheIdThatItsHookWasTold() {
        String gil = token("users", "gil");
        try (AccessProbe first = node.rpc("Messaging/Subscribe", gil, "channel: 'hooked:one'");
                AccessProbe second = node.rpc("Messaging/Subscribe", gil, "channel: 'hooked:two'");
                AccessProbe third = node.rpc("Messaging/Subscribe", gil, "channel: 'hooked:three'")) {
            List.of(first, second, third).forEach(each -> each.await("subscribed"));

            cluster.asRoot("ServerApi/Disconnect", "user: 'gil' client: '" + clientOf("hooked:one") + "'");
            first.await("<end>UNAUTHENTICATED");
            cluster.publish("hooked:two", "spared");
            second.await("spared");
            cluster.asRoot("ServerApi/Disconnect", "user: 'gil' whitelist: '" + clientOf("hooked:three") + "'");
            second.await("<end>UNAUTHENTICATED");
            cluster.publish("hooked:three", "spared");
            third.await("spared");

            cluster.asRoot(
                    "ServerApi/Refresh",
                    "user: 'gil' expire_at: " + (Instant.now().getEpochSecond() + 2));
            third.await("<end>UNAUTHENTICATED");
        }
    }

    @ParameterizedTest
    @CsvSource({"/events?channel=chat:race", "/connection/uni_sse"})
    void aRevocationWhileTheConnectHookDecidesCoversItsApproval(String route) {
        try (AccessProbe racer = route.contains("uni_")
                ? node.connect(route, "user=racer", "chat:race")
                : node.http(route, "user=racer", "")) {
            racer.await("<end>|HTTP/1.1 401");
        }
    }

    @ParameterizedTest
    @CsvSource({"Disconnect, ''", "Unsubscribe, channel: 'hooked:silent-still'"})
    void theBackendReachesASessionThatIsStillConnecting(String method, String more) {
        int before = cluster.backend.asked("subscribe", "hooked:silent-still").size();
        try (AccessProbe session = node.connect("/connection/uni_sse", token("users", "hal"), "hooked:silent-still")) {
            eventually(
                    "asked",
                    () -> cluster.backend
                                    .asked("subscribe", "hooked:silent-still")
                                    .size()
                            > before);

            cluster.asRoot("ServerApi/" + method, "user: 'hal' " + more);

            session.await("force (dis|re)connect");
        }
    }

    @Test
    void noMessageThatIsPublishedAfterADisconnectReachesTheStream() {
        for (int round = 0; round < 5; round++) {
            try (AccessProbe stream = node.rpc("Messaging/Subscribe", token("users", "ida"), "channel: 'chat:after'")) {
                stream.await("subscribed");
                cluster.asRoot("ServerApi/Disconnect", "user: 'ida'");
                cluster.publish("chat:after", "secret");

                stream.await("<end>UNAUTHENTICATED");
                assertFalse(stream.has("secret"), stream::toString);
            }
        }
    }

    @Test
    void anUnsubscribeWhileTheHookDecidesAlsoStopsARead() {
        cluster.publish("hooked:overtaken", "secret");

        try (AccessProbe read = node.rpc("Messaging/History", token("users", "jo"), "channel: 'hooked:overtaken'")) {
            read.await("access has just changed");
        }
    }

    @Test
    void aSubscribeOrderWaitsForTheConnectResult() {
        try (AccessProbe session = node.connect("/connection/uni_sse", token("users", "kim"), "hooked:early")) {
            session.await("(?s)connect.*chat:added");
        }
    }

    private static String clientOf(String channel) {
        return cluster.backend.asked("subscribe", channel).get(0).text("/client");
    }

    @Test
    void aMarkerAndACountMayFollowASubscriptionByTokenUntilTheHookRefuses() {
        cluster.publish("hooked:staff", "1");
        String pass = AccessCluster.bare(token("users", "cy", "'channel':'hooked:staff'"));
        try (AccessProbe socket = node.connect("/connection/websocket", token("users", "cy"), "")) {
            socket.await("connect");
            socket.send("{'id':2,'subscribe':{'channel':'hooked:staff','token':'" + pass + "'}}");
            socket.send("{'id':3,'unsubscribe':{'channel':'hooked:staff'}}").await(":3,.unsubscribe");
            socket.send(rpc(4, "publish", "'channel':'hooked:staff','change':{'kind':'read','target':1}"))
                    .await(":4,.rpc");
            socket.send(rpc(5, "unread", "'channels':['hooked:staff']")).await(":5,.rpc");
            socket.send(rpc(6, "folded_history", "'channel':'hooked:staff'")).await(":6,.error");
            socket.send(rpc(7, "unread", "'channels':['hooked:staff']")).await(":7,.error");
        }
    }

    @Test
    void theHooksTagsFollowAnEditAndThePublishersHeadersStay() {
        String edit = publishing("hooked:tags", "\"%s\"").replace("payload", "change {kind: 1 target: TARGET} payload");
        String page = "channel: 'hooked:tags' limit: 1 before: ";
        node.rpc("Messaging/Publish", ANN, publishing("hooked:tags", "\"darn\""))
                .await("<end>OK");
        cluster.asRoot("ServerApi/Publish", "channel: 'hooked:tags' data: '1' user: 'ann' tags {key: 'thread'}");
        for (int target = 1; target <= 2; target++) {
            for (String word : List.of("fine", "darn", "fine")) {
                node.rpc(
                                "Messaging/Publish",
                                ANN,
                                edit.replace("TARGET", "" + target).formatted(word))
                        .await("<end>OK");
                AccessProbe folded = cluster.asRoot("Changes/FoldedHistory", page + (target + 1));
                assertEquals(word.equals("darn"), folded.has("moderated"), folded::toString);
                assertEquals(target == 2, folded.has(" headers . key: .thread"), folded::toString);
            }
        }
    }

    @Test
    void aModeratorsEditIsAuditedAtEveryPortWithoutItsText() {
        cluster.publish("chat:audited", "1");
        String change = "change {kind: %s target: 1 moderator: true}";
        node.rpc(
                        "Messaging/Publish",
                        ANN,
                        publishing("chat:audited", "secret").replace("payload", change.formatted(1) + " payload"))
                .await("<end>OK");
        cluster.asRoot("ServerApi/Publish", "channel: 'chat:audited' data: 'secret' " + change.formatted("'edit'"));
        try (AccessProbe socket = node.connect("/connection/websocket", token("users", "bob"), "")) {
            socket.await("connect");
            socket.send(
                            rpc(
                                    2,
                                    "publish",
                                    "'channel':'chat:audited','data':'secret','change':{'kind':'edit','target':1,'moderator':true}"))
                    .await("offset");
        }
        for (String actor : List.of("sub:ann", "root", "sub:bob")) {
            Eventually.eventually(() -> {
                AccessProbe audit = cluster.asRoot("Audit/ReadAudit", "action: 'message.edit' actor: '" + actor + "'");
                audit.await("chat:audited.*serial=1.*SUCCEEDED");
                assertFalse(audit.has("secret"), audit::toString);
            });
        }
    }

    @Test
    void unreadCountsReuseApprovalsAndOneRefusalRefusesTheCall() {
        String rooms = IntStream.range(0, 20)
                .mapToObj(i -> "channels: 'hooked:count" + i + "' ")
                .collect(Collectors.joining());
        node.rpc("Changes/CountUnread", ANN, rooms).await("<end>OK");
        node.rpc("Changes/CountUnread", ANN, rooms).await("<end>OK");
        denied("Changes/CountUnread", rooms + "channels: 'hooked:staff'");
        assertEquals(1, cluster.backend.asked("subscribe", "hooked:count19").size());

        node.rpc("Messaging/History", ANN, "channel: 'hooked:count19'").await("<end>OK");
        node.rpc("Changes/CountUnread", token("users", "bob"), rooms).await("<end>OK");
        assertEquals(3, cluster.backend.asked("subscribe", "hooked:count19").size());
    }

    @Test
    void aSubscribersReadsAndMarkersAskNoHook() {
        cluster.publish("hooked:open", "1");
        try (AccessProbe socket = node.connect("/connection/websocket", ANN, "")) {
            socket.await("connect");
            socket.send("{'id':2,'subscribe':{'channel':'hooked:open'}}");
            socket.send(rpc(3, "folded_history", "'channel':'hooked:open'")).await("publications");
            socket.send(rpc(4, "publish", "'channel':'hooked:open','change':{'kind':'read','target':1}"))
                    .await("\"id\":4,\"rpc\"");
        }
        assertEquals(1, cluster.backend.asked("subscribe", "hooked:open").size());
    }

    private static String rpc(int id, String method, String fields) {
        return "{'id':" + id + ",'rpc':{'method':'skein." + method + "','data':{" + fields + "}}}";
    }

    @Test
    void nothingPassesThatTheHookCannotSee() {
        for (String field : List.of("key: 'k'", "ttl_ms: 5000", "headers {key: 'moderated'}")) {
            node.rpc("Messaging/Publish", ANN, publishing("hooked:a", "1").replace("payload", field + " payload"))
                    .await("INVALID_ARGUMENT");
        }
        node.rpc(
                        "Messaging/Publish",
                        ANN,
                        publishing("chat:a", "1").replace("payload", "headers {key: 'skein-edge-info'} payload"))
                .await("INVALID_ARGUMENT");
        denied("Presence/Attend", "hello {secret: '0123456789abcdef'}", "enter {channel: 'hooked:a' data: '1'}");
    }

    @Test
    void demandAndUnsubscribeMayOvertakeTheHook() {
        try (AccessProbe session = node.rpc(
                "Messaging/Session",
                ANN,
                HELLO,
                "subscribe {channel: 'hooked:silent'}",
                "unsubscribe {}",
                "subscribe {channel: 'hooked:ready' start {serial: 1}}",
                "demand {messages: 1}")) {
            session.await("subscription_closed.*payload");
        }
    }

    @Test
    void theHookIsAskedAgainWhenItsApprovalExpires() {
        node.rpc("Messaging/Subscribe", ANN, "channel: 'hooked:brief'")
                .await("subscribed.*<end>PERMISSION_DENIED.*no longer");
    }

    @Test
    void aServicesStreamCannotContinueWithAUsersToken() {
        node.rpc("Messaging/Session", token("services", "ann"), HELLO, "refresh {authorization: '" + ANN + "'}")
                .await("<end>UNAUTHENTICATED");
    }

    @Test
    void aSubscriptionTokenGrantsWhatItNamesOnItsChannelUntilItIsRevoked() {
        try (EdgeClient ann = new EdgeClient(node.server.edgeAddress().orElseThrow())) {
            ann.ask("connect", "{\"token\":\"" + AccessCluster.bare(ANN) + "\"}");
            subscribe(ann, "other:$all", "'allow':['history','publish','presence']");
            subscribe(ann, "other:$read", "'allow':['history']");
            subscribe(ann, "other:$none", "'info':1");

            assertEquals(List.of("history", "publish", "presence"), allowed(ann, "other:$all"));
            assertEquals(List.of("history"), allowed(ann, "other:$read"));
            assertEquals(List.of(), allowed(ann, "other:$none"));
            assertEquals(List.of(), allowed(ann, "other:room"));
            assertTrue(subscribe(ann, "other:$bad", "'allow':['admin']")
                    .at("/error/message")
                    .asString()
                    .contains("allow: admin"));

            ann.ask("unsubscribe", "{\"channel\":\"other:$read\"}");
            assertEquals(List.of(), allowed(ann, "other:$read"));
            cluster.asRoot("Admin/RevokeTokens", "revocation {token_id: 'other:$all'}");
            assertEquals("other:$all", ann.push("unsubscribe").path("channel").asString());
            assertEquals(List.of(), allowed(ann, "other:$all"));
        }
    }

    @Test
    void aNewerTokenWithoutPresenceEndsJoinEvents() {
        try (EdgeClient ann = new EdgeClient(node.server.edgeAddress().orElseThrow())) {
            ann.ask("connect", "{\"token\":\"" + AccessCluster.bare(ANN) + "\"}");
            subscribe(ann, "other:lost", "'allow':['presence']");
            subscribe(ann, "other:kept", "'allow':['presence']");
            ann.push(push -> push.has("join") && push.path("channel").asString().equals("other:kept"));
            String narrower = AccessCluster.bare(token("users", "ann", "'channel':'other:lost'"));
            ann.ask("sub_refresh", "{\"channel\":\"other:lost\",\"token\":\"" + narrower + "\"}");

            try (AccessProbe other = node.rpc(
                    "Presence/Attend", ROOT, "hello {secret: '0123456789abcdef'}", "enter {channel: 'other:lost'}")) {
                other.await("answer");
                other.send("enter {channel: 'other:kept'}");
                assertEquals(
                        "other:kept",
                        ann.push(push -> push.at("/join/info/user").asString().equals("root"))
                                .path("channel")
                                .asString());
            }
        }
    }

    @Test
    void aKeyThatRevokesItselfGetsItsResponse() {
        String key = cluster.key("admin");
        node.rpc("Admin/RevokeKey", key, "id: '" + AccessCluster.bare(key).replaceFirst("\\..*", "'"))
                .await("existed: true<end>OK");
    }

    @Test
    void capsMayBeJsonTextAndNameAnyChannel() {
        String caps = "[{'channels':'other:grün a/*','permissions':['subscribe']}]".replace("'", "\\'");
        cluster.publish("other:grün a/1", "found");
        try (AccessProbe pattern = node.rpc(
                "Patterns/SubscribePattern",
                token("users", "ann", "'caps':'" + caps + "'"),
                "pattern: 'other:grün a/*' earliest: true")) {
            pattern.await("found");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:1, /console, 200",
        "[::1]:1, /console, 200",
        "Chat.App.Example.:443, /console, 200",
        "other.example, /ready, 200",
        "other.example, /console, 403",
        "other.example, /events?channel=chat:a, 403",
        "127.0.0.1.other.example, /poll?channel=chat:a, 403",
        "a.app.example.other.example, /console/state, 403"
    })
    void theGatewayRespondsOnlyUnderItsHostNames(String host, String target, String status) {
        try (AccessProbe request =
                new AccessProbe.Http(cluster.storage.httpPort(), target, List.of("Host: " + host), "")) {
            assertEquals(status, request.await("HTTP/1.1 (\\d{3})").group(1));
        }
    }

    private static JsonNode subscribe(EdgeClient client, String channel, String claim) {
        String token =
                AccessCluster.bare(token("users", "ann", "'channel':'%1$s','jti':'%1$s'".formatted(channel), claim));
        return client.ask("subscribe", "{\"channel\":\"" + channel + "\",\"token\":\"" + token + "\"}");
    }

    private static List<String> allowed(EdgeClient client, String channel) {
        return Stream.of("history", "publish", "presence")
                .filter(command -> client.ask(command, "{\"channel\":\"" + channel + "\",\"data\":1}")
                        .has(command))
                .toList();
    }

    private static void denied(String method, String... requests) {
        try (AccessProbe call = node.rpc(method, ANN, requests)) {
            call.await("PERMISSION_DENIED");
        }
    }
}
