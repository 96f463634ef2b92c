package dev.skein.server.consumer.webhook;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.WebhookSpec;
import dev.skein.proto.client.v1.Deliveries;
import dev.skein.proto.client.v1.Delivery;
import dev.skein.proto.client.v1.Rejection;
import dev.skein.proto.client.v1.Settle;
import dev.skein.server.config.SigningKey;
import dev.skein.server.config.allow.AllowList;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.runtime.outbound.BackendClient;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A worker on a manual clock, without a network. {@code a1} stands for serial 1 of the channel {@code a}. */
class WebhookWorkerTest {
    private static final String URL = "https://app.example/hooks";
    private static final int LEASE_MILLIS = 30_000;

    private final ManualLoop loop = new ManualLoop();
    private final GroupSpec.Builder spec = GroupSpec.newBuilder()
            .setName("push")
            .setLeaseMs(LEASE_MILLIS)
            .setBackoffMinMs(1_000)
            .setBackoffMaxMs(60_000)
            .setWebhook(WebhookRules.accept(
                    WebhookSpec.newBuilder()
                            .setUrl(URL)
                            .setBatchMessagesMax(3)
                            .setConcurrency(2)
                            .build(),
                    List.of(URL)));
    private final List<Call> calls = new ArrayList<>();
    private final List<ConsumerGroup> paused = new ArrayList<>();
    private RequestSlots slots = new RequestSlots(64);
    private List<String> allow = List.of(URL);

    @Test
    void aChannelIsInOneRequestAtATimeWhileOthersRunInParallel() {
        Group group = new Group();
        group.deliver("a1", "a2", "a3", "a4", "b1", "c1");
        group.deliver("d1");
        assertEquals(List.of("a1 a2 a3", "b1 c1"), sent());

        respond(1, 204);
        assertEquals(List.of("a1 a2 a3", "b1 c1", "d1"), sent());
        respond(0, 200);

        assertEquals(List.of("a1 a2 a3", "b1 c1", "d1", "a4"), sent());
        assertEquals(List.of("ack b1 c1", "ack a1 a2 a3"), group.settled);
    }

    @Test
    void anUnorderedGroupSendsOneChannelInParallel() {
        spec.setUnordered(true);
        new Group().deliver("a1", "a2", "a3", "a4");

        assertEquals(List.of("a1 a2 a3", "a4"), sent());
    }

    @Test
    void aBatchEndsAtItsByteLimitAndALargerMessageGoesAlone() {
        Group group = new Group();
        group.payloadBytes = Backlog.BATCH_BYTES_MAX / 2 - 100;
        group.deliver("a1", "a2", "a3");
        group.payloadBytes = Backlog.BATCH_BYTES_MAX;
        group.deliver("b1", "b2");

        assertEquals(List.of("a1 a2", "b1"), sent());
    }

    @Test
    void creditReturnsWithWhatIsSettledOrRevoked() {
        Group group = new Group();
        assertEquals(12, group.credit);
        group.deliver("a1", "a2", "a3", "a4", "a5");
        assertEquals(7, group.credit);

        group.revoke("a5");
        respond(0, 200);

        assertEquals(11, group.credit);
    }

    @Test
    void aFailedBatchIsRepeatedWithItsIdAndANewSignature() {
        Group group = new Group();
        group.deliver("a1", "b1");
        respond(0, 500);
        group.deliver("a2");
        loop.advance(999);
        assertEquals(1, calls.size());

        loop.advance(1);
        respond(1, 200);

        assertEquals(List.of("a1 b1", "a1 b1", "a2"), sent());
        assertEquals(header(0, "webhook-id"), header(1, "webhook-id"));
        assertArrayEquals(calls.get(0).request().body(), calls.get(1).request().body());
        assertNotEquals(header(0, "webhook-timestamp"), header(1, "webhook-timestamp"));
        assertNotEquals(header(0, "webhook-signature"), header(1, "webhook-signature"));
        assertEquals(List.of("ack a1 b1"), group.settled);
    }

    @Test
    void onlyTheMessageThatSpoilsABatchLosesAnAttempt() {
        Group group = new Group();
        group.deliver("a1", "a2", "b1", "a3");
        for (int call = 0; call < calls.size(); call++) {
            respond(call, sent().get(call).contains("a2") ? 400 : 200);
            loop.advance(2_000);
        }

        assertEquals(List.of("a1 a2 a3", "b1", "a1 a2 a3", "a1 a2 a3", "a1", "a2"), sent());
        assertEquals(
                List.of("ack b1", "ack a1", "reject a2 (HTTP 400)", "release a3"),
                group.settled.stream()
                        .filter(line -> !line.startsWith("extend"))
                        .toList());
    }

    @Test
    void aRedeliveredMessageGoesAlone() {
        Group group = new Group();
        group.deliver("a1", "b1#2", "c1");

        assertEquals(List.of("a1 c1", "b1"), sent());
        assertEquals("2", header(1, "skein-delivery-count"));
    }

    @Test
    void anOutageRejectsTheFirstMessageOfEachChannelAndLeavesOnlyProbes() {
        Group group = new Group();
        group.deliver("a1", "a2", "b1");
        for (int call = 0; call <= WebhookWorker.BATCH_REPEATS; call++) {
            loop.advance(2_000);
            calls.get(call).response().complete(new BackendClient.Failure("cannot connect", false));
            loop.run();
        }
        assertEquals(List.of("reject a1 (cannot connect)", "reject b1 (cannot connect)", "release a2"), group.settled);

        group.deliver("c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8", "c9");
        assertEquals("release c1 c2 c3 c4 c5 c6 c7 c8 c9", group.settled.get(3));
        assertEquals(0, group.credit);
        loop.advance(100);
        assertEquals(2, group.credit);

        group.deliver("c1");
        respond(3, 200);
        assertEquals(12, group.credit);
    }

    @Test
    void retryAfterDelaysTheMessageAndTheNextRequest() {
        Group group = new Group();
        group.deliver("a1");
        respond(0, 503, Map.of("Retry-After", List.of("5")));
        loop.advance(4_999);
        group.deliver("b1");
        loop.advance(1);
        group.deliver("b1");
        respond(1, 503, Map.of("Retry-After", List.of("Thu, 01 Jan 1970 00:10:06 GMT")));

        assertEquals(
                List.of("reject a1 (HTTP 503) for 5000", "release b1", "reject b1 (HTTP 503) for 600000"),
                group.settled);
    }

    @Test
    void retryAfterNeverShortensTheBackoff() {
        Group group = new Group();
        group.deliver("a1#4");
        group.deliver("b1");
        respond(0, 500, Map.of("Retry-After", List.of("5")));
        respond(1, 500, Map.of("Retry-After", List.of("soon")));

        assertEquals(List.of("reject a1 (HTTP 500)", "reject b1 (HTTP 500)"), group.settled);
    }

    @Test
    void goneCountsNoAttemptAndPausesTheGroup() {
        Group group = new Group();
        group.deliver("a1", "a2");
        respond(0, 410);

        assertEquals(List.of("release a1 a2"), group.settled);
        assertEquals(1, paused.size());
    }

    @Test
    void leasesAreExtendedOnlyWhileMessagesAreHeld() {
        Group group = new Group();
        group.deliver("a1");
        loop.advance(LEASE_MILLIS - 1);
        respond(0, 200);
        loop.advance(10 * LEASE_MILLIS);

        assertEquals(List.of("extend a1", "extend a1", "ack a1"), group.settled);
    }

    @Test
    void aRedeliveryWaitsForTheRequestOfItsRevokedLease() {
        Group group = new Group();
        group.deliver("a1", "a2", "a3", "a4");
        group.revoke("a1", "a2", "a3", "a4");
        group.deliver("a1", "a2");
        assertEquals(1, calls.size());

        respond(0, 500);

        assertEquals(List.of("a1 a2 a3", "a1 a2"), sent());
        assertEquals(List.of(), group.settled);
    }

    @Test
    void aBatchThatHasLostALeaseIsNotRepeated() {
        Group group = new Group();
        group.deliver("a1", "b1");
        respond(0, 500);
        group.revoke("a1");
        loop.advance(5_000);

        assertEquals(List.of("a1 b1", "b1"), sent());
    }

    @Test
    void stoppingSettlesTheRequestsInProgressAndReleasesTheRest() {
        Group group = new Group();
        group.deliver("a1", "a2", "a3", "a4", "b1");
        group.deliver("c1");
        respond(1, 200);
        group.deliver("d1");

        group.worker.stop();
        respond(2, 200);
        assertFalse(group.left);
        respond(0, 200);

        assertEquals(List.of("ack b1", "release d1", "ack c1", "ack a1 a2 a3", "release a4"), group.settled);
        assertTrue(group.left);
    }

    @Test
    void webhooksTakeTurnsAtTheNodesLimit() {
        slots = new RequestSlots(1);
        new Group().deliver("a1#2", "b1#2", "c1#2");
        new Group().deliver("x1#2", "y1#2");
        for (int call = 0; call < calls.size(); call++) {
            assertEquals(call + 1, calls.size());
            respond(call, 200);
        }

        assertEquals(List.of("a1", "b1", "x1", "c1", "y1"), sent());
    }

    @Test
    void nothingIsSentToAUrlOutsideTheAllowList() {
        allow = List.of("https://other.example");
        Group group = new Group();
        group.deliver("a1");

        assertEquals(List.of(), calls);
        assertEquals(List.of("reject a1 (node.webhooks.allow does not match the URL)"), group.settled);
    }

    @Test
    void aRemovedMessageIsNeitherSentNorRepeatedAndKeepsItsLeaseDuringItsRequest() {
        Group group = new Group();
        group.deliver("a1", "b1");
        group.deliver("a2");

        group.remove("a1", "a2");
        assertEquals(Map.of("a2", 0L), group.delaysMillis);
        respond(0, 500);
        loop.advance(5_000);

        assertEquals(Map.of("a1", 0L, "a2", 0L), group.delaysMillis);
        assertEquals(List.of("a1 b1", "b1"), sent());
    }

    @Test
    void tooManyRequestsUsesNoAttemptAndLowersTheConcurrencyForAWhile() {
        Group group = new Group();
        group.deliver("a1");
        respond(0, 429, Map.of("Retry-After", List.of("5")));
        Stream.of("b1", "c1", "d1", "e1").forEach(group::deliver);
        loop.advance(4_999);
        assertEquals(List.of("a1"), sent());

        loop.advance(1);
        assertEquals(List.of("a1", "b1 c1 d1"), sent());
        assertEquals(List.of(), group.settled);
        assertTrue(group.delaysMillis.get("a1") >= 5_000);

        for (int call = 1; call <= 8; call++) {
            respond(call, 200);
            group.deliver((char) ('e' + call) + "1");
        }
        assertEquals(2, calls.stream().filter(call -> !call.response().isDone()).count());
    }

    @Test
    void theChannelsOfAThrottledBatchComeBackInTwoParts() {
        spec.getWebhookBuilder().setBatchMessagesMax(8);
        Group group = new Group();
        group.deliver("a1", "b1", "c1", "d1", "e1", "f1", "g1", "h1");

        respond(0, 429);

        assertEquals(8, group.delaysMillis.size());
        assertEquals(2, group.delaysMillis.values().stream().distinct().count());
    }

    @Test
    void tooLargeHalvesTheBatchesUntilTheLimitGrowsAgain() {
        spec.getWebhookBuilder().setBatchMessagesMax(4);
        Group group = new Group();
        group.deliver("a1", "a2", "a3", "a4", "a5", "a6", "a7", "a8");
        respond(0, 413);
        respond(1, 200);
        assertEquals(List.of("ack a1 a2"), group.settled);

        loop.advance(SizeLimit.GROWTH_NANOS / 1_000_000);
        respond(2, 200);

        assertEquals(List.of("a1 a2 a3 a4", "a1 a2", "a3 a4", "a5 a6 a7 a8"), sent());
    }

    @Test
    void oneMessageThatIsTooLargeFailsWithoutShrinkingOtherBatches() {
        Group group = new Group();
        group.deliver("a1");
        respond(0, 413);
        group.deliver("b1", "b2", "b3");

        assertEquals(List.of("reject a1 (HTTP 413)"), group.settled);
        assertEquals(List.of("a1", "b1 b2 b3"), sent());
    }

    @Test
    void aSuccessRetriesWhatWaitsAfterANewFailureOrASilence() {
        Group group = new Group();
        exchange(group, "a1", 200);
        exchange(group, "b1#2", 500);
        exchange(group, "a2", 200);
        loop.advance(RecoveryDetector.INTERVAL_MILLIS);
        assertEquals(1, group.retries);

        exchange(group, "a3", 200);
        exchange(group, "c1", 503);
        exchange(group, "a4", 200);
        assertEquals(2, group.retries);

        loop.advance(RecoveryDetector.INTERVAL_MILLIS);
        assertEquals(3, group.retries);
    }

    @Test
    void thePreviousSecretSignsUntilItExpires() {
        spec.getWebhookBuilder()
                .setPreviousSecret(SigningKey.generateSecret())
                .setPreviousSecretExpiresMs(loop.wallMillis() + 1);
        Group group = new Group();
        group.deliver("a1");
        loop.advance(1);
        group.deliver("b1");

        assertTrue(header(0, "webhook-signature").matches("v1,[^ ]+ v1,[^ ]+"));
        assertTrue(header(1, "webhook-signature").matches("v1,[^ ]+"));
    }

    @Test
    void aSlowEndpointLeavesASlotForAnotherWebhook() {
        slots = new RequestSlots(2);
        Group other = new Group();
        new Group().deliver("a1#2", "b1#2");

        exchange(other, "x1", 200);
        other.deliver("x2");

        assertEquals(List.of("a1", "x1", "x2"), sent());
    }

    private void exchange(Group group, String message, int status) {
        group.deliver(message);
        respond(calls.size() - 1, status);
    }

    private void respond(int call, int status) {
        respond(call, status, Map.of());
    }

    private void respond(int call, int status, Map<String, List<String>> headers) {
        DefaultHttpHeaders all = new DefaultHttpHeaders();
        headers.forEach(all::add);
        calls.get(call).response().complete(new BackendClient.Response(status, all, new byte[0], false));
        loop.run();
    }

    private String header(int call, String name) {
        return calls.get(call).request().headers().get(name);
    }

    private List<String> sent() {
        return calls.stream().map(Call::messages).toList();
    }

    private CompletableFuture<BackendClient.Result> post(BackendClient.Request request) {
        Call call = new Call(request, new CompletableFuture<>());
        calls.add(call);
        return call.response();
    }

    private record Call(BackendClient.Request request, CompletableFuture<BackendClient.Result> response) {
        String messages() {
            StringJoiner names = new StringJoiner(" ");
            for (JsonNode message : new ObjectMapper().readTree(request.body()).at("/data/messages")) {
                names.add(message.get("channel").asString().replace("chat:", "") + message.get("serial"));
            }
            return names.toString();
        }
    }

    /** The group's side of one worker. */
    private final class Group implements WebhookWorker.Membership {
        final List<String> settled = new ArrayList<>();
        final Map<String, Long> delaysMillis = new HashMap<>();
        final WebhookWorker worker;
        int payloadBytes;
        int credit;
        int retries;
        boolean left;

        private final List<String> names = new ArrayList<>();
        private final Map<String, Long> latestIds = new HashMap<>();

        Group() {
            worker = new WebhookWorker(
                    ConsumerGroup.newBuilder().setSpec(spec).build(),
                    new Endpoint(spec.getWebhook(), AllowList.of(allow), WebhookWorkerTest.this::post, loop),
                    this,
                    new WebhookWorker.Shared(loop, loop, new Random(1), slots, new MetricRegistry(), paused::add));
            worker.start();
        }

        /** {@code a1#2} is the second delivery of {@code a1}. */
        void deliver(String... messages) {
            Deliveries.Builder frame = Deliveries.newBuilder();
            for (String message : messages) {
                String[] parts = (message + "#1").split("#", -1);
                Delivery.Builder delivery = frame.addDeliveriesBuilder()
                        .setId(names.size())
                        .setChannel("chat:" + message.charAt(0))
                        .setDeliveryCount(Integer.parseInt(parts[1]));
                delivery.getMessageBuilder()
                        .setSerial(Long.parseLong(parts[0].substring(1)))
                        .getBodyBuilder()
                        .setPayload(ByteString.copyFromUtf8("x".repeat(payloadBytes)));
                names.add(parts[0]);
                latestIds.put(parts[0], delivery.getId());
            }
            credit -= messages.length;
            assertTrue(credit >= 0, "the test exceeds the worker's credit");
            worker.deliver(frame.build());
            loop.run();
        }

        void remove(String... messages) {
            worker.remove(Stream.of(messages).map(latestIds::get).toList());
        }

        void revoke(String... messages) {
            worker.revoke(Stream.of(messages).map(latestIds::get).toList());
        }

        @Override
        public void credit(int deliveries) {
            credit += deliveries;
        }

        @Override
        public void settle(Settle.Builder settle) {
            note("ack", settle.getAcknowledgeList());
            for (Rejection rejection : settle.getRejectList()) {
                settled.add("reject " + names.get((int) rejection.getId()) + " (" + rejection.getReason() + ")"
                        + (rejection.hasDelayMs() ? " for " + rejection.getDelayMs() : ""));
            }
            note("release", settle.getReleaseList());
            note("extend", settle.getExtendList());
        }

        @Override
        public List<Long> release(Collection<Long> ids, Duration delay) {
            ids.forEach(id -> delaysMillis.put(names.get(id.intValue()), delay.toMillis()));
            return List.copyOf(ids);
        }

        @Override
        public void retryWaiting() {
            retries++;
        }

        @Override
        public void leave() {
            left = true;
        }

        private void note(String verb, List<Long> ids) {
            if (!ids.isEmpty()) {
                StringJoiner line = new StringJoiner(" ").add(verb);
                ids.forEach(id -> line.add(names.get(id.intValue())));
                settled.add(line.toString());
            }
        }
    }
}
