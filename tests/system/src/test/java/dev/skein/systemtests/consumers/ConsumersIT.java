package dev.skein.systemtests.consumers;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static dev.skein.systemtests.consumers.Traffic.await;
import static dev.skein.systemtests.consumers.Traffic.expected;
import static dev.skein.systemtests.consumers.Traffic.failure;
import static dev.skein.systemtests.consumers.Traffic.publish;
import static dev.skein.systemtests.consumers.Traffic.serials;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Deletion;
import dev.skein.client.Delivery;
import dev.skein.client.Gap;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PatternGap;
import dev.skein.client.PatternListener;
import dev.skein.client.PatternSubscription;
import dev.skein.client.Reason;
import dev.skein.client.ResumeToken;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Worker;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.local.process.JavaCommand;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Groups and patterns as applications and operators use them, on a node that stays up. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConsumersIT {
    private static final Duration SOON = Duration.ofMillis(10);
    private static final ConsumeOptions MANUAL = ConsumeOptions.concurrency(1).withManualAcknowledgement();

    @TempDir
    private static Path directory;

    private static RunningCluster cluster;
    private static SkeinClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = aCluster().withRegions("us").start(directory);
        client = Traffic.connect(cluster.endpoints());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void workersThatComeAndGoHandleEveryMessageOnceAndInOrder() {
        create(GroupSpec.of("share", "share.*"));
        publish(client, "share.", 20, 200);
        publish(client, "shared", 2, 5);
        Queue<Message> handled = new ConcurrentLinkedQueue<>();

        for (int goal : List.of(100, 1_000, 2_000, 4_000)) {
            try (Worker first = client.consume("share", 4, delivery -> handled.add(delivery.message()));
                    Worker second = client.consume("share", 1, delivery -> handled.add(delivery.message()))) {
                eventually(() -> assertTrue(handled.size() >= goal, () -> handled.size() + " of " + goal));
            }
        }

        assertEquals(expected("share.", 20, 200), serials(handled));
        awaitLag("share", 0);
    }

    @Test
    void aFailingMessageBlocksOnlyItsChannelUntilItIsADeadLetter() {
        create(GroupSpec.of("poison", "poison.*").withBackoff(SOON, SOON).withDeadLetters("dead", 3));
        publish(client, "poison.", 2, 3);
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        Queue<Message> handled = new ConcurrentLinkedQueue<>();

        try (Worker worker = client.consume("poison", 2, delivery -> {
            if (delivery.message().text().equals("m2")) {
                attempts.add(delivery.deliveryCount());
                eventually(() ->
                        assertEquals(3, serials(handled).get("default:poison.1").size()));
                throw new IOException("cannot store it");
            }
            handled.add(delivery.message());
        })) {
            awaitLag("poison", 0);
        }

        assertEquals(List.of(1, 2, 3), attempts);
        assertEquals(List.of(1L, 3L), serials(handled).get("default:poison.0"));
        eventually(() -> assertEquals(1, await(client.describeChannel("dead")).lastSerial()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageThatStopsItsWorkersTakesNoOtherWithIt(boolean ordered) {
        String name = "crash-" + ordered;
        GroupSpec spec = GroupSpec.of(name, name + ".*").withBackoff(SOON, SOON).withDeadLetters(name, 1);
        create(ordered ? spec : spec.unordered());
        publish(client, name + ".", 8, 1);
        ConsumeOptions abrupt = MANUAL.withCloseTimeout(Duration.ofMillis(1));
        Queue<Delivery> held = new ConcurrentLinkedQueue<>();
        try (Worker first = client.consume(name, abrupt, held::add)) {
            eventually(() -> assertEquals(8, held.size()));
        }

        CompletableFuture<Delivery> poison = new CompletableFuture<>();
        try (Worker second = client.consume(name, abrupt, poison::complete)) {
            await(poison);
        }
        Queue<Delivery> handled = new ConcurrentLinkedQueue<>();
        try (Worker third = client.consume(name, 8, handled::add)) {
            awaitLag(name, 0);
        }

        assertEquals(7, handled.size());
        assertEquals(1, await(client.describeChannel(name)).lastSerial());
    }

    @Test
    void aHandlerThatIgnoresItsInterruptIsAbandoned() {
        create(GroupSpec.of("hang", "hang0").withLease(Duration.ofSeconds(1)).withBackoff(SOON, SOON));
        publish(client, "hang", 1, 2);
        CompletableFuture<Void> stuck = new CompletableFuture<>();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

        try (Worker worker =
                client.consume("hang", ConsumeOptions.concurrency(1).withProcessingTimeout(SOON), delivery -> {
                    if (delivery.message().serial() == 1 && delivery.deliveryCount() == 1) {
                        stuck.join();
                        interrupted.complete(Thread.interrupted());
                    }
                })) {
            awaitLag("hang", 0);
        } finally {
            stuck.complete(null);
        }

        assertTrue(await(interrupted));
    }

    @Test
    void outputsAreStoredAgainAfterAResetAlsoByAConnectedWorker() {
        create(GroupSpec.of("again", "again0"));
        publish(client, "again", 1, 3);

        try (Worker worker =
                client.consume("again", 1, delivery -> delivery.publish("again.out", OutgoingMessage.of("x")))) {
            awaitLag("again", 0);
            await(client.groups().reset("again", GroupStart.earliest()));
            awaitLag("again", 0);
        }

        assertEquals(6, await(client.describeChannel("again.out")).lastSerial());
    }

    @Test
    void anOperatorFindsRetriesAndSkipsAFailingMessage() throws IOException {
        skein(0, "groups create stuck --channels stuck.* --backoff-min 1h");
        publish(client, "stuck.", 1, 2);
        Queue<Long> seen = new ConcurrentLinkedQueue<>();

        try (Worker worker = client.consume("stuck", 1, delivery -> {
            seen.add(delivery.message().serial());
            throw new IOException("no space");
        })) {
            eventually(() -> assertTrue(skein(0, "groups describe stuck").out().stream()
                    .anyMatch(line -> line.matches("default:stuck.0 +1 +1 .*no space"))));
            assertEquals(
                    List.of("retrying 1 message of group stuck"),
                    skein(0, "groups retry stuck").out());
            eventually(() -> assertEquals(List.of(1L, 1L), List.copyOf(seen)));

            assertTrue(skein(1, "groups skip stuck --channel stuck.0 --serial 2")
                    .err()
                    .contains("NOT_FOUND"));
            skein(0, "groups skip stuck --channel stuck.0 --serial 1");
            eventually(() -> assertTrue(seen.contains(2L)));
            skein(0, "groups update stuck --dead-letter unstuck --attempts-max 1");
            awaitLag("stuck", 0);
        }

        assertEquals(1, await(client.describeChannel("unstuck")).lastSerial());
        JsonNode updated = json(
                skein(0, "groups update stuck --no-dead-letter --json").out().get(0));
        assertEquals(0, updated.path("attemptsMax").asInt());
        assertEquals(3_600_000, updated.path("backoffMinMs").asInt());
    }

    @Test
    void aWorkerWhoseLeaseEndedIsFenced() {
        create(GroupSpec.of("fence", "fence0").withLease(Duration.ofSeconds(1)).withBackoff(SOON, SOON));
        publish(client, "fence", 1, 1);
        List<Delivery> seen = new CopyOnWriteArrayList<>();

        try (Worker worker = client.consume("fence", MANUAL.withProcessingTimeout(Duration.ZERO), delivery -> {
            seen.add(delivery);
            if (seen.size() > 1) {
                delivery.acknowledge();
            }
        })) {
            awaitLag("fence", 0);
            assertEquals(Reason.LEASE_EXPIRED, failure(seen.get(0).acknowledge()));
            assertTrue(seen.get(1).deliveryCount() > seen.get(0).deliveryCount());
        }
    }

    @Test
    void anUnorderedGroupHandsOutAChannelsMessagesAtOnce() {
        create(GroupSpec.of("jobs", "jobs0").unordered());
        publish(client, "jobs", 1, 5);
        List<Delivery> seen = new CopyOnWriteArrayList<>();

        try (Worker worker = client.consume("jobs", MANUAL, seen::add)) {
            eventually(() -> assertEquals(5, seen.size()));
            await(seen.get(0).extend());
            await(seen.get(4).acknowledge());
            awaitLag("jobs", 4);
            seen.forEach(delivery -> await(delivery.acknowledge()));
        }
        awaitLag("jobs", 0);
    }

    @Test
    void theOutputOfARepeatedDeliveryAppearsOnce() {
        create(GroupSpec.of("upper", "lower0").withBackoff(SOON, SOON));
        publish(client, "lower", 1, 3);

        try (Worker worker = client.consume("upper", 1, delivery -> {
            delivery.publish("upper", OutgoingMessage.of(delivery.message().text()))
                    .join();
            if (delivery.deliveryCount() == 1) {
                delivery.reject();
            }
        })) {
            awaitLag("upper", 0);
        }

        assertEquals(3, await(client.describeChannel("upper")).lastSerial());
    }

    @Test
    void whatRetentionRemovedIsAGapForAGroup() {
        skein(0, "namespaces create brief --shards 1 --retention-messages 1");
        create(GroupSpec.of("late", "brief:*"));
        for (int i = 0; i < 3; i++) {
            await(client.publish("brief:a", OutgoingMessage.of("m")));
        }
        eventually(
                () -> assertEquals(3, await(client.describeChannel("brief:a")).firstSerial()));
        List<Object> events = new CopyOnWriteArrayList<>();

        ConsumeOptions options = ConsumeOptions.concurrency(1).withGapListener(gap -> {
            Gap range = gap.range().orElseThrow();
            LongStream.rangeClosed(range.firstSerial(), range.lastSerial())
                    .forEach(serial -> events.add(serial + " " + gap.cause()));
        });
        try (Worker worker = client.consume(
                "late", options, delivery -> events.add(delivery.message().serial()))) {
            eventually(() -> assertEquals(List.of("1 RETENTION", "2 RETENTION", 3L), events));
        }
        assertEquals(2, await(client.groups().describe("late")).lost());
        assertTrue(skein(0, "groups describe late").out().contains("messages lost to retention since then: 2"));
        eventually(() -> assertEquals(
                2,
                cluster.nodes().stream()
                        .map(node -> cluster.server(node)
                                .metrics()
                                .getGauges()
                                .get("group.lost_messages{group=late,namespace=brief}"))
                        .mapToLong(gauge -> gauge == null ? 0 : ((Number) gauge.getValue()).longValue())
                        .sum()));
    }

    @Test
    void aDeletedMessageIsAGapForAPattern() {
        publish(client, "holes.", 1, 3);
        await(client.deletions().delete(Deletion.of("holes.0", 2)));
        Events events = new Events();

        try (PatternSubscription subscription =
                client.subscribePattern("holes.*", SubscribeOptions.fromEarliest(), events)) {
            eventually(() -> assertEquals(List.of(1L, "default:holes.0 2-2 DELETED", 3L, "caught up"), events.all));
        }
    }

    @Test
    void aWorkerEndsWithItsGroup() {
        assertEquals(
                Reason.NOT_FOUND,
                failure(client.consume("doomed", 1, delivery -> {}).started()));
        create(GroupSpec.of("doomed", "doomed"));
        Worker worker = client.consume("doomed", 1, delivery -> {});
        await(worker.started());

        await(client.groups().delete("doomed"));

        assertEquals(Reason.NOT_FOUND, failure(worker.ended()));
    }

    @Test
    void closingTheClientFinishesTheDeliveryInProgress() {
        create(GroupSpec.of("closing", "closing0"));
        publish(client, "closing", 1, 2);
        SkeinClient own = Traffic.connect(cluster.endpoints());
        CompletableFuture<Void> handling = new CompletableFuture<>();
        own.consume("closing", 1, delivery -> {
            handling.complete(null);
            eventually(() -> assertThrows(IllegalStateException.class, () -> own.consume("none", 1, other -> {})));
            delivery.publish("closed", OutgoingMessage.of("last"));
        });
        await(handling);

        own.close();

        assertTrue(await(client.describeChannel("closed")).lastSerial() >= 1);
        eventually(() ->
                assertTrue(await(client.groups().describe("closing")).lag().messages() <= 1));
    }

    @Test
    void aPatternResumesAfterEverySingleMessage() {
        publish(client, "step.", 6, 4);
        List<Message> seen = new ArrayList<>();

        SubscribeOptions options = SubscribeOptions.fromEarliest();
        for (int i = 0; i < 24; i++) {
            CompletableFuture<PatternSubscription> running = new CompletableFuture<>();
            CompletableFuture<ResumeToken> token = new CompletableFuture<>();
            try (PatternSubscription subscription =
                    client.subscribePattern("step.*", options.withExplicitDemand(), message -> {
                        seen.add(message);
                        token.complete(running.join().resumeToken().orElseThrow());
                    })) {
                running.complete(subscription);
                subscription.request(1);
                options = SubscribeOptions.resume(await(token));
            }
        }

        assertEquals(expected("step.", 6, 4), serials(seen));
        assertEquals(
                Reason.INVALID_TOKEN,
                failure(client.subscribePattern("other.*", options, message -> {})
                        .started()));
    }

    @Test
    void theTokenOfAFailedListenerRepeatsItsMessage() {
        publish(client, "throw.", 1, 3);
        Events failing = new Events() {
            @Override
            public void onMessage(Message message) {
                assertEquals(1, message.serial());
            }
        };
        PatternSubscription failed = client.subscribePattern("throw.*", SubscribeOptions.fromEarliest(), failing);
        assertEquals(Optional.of(Reason.LISTENER_FAILED), await(failing.closed).map(SkeinException::reason));

        Events events = new Events();
        SubscribeOptions resume = SubscribeOptions.resume(failed.resumeToken().orElseThrow());
        try (PatternSubscription subscription = client.subscribePattern("throw.*", resume, events)) {
            eventually(() -> assertEquals(List.of(2L, 3L, "caught up"), events.all));
        }
        assertEquals(Optional.empty(), await(events.closed));
    }

    @Test
    void theCommandLineAcknowledgesExactlyWhatItPrints() throws IOException {
        publish(client, "cli.", 3, 10);
        skein(0, "groups create cli --channels default:cli.* --from earliest");

        List<String> lines =
                new ArrayList<>(skein(0, "consume cli --json --count 7").out());
        assertEquals(7, lines.size());
        Skein full = Skein.run(cluster.endpoints()[0], 1, "consume cli --json", 5);
        assertTrue(full.err().contains("cannot write to standard output"), full.err());
        lines.addAll(full.out());
        awaitLag("cli", 18);
        lines.addAll(skein(0, "consume cli --json --count 18").out());

        assertEquals(30, lines.stream().distinct().count());
        for (String line : lines) {
            assertEquals(1, json(line).path("deliveryCount").asInt(), line);
        }
        awaitLag("cli", 0);
    }

    @Test
    @Tag("slow")
    void aSignalOrAClosedPipeEndsTheCommandWithNothingLostOrRepeated(@TempDir Path files) throws Exception {
        create(GroupSpec.of("signal", "signal.*"));
        publish(client, "signal.", 10, 500);
        Path printed = files.resolve("printed");
        List<String> arguments = List.of("consume", "signal", "--timeout=30s", "--endpoints", cluster.endpoints()[0]);
        ProcessBuilder command = new ProcessBuilder(new JavaCommand(
                                List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"), SkeinCli.class.getName(), arguments)
                        .line())
                .redirectError(ProcessBuilder.Redirect.INHERIT);

        Process unread = command.start();
        Process interrupted = command.redirectOutput(printed.toFile()).start();
        try {
            unread.getInputStream().close();
            eventually(() -> assertTrue(Files.size(printed) > 0));
            interrupted.destroy();
            interrupted.waitFor();
            assertEquals(1, unread.waitFor());
        } finally {
            unread.destroyForcibly();
            interrupted.destroyForcibly();
        }

        awaitLag("signal", 5_000 - Files.readAllLines(printed).size());
    }

    @Test
    void theCommandLineOperatesAGroup() throws IOException {
        publish(client, "ops.", 1, 2);
        skein(0, "groups create ops --channels ops.* --lease 1m --dead-letter failed --attempts-max 2");
        assertTrue(skein(1, "groups create ops --channels other").err().contains("ALREADY_EXISTS"));
        assertTrue(skein(2, "groups create x --channels x --from soon").err().contains("earliest, latest or"));
        assertTrue(skein(2, "groups reset ops --from earliest").err().contains("--yes"));
        awaitLag("ops", 0);

        skein(0, "groups pause ops");
        skein(0, "groups reset ops --from earliest --yes");
        awaitLag("ops", 2);
        JsonNode described = json(skein(0, "groups describe ops --json").out().get(0));
        assertTrue(described.path("paused").asBoolean());
        assertEquals(60_000, described.path("leaseMs").asInt());
        assertEquals(2, described.path("lag").path("messages").asInt());
        assertTrue(skein(0, "groups describe ops").out().get(1).endsWith("to default:failed after 2 attempts"));
        assertTrue(skein(0, "groups list").out().stream()
                .anyMatch(line -> line.matches("ops +default:ops\\.\\* +ordered +paused +0 +2 .*")));

        skein(0, "groups resume ops");
        assertTrue(skein(0, "consume ops --count 1").out().get(0).matches("default:ops.0  1  \\S+  m0"));
        skein(0, "groups delete ops --yes");
        assertTrue(skein(1, "consume ops").err().contains("NOT_FOUND"));
    }

    @Test
    void theCommandLineFollowsAPatternAndResumes() {
        publish(client, "follow.", 4, 2);
        await(client.publish("follow.*", OutgoingMessage.of("literal")));

        Skein first = skein(0, "subscribe --pattern follow.* --from-serial 1 --count 3");
        String token = first.err().strip().replace("resume token: ", "");
        Skein rest = skein(0, "subscribe --pattern follow.* --until-caught-up --resume " + token);

        assertEquals(3, first.out().size());
        assertEquals("-- caught up", rest.out().get(6));
        assertEquals(
                10,
                Stream.concat(first.out().stream(), rest.out().stream())
                        .distinct()
                        .count());
        assertEquals(
                List.of("literal"),
                skein(0, "subscribe follow.* --last 1 --count 1 --raw").out());
        assertTrue(skein(2, "subscribe --pattern follow.* --last 1").err().contains("for a pattern"));
    }

    private static void create(GroupSpec spec) {
        await(client.groups().create(spec, GroupStart.latest()));
    }

    private static void awaitLag(String group, long messages) {
        eventually(() -> {
            var lag = await(client.groups().describe(group)).lag();
            assertFalse(lag.estimated());
            assertEquals(messages, lag.messages());
        });
    }

    private static Skein skein(int exitCode, String command) {
        return Skein.run(cluster.endpoints()[0], exitCode, command);
    }

    private static JsonNode json(String line) throws IOException {
        return new ObjectMapper().readTree(line);
    }

    private static String describe(PatternGap gap) {
        Gap range = gap.range().orElseThrow();
        return range.channel() + " " + range.firstSerial() + "-" + range.lastSerial() + " " + gap.cause();
    }

    private static class Events implements PatternListener {
        final List<Object> all = new CopyOnWriteArrayList<>();
        final CompletableFuture<Optional<SkeinException>> closed = new CompletableFuture<>();

        @Override
        public void onMessage(Message message) {
            all.add(message.serial());
        }

        @Override
        public void onGap(PatternGap gap) {
            all.add(describe(gap));
        }

        @Override
        public void onCaughtUp() {
            all.add("caught up");
        }

        @Override
        public void onClosed(Optional<SkeinException> cause) {
            closed.complete(cause);
        }
    }
}
