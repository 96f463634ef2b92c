package dev.skein.compatibility.stored;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.client.SkeinClient;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.CreateKeyResponse;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.Quota;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.admin.v1.RevokeTokensRequest;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.client.v1.EnterChannel;
import dev.skein.proto.client.v1.PresenceFrame;
import dev.skein.proto.client.v1.PresenceGrpc;
import dev.skein.proto.client.v1.PresenceHello;
import dev.skein.proto.client.v1.PresenceNews;
import io.grpc.CallOptions;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes a fixture with whichever release is on the class path. Arguments: an empty directory, and the archive. */
public final class FixtureWriter {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /** The ports are below the ranges from which tests and the operating system take free ones. */
    private static final String CONFIGURATION = """
            cluster:
              name: fixture
              timing: lan
              regions: [us]
              nodes:
                - {id: us-a, region: us, zone: a, peer: "127.0.0.1:10871", client: "127.0.0.1:10872"}
                - {id: us-b, region: us, zone: b, peer: "127.0.0.1:10873", client: "127.0.0.1:10874"}
                - {id: us-c, region: us, zone: c, peer: "127.0.0.1:10875", client: "127.0.0.1:10876"}
              namespaces:
                - {name: chat, shards: 2, dedupWindow: 24h, presence: {lease: 10m}}
                - {name: counted, shards: 1, dedupWindow: 24h, retention: {messages: 5}}
            node:
              id: $NODE
              transport: plaintext
              dataDirectory: '$FIXTURE/$NODE'
              logSegmentBytes: 4MiB
              access: {rootKey: '$FIXTURE/root.key'}
              webhooks: {allow: ['$WEBHOOK']}
            """;

    private final Fixture fixture;
    private final FixtureCluster cluster;
    private final FixtureNode node;
    private final FixtureTraffic traffic;
    private final List<String> keys = new ArrayList<>();

    private FixtureWriter(Fixture fixture, FixtureCluster cluster) {
        this.fixture = fixture;
        this.cluster = cluster;
        this.node = cluster.first();
        this.traffic = new FixtureTraffic(node);
    }

    public static void main(String[] args) throws Exception {
        Path work = Path.of(args[0]).toAbsolutePath();
        Path image = work.resolve("image.zip");
        Fixture fixture = new Fixture(Files.createDirectory(work.resolve("first")));
        Files.writeString(fixture.configuration(), CONFIGURATION.replace("$WEBHOOK", FixtureGroups.WEBHOOK_URL));
        Files.writeString(fixture.rootKey(), "root.this-secret-opens-only-the-test-fixture");
        Files.writeString(fixture.clock(), Long.toString(START.toEpochMilli()));
        try (FixtureCluster cluster = FixtureCluster.start(fixture);
                SkeinClient client = cluster.connect()) {
            new FixtureWriter(fixture, cluster).write(client);
            // A node that stops removes its clients' members, so the fixture continues from a copy of running nodes.
            cluster.saveClock();
            eventually(() -> packRunning(fixture, image));
        }
        Fixture copy = Fixture.unpack(image, Files.createDirectory(work.resolve("copy")));
        List<String> state = Files.readAllLines(copy.state());
        List<String> keys = Files.readAllLines(copy.keys());
        try (FixtureCluster cluster = FixtureCluster.start(copy)) {
            cluster.nodes().forEach(node -> eventually(() -> requireState(node, keys, state)));
        }
        FixtureRecovery.write(copy);
        copy.pack(Path.of(args[1]));
        System.exit(0);
    }

    /** A node may replace a snapshot during the copy. */
    private static void packRunning(Fixture fixture, Path image) {
        try {
            fixture.pack(image);
        } catch (IOException | UncheckedIOException changed) {
            throw new AssertionError("the running nodes could not be copied", changed);
        }
    }

    private void write(SkeinClient client) throws IOException, InterruptedException, StatusException {
        FixtureRemovals removals = new FixtureRemovals(cluster, client, fixture.backup());
        FixtureGroups groups = new FixtureGroups(cluster, client);
        FixtureCombinations combinations = new FixtureCombinations(fixture, cluster, client, groups);
        FixtureChanges changes = new FixtureChanges(cluster, client);
        FixtureRooms rooms = new FixtureRooms(cluster, client);
        FixtureRestores restores = new FixtureRestores(fixture, cluster, client);
        cluster.awaitFeatureLevel();
        createNamespace();
        createJsonNamespace();
        FixtureTopology topology = new FixtureTopology(cluster);
        topology.writeToSnapshot();
        traffic.conversation();
        leaveGapsInTheLog();

        removals.writeErased();
        restores.writeToSnapshot();
        groups.writeToSnapshot();
        combinations.write(FixtureGroups.EARLY);
        changes.writeToSnapshot();
        rooms.writeToSnapshot();
        traffic.large("chat:files", 120);
        traffic.conversation();
        enter("ada", "chat:lobby", "chat:garden");
        enter("bo", "chat:lobby");
        createKey("reader", "chat:*");
        String revoked = createKey("revoked", "chat:*");
        revokeTokens("early");
        snapshotControlGroup();
        cluster.snapshot();

        // The rest is in the log only.
        traffic.conversation();
        traffic.small("counted:busy", 3);
        traffic.large("chat:files", 2);
        enter("cy", "chat:lobby", "chat:kitchen");
        createKey("late", "aged:*");
        node.admin().revokeKey(RevokeKeyRequest.newBuilder().setId(revoked).build());
        revokeTokens("late");
        removals.writeToLog();
        topology.writeToLog();
        groups.writeToLog();
        combinations.write(FixtureGroups.LATE);
        changes.writeToLog();
        rooms.writeToLog();
        restores.writeToLog();
        node.admin()
                .alterNamespace(AlterNamespaceRequest.newBuilder()
                        .setName("aged")
                        .setMessageBytesMax(4_096)
                        .build());

        fixture.writePublishes(traffic.publishes());
        Files.write(fixture.keys(), keys);
        Files.write(fixture.state(), ObservedState.of(node, keys));
    }

    private static void requireState(FixtureNode node, List<String> keys, List<String> expected) {
        List<String> actual = ObservedState.of(node, keys);
        if (!actual.equals(expected)) {
            throw new AssertionError("state after a restart: " + actual + " (expected: " + expected + ")");
        }
    }

    private void createNamespace() {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName("aged")
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .setDedupWindowMs(Duration.ofDays(1).toMillis())
                .setRetention(
                        Retention.newBuilder().setAgeMs(Duration.ofDays(30).toMillis()));
        node.admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        eventually(() -> FixtureTraffic.shardOf(node, "aged:news"));
        cluster.awaitLeaders();
    }

    private void createJsonNamespace() {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName("json")
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .setPayload(PayloadFormat.PAYLOAD_FORMAT_JSON);
        node.admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        eventually(() -> FixtureTraffic.shardOf(node, "json:news"));
        cluster.awaitLeaders();
    }

    /** Retention removes the entries between those of a quiet channel, and the log copies the survivors forward. */
    private void leaveGapsInTheLog() throws IOException {
        for (int i = 0; i < 3; i++) {
            traffic.small("counted:quiet", 1);
            traffic.large("counted:busy", 30);
        }
        // An entry without retained messages is forgotten when it is 64 entries old.
        traffic.small("counted:busy", 70);
        List<Path> segments;
        try (Stream<Path> files = Files.list(fixture.data("us-a").resolve("log"))) {
            segments = files.filter(file -> file.toFile().length() > 1 << 20).toList();
        }
        cluster.snapshot();
        traffic.small("counted:busy", 1);
        cluster.snapshot();
        eventually(() -> {
            if (segments.stream().allMatch(Files::exists)) {
                throw new AssertionError("no segment was reclaimed: " + segments);
            }
        });
    }

    /** The control group takes a snapshot after every 1,000 commands. */
    private void snapshotControlGroup() {
        RevokeKeyRequest request =
                RevokeKeyRequest.newBuilder().setId("aaaaaaaaaaaaaaaa").build();
        IntStream.range(0, 1_000).forEach(i -> node.admin().revokeKey(request));
    }

    /** The stream stays open until the fixture is copied. */
    private void enter(String name, String... channels) throws InterruptedException, StatusException {
        BlockingClientCall<PresenceFrame, PresenceNews> stream = ClientCalls.blockingBidiStreamingCall(
                node.channel(), PresenceGrpc.getAttendMethod(), CallOptions.DEFAULT);
        PresenceHello.Builder hello =
                PresenceHello.newBuilder().setSecret(copyFromUtf8("the secret of member " + name));
        stream.write(PresenceFrame.newBuilder().setHello(hello).build());
        for (String channel : channels) {
            EnterChannel.Builder enter =
                    EnterChannel.newBuilder().setChannel(channel).setData(copyFromUtf8(name + " is here"));
            stream.write(
                    PresenceFrame.newBuilder().setRequestId(1).setEnter(enter).build());
            PresenceNews response = stream.read();
            if (response == null || response.getAnswer().hasError()) {
                throw new IllegalStateException(name + " cannot enter " + channel + ": " + response);
            }
        }
    }

    private String createKey(String label, String channels) {
        ApiKey.Builder key = ApiKey.newBuilder()
                .setLabel(label)
                .setExpiresMs(START.plus(Duration.ofDays(30)).toEpochMilli())
                .setQuota(Quota.newBuilder().setMessagesPerSecond(5_000).setStreams(7))
                .addCapabilities(Capability.newBuilder()
                        .setChannels(channels)
                        .addPermissions(Permission.PERMISSION_HISTORY)
                        .addPermissions(Permission.PERMISSION_SUBSCRIBE));
        CreateKeyResponse created =
                node.admin().createKey(CreateKeyRequest.newBuilder().setKey(key).build());
        keys.add(created.getKey().getId() + "." + created.getSecret());
        return created.getKey().getId();
    }

    private void revokeTokens(String tag) {
        Stream.of(
                        TokenRevocation.newBuilder().setSubject(tag + "-user"),
                        TokenRevocation.newBuilder().setTokenId(tag + "-token"))
                .forEach(each -> node.admin()
                        .revokeTokens(RevokeTokensRequest.newBuilder()
                                .setRevocation(each)
                                .build()));
    }
}
