package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.DeleteGroupRequest;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.proto.admin.v1.DescribeGroupRequest;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.GroupWorker;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.ListGroupsRequest;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.ResumeGroupRequest;
import dev.skein.proto.admin.v1.UpdateWebhookRequest;
import dev.skein.proto.admin.v1.WebhookSpec;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.HistoryRequest;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.server.WebhookReceiver.Request;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three regions send to one receiver. The group {@code x} reads {@code x.*} and posts to {@code /hooks/x}. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WebhookIT {
    private static WebhookReceiver receiver;
    private static List<SkeinServer> nodes;
    /** To the node of the region that no test stops. */
    private static ManagedChannel channel;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        receiver = new WebhookReceiver();
        nodes = new ArrayList<>(new TestNodes(directory, "[{name: default, shards: 2}]", "us", "eu", "ap")
                .withUniqueNames()
                .withNodeOptions("  webhooks: {allow: ['" + receiver.url("/hooks") + "']}\n")
                .startAll());
        channel = NettyChannelBuilder.forTarget(nodes.get(1).clientAddress())
                .usePlaintext()
                .build();
        eventually(() -> groups().listGroups(ListGroupsRequest.getDefaultInstance()));
    }

    @AfterAll
    static void stop() {
        channel.shutdownNow();
        TestNodes.stopAll(nodes);
        receiver.close();
    }

    @Test
    void sendsSignedBatchesWithEachChannelInOrder() {
        for (String room : List.of("a", "b", "c")) {
            publish("batches." + room, texts(room, 1, 25));
        }
        GroupSpec.Builder spec = webhook("batches");
        spec.getWebhookBuilder().setBatchMessagesMax(10);
        String secret = create(spec);

        awaitDelivered("batches", 75);

        for (String room : List.of("a", "b", "c")) {
            assertEquals(texts(room, 1, 25), received("batches", room));
        }
        List<Request> requests = receiver.requests("/hooks/batches");
        assertTrue(requests.stream().allMatch(request -> request.isSignedWith(secret)));
        assertFalse(requests.get(0).isSignedWith("whsec_" + "A".repeat(32)));
        assertEquals("application/json", requests.get(0).header("Content-Type"));
        assertTrue(requests.stream().allMatch(request -> request.messages().size() <= 10));
        assertTrue(requests.stream().anyMatch(request -> request.messages().size() > 1));
    }

    @Test
    void aRefusedMessageBecomesOneDeadLetterAndItsBatchIsDelivered() {
        receiver.on("/hooks/poison", (request, exchange) -> {
            exchange.sendResponseHeaders(request.texts().contains("a2") ? 422 : 200, -1);
        });
        publish("poison.a", texts("a", 1, 3));
        create(webhook("poison").setDeadLetterChannel("dead.poison").setAttemptsMax(3));

        awaitDelivered("poison", 3);

        List<StoredMessage> letters = history("dead.poison");
        assertEquals(1, letters.size());
        assertEquals("a2", letters.get(0).getBody().getPayload().toStringUtf8());
        assertTrue(letters.get(0).toString().contains("HTTP 422"), letters::toString);
        List<Request> attempts = receiver.requests("/hooks/poison").stream()
                .filter(request -> request.texts().equals(List.of("a2")))
                .toList();
        assertEquals(Set.of("1", "2", "3"), headers(attempts, "skein-delivery-count"));
        assertEquals(1, headers(attempts, "webhook-id").size());
    }

    @Test
    void aRedirectIsAFailureAndIsNotFollowed() {
        receiver.on("/hooks/redirect", (request, exchange) -> {
            exchange.getResponseHeaders().set("Location", receiver.url("/hooks/moved"));
            exchange.sendResponseHeaders(307, -1);
        });
        publish("redirect.a", texts("a", 1, 1));
        create(webhook("redirect").setDeadLetterChannel("dead.redirect").setAttemptsMax(1));

        awaitDeadLetter("dead.redirect", "HTTP 307");

        assertEquals(List.of(), receiver.requests("/hooks/moved"));
    }

    @Test
    void aResponseThatNeverEndsTimesOut() {
        receiver.on("/hooks/slow", (request, exchange) -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
            new CountDownLatch(1).await();
        });
        publish("slow.a", texts("a", 1, 1));
        GroupSpec.Builder spec =
                webhook("slow").setDeadLetterChannel("dead.slow").setAttemptsMax(1);
        spec.getWebhookBuilder().setTimeoutMs(100);
        create(spec);

        awaitDeadLetter("dead.slow", "no response within 100ms");
    }

    @Test
    void aSuccessWithALargeBodyCounts() {
        receiver.on("/hooks/large", (request, exchange) -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(new byte[1 << 20]);
        });
        publish("large.a", texts("a", 1, 1));
        create(webhook("large"));

        awaitDelivered("large", 1);
    }

    @Test
    void gonePausesTheGroupUntilItIsResumedWithANewUrlAndSecret() {
        receiver.on("/hooks/gone", (request, exchange) -> exchange.sendResponseHeaders(410, -1));
        publish("gone.a", texts("a", 1, 2));
        create(webhook("gone").setDeadLetterChannel("dead.gone").setAttemptsMax(1));
        eventually("the group is paused and left", () -> {
            GroupDescription group = describe("gone");
            return group.getGroup().getPaused() && group.getWorkerCount() == 0;
        });
        eventually(() -> assertTrue(audit().contains("status=410")));

        String secret = "whsec_" + "B".repeat(32);
        groups().updateWebhook(UpdateWebhookRequest.newBuilder()
                .setName("gone")
                .setWebhook(WebhookSpec.newBuilder()
                        .setUrl(receiver.url("/hooks/back"))
                        .setSecret(secret))
                .build());
        // A node that was still to see the first response may pause the group once more.
        eventually("the new URL has the messages", () -> {
            groups().resumeGroup(ResumeGroupRequest.newBuilder().setName("gone").build());
            return received("back", "a").equals(texts("a", 1, 2));
        });

        assertTrue(receiver.requests("/hooks/back").get(0).isSignedWith(secret));
        assertFalse(audit().contains(secret));
        assertEquals(List.of(), history("dead.gone"));
    }

    @Test
    void aDeletionRemovesMessagesFromABatchThatANodeHolds() {
        receiver.on("/hooks/purge", (request, exchange) -> {
            exchange.getResponseHeaders().set("Retry-After", "60");
            exchange.sendResponseHeaders(request.texts().contains("a1") ? 500 : 204, -1);
        });
        publish("purge.a", texts("a", 1, 5));
        GroupSpec.Builder spec = webhook("purge");
        spec.getWebhookBuilder().setBatchMessagesMax(2);
        create(spec);
        eventually("the first batch is sent", () -> !received("purge", "a").isEmpty());

        patient(DeletionGrpc.newBlockingStub(channel))
                .deleteMessages(DeleteMessagesRequest.newBuilder()
                        .setChannel("purge.a")
                        .setBeforeSerial(5)
                        .build());

        eventually("the last message is sent", () -> received("purge", "a").contains("a5"));
        List<String> sent = received("purge", "a");
        assertFalse(sent.contains("a3") || sent.contains("a4"), sent::toString);
    }

    @Test
    void neitherTooManyRequestsNorATooLargeBatchUsesAnAttempt() {
        AtomicInteger requests = new AtomicInteger();
        receiver.on("/hooks/limits", (request, exchange) -> {
            int status = request.messages().size() > 5 ? 413 : 204;
            exchange.sendResponseHeaders(requests.incrementAndGet() <= 3 ? 429 : status, -1);
        });
        publish("limits.a", texts("a", 1, 20));
        create(webhook("limits").setDeadLetterChannel("dead.limits").setAttemptsMax(1));

        awaitDelivered("limits", 20);

        assertEquals(List.of(), history("dead.limits"));
        assertEquals(Set.of("1"), headers(receiver.requests("/hooks/limits"), "skein-delivery-count"));
    }

    @Test
    void aSuccessEndsTheBackoffOfAnotherChannel() {
        failForAnHour("outage");

        publish("outage.b", texts("b", 1, 1));

        awaitDelivered("outage", 2);
    }

    @Test
    void aNewUrlEndsTheBackoffAndBothSecretsSignAfterARotation() {
        String previous = failForAnHour("rotation");
        String secret = "whsec_" + "C".repeat(32);

        String response = groups().updateWebhook(UpdateWebhookRequest.newBuilder()
                        .setName("rotation")
                        .setWebhook(WebhookSpec.newBuilder()
                                .setUrl(receiver.url("/hooks/rotated"))
                                .setSecret(secret))
                        .build())
                .toString();

        eventually(
                "the new URL has the message", () -> !received("rotated", "a").isEmpty());
        Request request = receiver.requests("/hooks/rotated").get(0);
        assertTrue(request.isSignedWith(previous) && request.isSignedWith(secret));
        assertFalse((response + describe("rotation") + audit()).contains(previous));
    }

    @Test
    void onlyTheCreationShowsTheSecret() {
        String secret = create(webhook("secret")).substring("whsec_".length(), 20);

        eventually(() -> assertTrue(audit().contains("/hooks/secret")));
        assertFalse(audit().contains(secret));
        assertFalse(describe("secret").toString().contains(secret));
        assertFalse(groups().listGroups(ListGroupsRequest.getDefaultInstance())
                .toString()
                .contains(secret));
    }

    @Test
    void aUrlOutsideTheAllowListIsRefusedAtCreation() {
        GroupSpec.Builder spec = webhook("outside");
        spec.getWebhookBuilder().setUrl(receiver.url("/other"));

        StatusRuntimeException refusal = assertThrows(StatusRuntimeException.class, () -> create(spec));

        assertEquals(Status.Code.INVALID_ARGUMENT, refusal.getStatus().getCode());
        assertTrue(refusal.getMessage().contains("node.webhooks.allow"), refusal::getMessage);
    }

    @Test
    void deletingTheGroupRemovesItsMetrics() {
        create(webhook("deleted"));
        eventually("every node has metrics", () -> nodes.stream().allMatch(WebhookIT::measuresDeletedGroup));

        groups().deleteGroup(DeleteGroupRequest.newBuilder().setName("deleted").build());

        eventually("no node has metrics", () -> nodes.stream().noneMatch(WebhookIT::measuresDeletedGroup));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void continuesAfterTheHomeRegionIsLostDuringRequests() {
        CountDownLatch lost = new CountDownLatch(1);
        receiver.on("/hooks/region", (request, exchange) -> {
            lost.await();
            exchange.sendResponseHeaders(204, -1);
        });
        GroupSpec.Builder spec = webhook("region").setLeaseMs(5_000);
        spec.getWebhookBuilder().setBatchMessagesMax(2).setTimeoutMs(4_000);
        create(spec);
        eventually(() -> assertEquals(
                3,
                describe("region").getWorkersList().stream()
                        .map(GroupWorker::getNode)
                        .distinct()
                        .count()));
        List<String> rooms = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        rooms.forEach(room -> publish("region." + room, texts(room, 1, 5)));
        eventually(
                "a request is in progress",
                () -> !receiver.requests("/hooks/region").isEmpty());

        nodes.remove(0).closeAtOnce();
        lost.countDown();
        rooms.forEach(room -> publish("region." + room, texts(room, 6, 10)));

        awaitDelivered("region", 10 * rooms.size());
        rooms.forEach(room -> assertEquals(texts(room, 1, 10), received("region", room)));
    }

    private static GroupSpec.Builder webhook(String name) {
        return GroupSpec.newBuilder()
                .setName(name)
                .setChannels("default:" + name + ".*")
                .setBackoffMinMs(10)
                .setBackoffMaxMs(50)
                .setWebhook(WebhookSpec.newBuilder().setUrl(receiver.url("/hooks/" + name)));
    }

    /** Creates a webhook whose receiver fails until one message is in backoff. Returns the secret. */
    private static String failForAnHour(String name) {
        receiver.on("/hooks/" + name, (request, exchange) -> exchange.sendResponseHeaders(503, -1));
        publish(name + ".a", texts("a", 1, 1));
        String secret = create(webhook(name).setBackoffMinMs(3_600_000).setBackoffMaxMs(3_600_000));
        eventually(() -> assertTrue(describe(name).toString().contains("HTTP 503")));
        receiver.on("/hooks/" + name, (request, exchange) -> exchange.sendResponseHeaders(204, -1));
        return secret;
    }

    /** Returns the secret. */
    private static String create(GroupSpec.Builder spec) {
        CreateGroupRequest request = CreateGroupRequest.newBuilder()
                .setSpec(spec)
                .setStart(GroupStart.newBuilder().setEarliest(true))
                .build();
        return groups().createGroup(request).getSpec().getWebhook().getSecret();
    }

    private static GroupDescription describe(String name) {
        return groups().describeGroup(
                        DescribeGroupRequest.newBuilder().setName(name).build());
    }

    private static void awaitDelivered(String name, int messages) {
        eventually(() -> {
            assertEquals(messages, receiver.texts("/hooks/" + name).size());
            GroupDescription group = describe(name);
            assertEquals(0, group.getShardsUnavailable(), group::toString);
            assertEquals(0, group.getTotal().getMessages(), group::toString);
        });
    }

    private static void awaitDeadLetter(String name, String reason) {
        eventually(() -> {
            String letters = history(name).toString();
            assertTrue(letters.contains(reason), letters);
        });
    }

    private static List<String> received(String name, String room) {
        return receiver.texts("/hooks/" + name).stream()
                .filter(text -> text.startsWith(room))
                .toList();
    }

    private static Set<String> headers(List<Request> requests, String name) {
        return requests.stream().map(request -> request.header(name)).collect(Collectors.toSet());
    }

    private static boolean measuresDeletedGroup(SkeinServer node) {
        return node.metrics().getNames().contains("webhook.messages{group=deleted}");
    }

    private static List<String> texts(String room, int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(i -> room + i).toList();
    }

    /** The message ids make it safe to repeat during an election. */
    private static void publish(String name, List<String> texts) {
        PublishRequest.Builder request = PublishRequest.newBuilder();
        ChannelMessages.Builder messages = request.getPublishBuilder()
                .getSectionBuilder()
                .addChannelsBuilder()
                .setChannel("default:" + name);
        texts.forEach(text -> messages.addMessages(
                MessageBody.newBuilder().setMessageId(name + text).setPayload(ByteString.copyFromUtf8(text))));
        eventually(() -> patient(MessagingGrpc.newBlockingStub(channel)).publish(request.build()));
    }

    private static List<StoredMessage> history(String name) {
        return patient(MessagingGrpc.newBlockingStub(channel))
                .history(HistoryRequest.newBuilder()
                        .setChannel("default:" + name)
                        .build())
                .getMessagesList();
    }

    private static String audit() {
        return patient(AuditGrpc.newBlockingStub(channel))
                .readAudit(ReadAuditRequest.getDefaultInstance())
                .toString();
    }

    private static GroupsGrpc.GroupsBlockingStub groups() {
        return patient(GroupsGrpc.newBlockingStub(channel));
    }

    private static <S extends AbstractStub<S>> S patient(S stub) {
        return stub.withWaitForReady().withDeadlineAfter(30, TimeUnit.SECONDS);
    }
}
