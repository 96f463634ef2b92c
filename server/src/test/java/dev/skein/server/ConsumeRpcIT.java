package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.CreateKeyResponse;
import dev.skein.proto.admin.v1.DeleteGroupRequest;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.proto.admin.v1.DescribeGroupRequest;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.FailingMessagesRequest;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupLag;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.GroupWorker;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.ListGroupsRequest;
import dev.skein.proto.admin.v1.PauseGroupRequest;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.ResetGroupRequest;
import dev.skein.proto.admin.v1.ResumeGroupRequest;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.admin.v1.UpdateWebhookRequest;
import dev.skein.proto.admin.v1.WebhookSpec;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.ConsumeRequest;
import dev.skein.proto.client.v1.ConsumeResponse;
import dev.skein.proto.client.v1.Delivery;
import dev.skein.proto.client.v1.JoinGroup;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.Ping;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.Rejection;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.testing.TestNodes;
import dev.skein.wire.Errors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Groups and Consume RPCs on plain stubs, against three storage nodes and a gateway-only node with access control.
 * Workers use the gateway, so every shard's leader is remote. Each test has channels of its own.
 */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsumeRpcIT {
    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final String HOOK = "http://127.0.0.1:1/";
    private static final GroupStart EARLIEST =
            GroupStart.newBuilder().setEarliest(true).build();
    private static final List<SkeinServer> NODES = new ArrayList<>();
    private static final List<ManagedChannel> CHANNELS = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static SkeinServer gateway;
    private static ManagedChannel root;
    private static GroupsGrpc.GroupsBlockingStub groups;

    @BeforeAll
    static void start() throws IOException {
        String access = "  access: {rootKey: " + Files.writeString(directory.resolve("root"), ROOT) + "}\n";
        NODES.addAll(new TestNodes(directory, "[{name: chat, shards: 4}]", "us", "eu", "ap")
                .withNodeOptions(access + "  webhooks: {allow: [\"" + HOOK + "\"]}\n")
                .startAll());
        gateway = SkeinServer.start(TestNodes.gateway("gw", "us", NODES.get(0).peerAddress(), access));
        NODES.add(gateway);
        root = connect(gateway, ROOT);
        groups = GroupsGrpc.newBlockingStub(root);
        create("warm", "chat:warm.*", spec -> spec);
    }

    @AfterAll
    static void stop() {
        CHANNELS.forEach(ManagedChannel::shutdownNow);
        TestNodes.stopAll(NODES);
    }

    @Test
    void aWorkerLearnsThatAMessageItHoldsWasPurged() {
        create("purged", "chat:purged", spec -> spec);
        publish("chat:purged", "secret");
        ScriptedWorker worker = new ScriptedWorker(root).join("purged", "", 1);
        long id = worker.next().getId();

        var _ = DeletionGrpc.newBlockingStub(root)
                .deleteMessages(DeleteMessagesRequest.newBuilder()
                        .setChannel("chat:purged")
                        .setAll(true)
                        .build());

        // A leader change revokes it instead.
        worker.await(frame -> frame.getRemoved().getIdsList().contains(id)
                || frame.getRevoked().getIdsList().contains(id));
        eventually(() -> assertEquals(0, describe("purged").getTotal().getMessages()));
        worker.cancel();
    }

    @Test
    void aFailingMessageIsListedAndSkippedAtARemoteLeader() {
        create("skip", "chat:skip.*", spec -> spec.setBackoffMinMs(3_600_000));
        publish("chat:skip.a", "bad");
        ScriptedWorker worker = new ScriptedWorker(root).join("skip", "", 1);
        worker.settle(Settle.newBuilder()
                .addReject(Rejection.newBuilder().setId(worker.next().getId()).setReason("why")));
        eventually(() -> assertEquals(1, describe("skip").getFailingCount()));

        var request = FailingMessagesRequest.newBuilder().setName("skip").setSerial(1);
        refused(Reason.REASON_INVALID_ARGUMENT, () -> groups.skipMessage(request.build()));
        assertEquals(
                1, groups.skipMessage(request.setChannel("chat:skip.a").build()).getMessages());
        eventually(() -> assertEquals(0, describe("skip").getTotal().getMessages()));
        worker.cancel();
    }

    @Test
    void aGroupStartsExactlyAfterItsCreationAndOneCreditReachesEveryShard() {
        Set<String> expected = new HashSet<>();
        for (int i = 0; i < 12; i++) {
            publish("chat:one." + i, "before");
        }
        create("one", "chat:one.*", spec -> spec);
        for (int i = 0; i < 12; i++) {
            publish("chat:one." + i, "after");
            expected.add("chat:one." + i + " after");
        }
        eventually(() -> assertEquals(12, describe("one").getTotal().getMessages()));
        eventually(() -> assertEquals(12, gauge("group.lag_messages{group=one,namespace=chat}")));

        ScriptedWorker worker = new ScriptedWorker(root).join("one", "w/1", 1);
        while (!expected.isEmpty()) {
            Delivery delivery = worker.next();
            boolean confirmed = worker.acknowledge(delivery).getFailuresCount() == 0;
            assertEquals("after", payload(delivery));
            if (confirmed) {
                assertTrue(expected.remove(delivery.getChannel() + " after"), delivery::toString);
            }
            worker.credit(1);
        }

        eventually(() -> {
            GroupDescription description = describe("one");
            assertEquals(GroupLag.getDefaultInstance(), description.getTotal());
            assertEquals(4, description.getShardsCount());
            assertEquals(
                    List.of(GroupWorker.newBuilder()
                            .setName("w/1")
                            .setNode("gw")
                            .build()),
                    description.getWorkersList());
        });
    }

    @Test
    void aHalfCloseReleasesAndACancellationCountsAsAFailure() {
        // A leader change in between may lose the count, so the story is repeated with a new group.
        eventually(() -> leaveInBothWays("leave-" + UUID.randomUUID()));
    }

    private static void leaveInBothWays(String name) {
        create(name, "chat:" + name, spec -> spec.setBackoffMinMs(1));
        publish("chat:" + name, "m");

        ScriptedWorker polite = new ScriptedWorker(root).join(name, "", 1);
        assertEquals(1, polite.next().getDeliveryCount());
        polite.halfClose();
        assertEquals(Reason.REASON_UNSPECIFIED, polite.endReason());
        ScriptedWorker crashing = new ScriptedWorker(root).join(name, "", 1);
        assertEquals(1, crashing.next().getDeliveryCount());
        crashing.cancel();

        assertEquals(2, new ScriptedWorker(root).join(name, "", 1).next().getDeliveryCount());
    }

    @Test
    void aWorkerStaysThroughPauseAndResetAndEndsWhenTheGroupIsDeleted() {
        publish("chat:life", "old");
        create("life", "chat:life", spec -> spec);
        publish("chat:life", "new");
        ScriptedWorker worker = new ScriptedWorker(root).join("life", "", 1);
        Delivery held = worker.next();

        assertTrue(
                groups.pauseGroup(PauseGroupRequest.newBuilder().setName("life").build())
                        .getPaused());
        assertTrue(groups.resetGroup(ResetGroupRequest.newBuilder()
                        .setName("life")
                        .setStart(EARLIEST)
                        .build())
                .getPaused());
        worker.await(frame -> frame.getRevoked().getIdsList().contains(held.getId()));
        assertEquals(
                Reason.REASON_LEASE_EXPIRED,
                worker.acknowledge(held).getFailures(0).getError().getReason());
        assertFalse(groups.resumeGroup(
                        ResumeGroupRequest.newBuilder().setName("life").build())
                .getPaused());
        assertEquals("old", payload(worker.credit(1).next()));

        var _ = groups.deleteGroup(
                DeleteGroupRequest.newBuilder().setName("life").build());
        assertEquals(Reason.REASON_NOT_FOUND, worker.endReason());
        refused(Reason.REASON_NOT_FOUND, () -> describe("life"));
        eventually(
                "its gauges are removed",
                () -> NODES.stream()
                        .noneMatch(node -> node.metrics().getNames().toString().contains("group=life")));
    }

    @Test
    void largeMessagesAreSplitIntoFramesThatGrpcAccepts() {
        create("large", "chat:large", spec -> spec.setUnordered(true));
        for (int i = 0; i < 24; i++) {
            publish("chat:large", "x".repeat(250 << 10));
        }

        ScriptedWorker worker = new ScriptedWorker(root).join("large", "", -1);
        Set<Long> serials = new HashSet<>();
        while (serials.size() < 24) {
            Delivery delivery = worker.next();
            worker.acknowledge(delivery);
            serials.add(delivery.getMessage().getSerial());
        }
    }

    @Test
    void aWorkerNeedsTheWholePatternAndEndsWhenItsKeyIsRevoked() {
        create("narrow", "chat:room.a*", spec -> spec);
        create("wide", "chat:room*", spec -> spec);
        var admin = AdminGrpc.newBlockingStub(root);
        CreateKeyResponse key = admin.createKey(CreateKeyRequest.newBuilder()
                .setKey(ApiKey.newBuilder()
                        .addCapabilities(Capability.newBuilder()
                                .setChannels("chat:room.*")
                                .addPermissions(Permission.PERMISSION_SUBSCRIBE))
                        .addCapabilities(Capability.newBuilder()
                                .setChannels("chat:room")
                                .addPermissions(Permission.PERMISSION_SUBSCRIBE)))
                .build());
        ManagedChannel limited = connect(gateway, key.getKey().getId() + "." + key.getSecret());

        eventually(() -> assertEquals(
                Reason.REASON_PERMISSION_DENIED,
                new ScriptedWorker(limited).join("wide", "", 1).endReason()));
        refused(
                Reason.REASON_PERMISSION_DENIED,
                () -> GroupsGrpc.newBlockingStub(limited)
                        .deleteGroup(DeleteGroupRequest.newBuilder()
                                .setName("narrow")
                                .build()));
        ScriptedWorker worker = new ScriptedWorker(limited).join("narrow", "", 1);
        worker.await(ConsumeResponse::hasJoined);
        var _ = admin.revokeKey(
                RevokeKeyRequest.newBuilder().setId(key.getKey().getId()).build());

        assertEquals(Reason.REASON_UNAUTHENTICATED, worker.endReason());
    }

    /** The group is paused and has no messages, so nothing is sent to its URL. */
    @Test
    void onlyTheCreationShowsAWebhooksSecretAndNoWorkerCanJoin() {
        GroupSpec.Builder spec = GroupSpec.newBuilder()
                .setName("hook")
                .setChannels("chat:hook")
                .setWebhook(WebhookSpec.newBuilder().setUrl(HOOK + "a"));
        String secret = groups.createGroup(CreateGroupRequest.newBuilder()
                        .setSpec(spec)
                        .setPaused(true)
                        .build())
                .getSpec()
                .getWebhook()
                .getSecret();
        ConsumerGroup updated = groups.updateWebhook(UpdateWebhookRequest.newBuilder()
                .setName("hook")
                .setWebhook(WebhookSpec.newBuilder().setUrl(HOOK + "b"))
                .build());

        assertTrue(secret.startsWith("whsec_"));
        assertEquals(HOOK + "b", updated.getSpec().getWebhook().getUrl());
        assertEquals(
                Reason.REASON_INVALID_ARGUMENT,
                new ScriptedWorker(root).join("hook", "", 1).endReason());
        eventually(() -> {
            String shown = List.of(
                            updated,
                            describe("hook"),
                            groups.listGroups(ListGroupsRequest.getDefaultInstance()),
                            groups.listGroups(ListGroupsRequest.newBuilder()
                                    .setWithLag(true)
                                    .build()),
                            AuditGrpc.newBlockingStub(root).readAudit(ReadAuditRequest.getDefaultInstance()))
                    .toString();
            assertTrue(shown.contains("group.create") && shown.contains("group.update"));
            assertFalse(shown.contains("whsec_"));
        });
    }

    @Test
    void badRequestsAreRefusedWithTheirReason() {
        refused(Reason.REASON_ALREADY_EXISTS, () -> tryCreate("warm", "chat:*", spec -> spec));
        refused(Reason.REASON_UNKNOWN_NAMESPACE, () -> tryCreate("x", "nowhere:*", spec -> spec));
        refused(
                Reason.REASON_UNKNOWN_NAMESPACE,
                () -> tryCreate("x", "chat:*", spec -> spec.setDeadLetterChannel("no:x")));
        refused(Reason.REASON_INVALID_ARGUMENT, () -> tryCreate("x", "*", spec -> spec));
        ResetGroupRequest.Builder reset = ResetGroupRequest.newBuilder().setName("warm");
        refused(Reason.REASON_INVALID_ARGUMENT, () -> groups.resetGroup(reset.build()));
        refused(
                Reason.REASON_INVALID_ARGUMENT,
                () -> groups.resetGroup(
                        reset.setStart(GroupStart.newBuilder().setSinceMs(-1)).build()));

        ScriptedWorker unknown = new ScriptedWorker(root).join("unknown", "", 1).credit(1);
        assertEquals(
                Reason.REASON_PROTOCOL_VIOLATION,
                new ScriptedWorker(root).credit(1).endReason());
        assertEquals(
                Reason.REASON_PROTOCOL_VIOLATION,
                new ScriptedWorker(root).join("warm", "", 1).join("warm", "", 1).endReason());
        assertEquals(
                Reason.REASON_INVALID_ARGUMENT,
                new ScriptedWorker(root).join("warm", "a\nb", 1).endReason());
        Settle.Builder tooLate =
                Settle.newBuilder().addReject(Rejection.newBuilder().setDelayMs(-1));
        assertEquals(
                Reason.REASON_INVALID_ARGUMENT,
                new ScriptedWorker(root)
                        .join("warm", "", 1)
                        .send(ConsumeRequest.newBuilder().setSettle(tooLate))
                        .endReason());
        assertEquals(Reason.REASON_NOT_FOUND, unknown.endReason());
    }

    @Test
    void aSilentWorkerIsEndedAfterItsLease() {
        create("silent", "chat:silent", spec -> spec.setLeaseMs(1_000));

        assertEquals(
                Reason.REASON_HEARTBEAT_TIMEOUT,
                new ScriptedWorker(root).join("silent", "", 1).endReason());
    }

    @Test
    @Tag("slow")
    void aWorkerThatNeverReportsADeliveryIsEndedAlthoughItPings() {
        create("unreported", "chat:unreported", spec -> spec.setLeaseMs(5_000));
        publish("chat:unreported", "in transit");
        JoinGroup.Builder join = JoinGroup.newBuilder().setGroup("unreported").setCredit(2);
        ScriptedWorker worker =
                new ScriptedWorker(root).send(ConsumeRequest.newBuilder().setJoin(join.setConfirmsReceipt(true)));

        eventually(Duration.ofSeconds(90), () -> {
            worker.send(ConsumeRequest.newBuilder().setPing(Ping.newBuilder().setNonce(1)));
            assertTrue(worker.hasEnded());
        });

        assertEquals(Reason.REASON_SLOW_CONSUMER, worker.endReason());
        assertEquals(
                "in transit",
                payload(new ScriptedWorker(root).join("unreported", "", 1).next()));
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aWorkerFollowsTheNextLeaderAndAConfirmedMessageDoesNotComeAgain() {
        create("failover", "chat:failover", spec -> spec.setLeaseMs(120_000));
        publish("chat:failover", "confirmed");
        ScriptedWorker worker = new ScriptedWorker(root).join("failover", "", 1);
        while (worker.acknowledge(worker.next()).getFailuresCount() > 0) {
            worker.credit(1);
        }
        publish("chat:failover", "held");
        Delivery held = worker.credit(1).next();
        eventually("the shard has a leader", () -> describe("failover").getShardsUnavailable() == 0);
        String leader = describe("failover").getShards(0).getLeader();

        SkeinServer lost = NODES.stream()
                .filter(node -> node.id().value().equals(leader))
                .findFirst()
                .orElseThrow();
        NODES.remove(lost);
        lost.closeAtOnce();

        worker.await(frame -> frame.getRevoked().getIdsList().contains(held.getId()));
        assertEquals("held", payload(worker.credit(1).next()));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aDrainingNodeTellsItsWorkersAndStillConfirmsWhatTheyHold() {
        eventually(() -> publish("chat:warm.drain", "m"));
        ScriptedWorker worker = new ScriptedWorker(root).join("warm", "", 1);
        Delivery held = worker.next();

        eventually(() -> {
            var _ = AdminGrpc.newBlockingStub(connect(NODES.get(0), ROOT))
                    .drain(DrainRequest.newBuilder().setNode("gw").build());
        });

        assertEquals(
                Reason.REASON_DRAINING,
                worker.await(ConsumeResponse::hasGoAway).getGoAway().getReason().getReason());
        worker.acknowledge(held);
        assertEquals(
                Reason.REASON_DRAINING,
                new ScriptedWorker(root).join("warm", "", 1).endReason());
    }

    /** A creation is refused while a shard has no leader. */
    private static void create(String name, String channels, UnaryOperator<GroupSpec.Builder> settings) {
        eventually(() -> tryCreate(name, channels, settings));
    }

    private static void tryCreate(String name, String channels, UnaryOperator<GroupSpec.Builder> settings) {
        var _ = groups.createGroup(CreateGroupRequest.newBuilder()
                .setSpec(settings.apply(GroupSpec.newBuilder().setName(name).setChannels(channels)))
                .build());
    }

    private static GroupDescription describe(String name) {
        return groups.describeGroup(
                DescribeGroupRequest.newBuilder().setName(name).build());
    }

    private static void publish(String channel, String payload) {
        ChannelMessages.Builder messages = ChannelMessages.newBuilder()
                .setChannel(channel)
                .addMessages(MessageBody.newBuilder()
                        .setMessageId(UUID.randomUUID().toString())
                        .setPayload(ByteString.copyFromUtf8(payload)));
        PublishRequest request = PublishRequest.newBuilder()
                .setPublish(Publish.newBuilder().setSection(Section.newBuilder().addChannels(messages)))
                .build();
        eventually(() -> assertEquals(
                1, MessagingGrpc.newBlockingStub(root).publish(request).getReceiptsCount()));
    }

    private static String payload(Delivery delivery) {
        return delivery.getMessage().getBody().getPayload().toStringUtf8();
    }

    /** The sum over all nodes. */
    private static long gauge(String name) {
        return NODES.stream()
                .map(node -> (Gauge<?>) node.metrics().getMetrics().get(name))
                .mapToLong(gauge -> gauge == null ? 0 : ((Number) gauge.getValue()).longValue())
                .sum();
    }

    private static ManagedChannel connect(SkeinServer node, String key) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + key);
        ManagedChannel channel = NettyChannelBuilder.forTarget(node.clientAddress())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        CHANNELS.add(channel);
        return channel;
    }

    private static void refused(Reason reason, Executable call) {
        StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call);
        assertEquals(reason, Errors.fromThrowable(refused).getReason(), refused::getMessage);
    }
}
