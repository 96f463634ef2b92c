package dev.skein.systemtests.cli;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.client.Change;
import dev.skein.client.Credential;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinClient;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code skein rooms}, and room changes in the commands that read messages. */
@Timeout(120)
class RoomsCommandIT {
    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final String SECRET = "a-secret-of-at-least-32-characters";

    private static EmbeddedCluster cluster;
    private static SkeinClient client;
    private static String endpoint;
    private static Path config;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        TestNodes nodes = new TestNodes(directory, "[{name: default, shards: 1}]", "us")
                .withNodeOptions("  access: {rootKey: %s, tokens: {secret: %s, audience: skein, allow: ['%s']}}\n"
                        .formatted(
                                Files.writeString(directory.resolve("root"), ROOT),
                                SECRET,
                                "subscribe,publish,history=chat:*"));
        cluster = nodes.start();
        config = Files.writeString(directory.resolve("node.yaml"), nodes.text("us"));
        endpoint = nodes.client("us");
        client = SkeinClient.builder()
                .endpoints(endpoint)
                .credential(Credential.apiKey(ROOT))
                .build();
        eventually(() -> assertHas(
                skein(0, "namespaces create chat --shards 2 --preset chat --participants --json"),
                "\"participants\":true"));
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void adoptingAPresetKeepsStricterValuesAndListsWhatItChanges() {
        skein(
                0,
                "namespaces create strict --shards 1 --slow-mode 30s --payload JSON_OBJECT --message-size-max 1KiB"
                        + " --user-writes-per-second 1 --user-connections-max 99 --compact-after 1h");

        assertHas(
                skein(0, "namespaces update strict --preset chat --json"),
                "\"slowModeMs\":30000",
                "\"payload\":\"JSON_OBJECT\"",
                "\"messageBytesMax\":1024",
                "\"userWritesPerSecond\":1,",
                "\"compactAfterMs\":3600000",
                "changed rooms.userConnectionsMax from 99 to 32");
        assertHas(
                skein(0, "namespaces update strict --slow-mode 1s --preset live"),
                "changed rooms.slowModeMs from 30000 to 1000",
                "changed rooms.userConnectionsMax from 32 to 16");
    }

    @Test
    void aReplayFillsARoomInTheNamesOfItsSenders(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("chat.tsv"), "1\treplayed\tkay\twho said \"hi\"?\\n\n");
        skein(0, "rooms create chat:replayed");

        skein(0, "replay " + file + " --namespace chat");

        Message last = client.history(HistoryQuery.newestFirst("chat:replayed"))
                .join()
                .messages()
                .getFirst();
        assertEquals("{\"text\":\"who said \\\"hi\\\"?\\n\"}", last.text());
        assertEquals("kay", last.author().orElseThrow().user());
        assertHas(skein(0, "replay " + file + " --json"), "\"acked\":1,");
        assertHas(skein(0, "history replayed --json"), "\"sender\":\"kay\"");
    }

    @Test
    void aRoomIsCreatedUpdatedAndDescribed() {
        assertEquals("create description={}: serial 1\n", skein(0, "rooms create chat:a --as ann --description {}"));
        skein(0, "rooms update chat:a --open true");

        assertHas(skein(0, "rooms describe chat:a --as ann"), "chat:a open shown 1 owner {}");
        assertHas(
                skein(0, "rooms describe chat:a --json"),
                "\"open\":true,\"hideHistory\":false",
                "\"description\":\"{}\",\"participants\":1,\"own\":null");
    }

    @Test
    void participantsAreChangedAndTheHistoryShowsIt() {
        skein(0, "rooms create chat:b --as ann");
        assertEquals(
                "add ann role=member: no change\nadd bob role=member: serial 2\nadd eve role=member: serial 3\n",
                skein(0, "rooms add chat:b ann bob eve"));
        skein(0, "rooms set-role chat:b bob moderator");
        skein(0, "rooms mute chat:b bob 10m");
        skein(0, "rooms ban chat:b eve --as ann");

        assertHas(skein(0, "rooms participants chat:b"), "ann owner 1 0 -", "bob moderator 2 0 20");
        assertHas(skein(0, "rooms participants chat:b --banned --json"), "{\"user\":\"eve\",\"role\":null");
        assertHas(skein(1, "rooms add chat:b zoe eve"), "add zoe role=member: serial 7", "skein: ROOM_CONFLICT");

        Stream.of("unban chat:b eve", "mute chat:b bob 0", "add chat:b eve", "remove chat:b bob eve zoe")
                .forEach(command -> skein(0, "rooms " + command));
        assertEquals(1, skein(0, "rooms participants chat:b --json").lines().count());
        for (String read : List.of("history chat:b", "subscribe chat:b --from-serial 1 --until-caught-up")) {
            assertHas(skein(0, read), "[room mute bob for=10m]", "[room ban eve by ann]", "[room mute bob off]");
            assertHas(
                    skein(0, read + " --json"),
                    "\"room\":{\"action\":\"set_role\",\"user\":\"bob\",\"role\":\"moderator\"");
        }
    }

    @Test
    void listsHaveEveryPage() {
        skein(0, "rooms create chat:large");
        Stream.concat(
                        IntStream.range(0, 1_001)
                                .mapToObj(i -> client.rooms().change("chat:large", RoomChange.add("user" + i))),
                        IntStream.range(0, 101)
                                .mapToObj(i ->
                                        client.rooms().forUser("busy").change("chat:busy" + i, RoomChange.create())))
                .toList()
                .forEach(CompletableFuture::join);
        long serial = client.blocking()
                .publish("chat:large", OutgoingMessage.of("42"))
                .serial();
        client.blocking()
                .publish(
                        "chat:large",
                        OutgoingMessage.ofChange(Change.read(serial)).withUser("user999"));

        assertEquals(
                1_001, skein(0, "rooms participants chat:large --json").lines().count());
        assertEquals(101, skein(0, "rooms list chat busy --json").lines().count());
        assertEquals(
                List.of("USER", "user999"),
                skein(0, "rooms participants chat:large --seen " + serial)
                        .lines()
                        .map(line -> line.replaceFirst(" .*", ""))
                        .toList());
        assertHas(skein(0, "rooms list chat user1 --json"), "\"unread\":1", "\"text\":\"42\"");
    }

    @Test
    void aUserSeesAGapBeforeJoiningAndIsBoundByTheirRole() {
        skein(0, "rooms create chat:late --hide-history true");
        skein(0, "publish chat:late 42");
        skein(0, "rooms add chat:late kim");
        client.blocking()
                .publish(
                        "chat:late",
                        OutgoingMessage.of("43").withChange(Change.edit(2).asModerator()));
        String kim = "--endpoints " + endpoint + " --token "
                + run(0, "token create --user kim --config " + config).strip();

        assertHas(run(0, "history chat:late --from-serial 1 " + kim), "-- gap: serials 4 to 4 (BEFORE_JOIN)");
        assertHas(
                run(0, "subscribe chat:late --from-serial 1 --until-caught-up --json " + kim),
                "\"cause\":\"BEFORE_JOIN\"");
        assertHas(run(0, "rooms list chat " + kim), "chat:late member");
        assertHas(run(1, "rooms add chat:late zoe " + kim), "PERMISSION_DENIED");
    }

    @Test
    void controlCharactersInNamesAreEscaped() {
        String user = "a\u001b[2J\u202e";
        for (String command : List.of(
                "rooms create chat:odd --as " + user,
                "rooms mute chat:odd " + user + " 1h",
                "rooms participants chat:odd",
                "rooms participants chat:odd --json",
                "history chat:odd")) {
            assertFalse(skein(0, command).matches("(?s).*[\u001b\u202e].*"), command);
        }
    }

    @Test
    void wrongUsageExitsWithTwo() {
        assertHas(skein(2, "rooms add chat:a bob --role boss"), "--role: boss (expected: member, moderator or owner)");
        Stream.of("add chat:a", "update chat:a", "mute chat:a bob soon", "participants chat:a --seen 1 --banned")
                .forEach(command -> skein(2, "rooms " + command));
        assertHas(skein(1, "rooms describe chat:missing"), "ROOM_CONFLICT");
    }

    @Test
    void aListWithoutAUserSaysWhatIsMissing() {
        assertEquals(
                "skein: USER: none given (expected: a user's name after NAMESPACE, or a user's --token)\n",
                skein(2, "rooms list chat"));
        String token = run(0, "token create --user kim --config " + config).strip();
        assertHas(run(1, "rooms list default --endpoints " + endpoint + " --token " + token), "PERMISSION_DENIED");
    }

    /** Ignores the padding of columns. */
    private static void assertHas(String printed, String... parts) {
        Stream.of(parts)
                .forEach(part -> assertTrue(printed.replaceAll(" +", " ").contains(part), printed));
    }

    private static String skein(int exitCode, String command) {
        return run(exitCode, command + " --endpoints " + endpoint + " --api-key " + ROOT);
    }

    private static String run(int exitCode, String command) {
        StringWriter printed = new StringWriter();
        int actual = SkeinCli.execute(new PrintWriter(printed), new PrintWriter(printed), command.split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }
}
