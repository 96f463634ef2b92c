package dev.skein.systemtests.cli;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.client.Change;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.server.SkeinServer;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --wait} returns once the payload is in no file of any node, or names the nodes that may still have it. */
@Tag("slow")
class ErasureCommandIT {

    private final List<SkeinServer> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(SkeinServer::closeAtOnce);
    }

    @Test
    void waitsForEveryNodeAndNamesTheOneThatIsDown(@TempDir Path data) throws IOException {
        SmallConfig config = new SmallConfig(data, "a", "b", "c");
        nodes.addAll(config.startFounders());
        Stream.of("first-secret", "second-secret", "third-secret").forEach(text -> skein(0, "publish room " + text));
        eventually(() -> assertTrue(contains(data.resolve("n2"), "third-secret")));

        assertTrue(skein(0, "delete room --serial 1 --yes --wait").contains("erased on every node"));
        assertFalse(contains(data, "first-secret"));
        assertTrue(skein(0, "history room").contains("second-secret"));

        nodes.remove(2).closeAtOnce();
        String named = skein(1, "delete room --serial 2 --yes --wait --wait-timeout 1s --json");
        assertTrue(named.contains("{\"node\":\"n2\",\"shard\":\"\",\"reason\":\"unreachable"), named);
        assertTrue(contains(data.resolve("n2"), "second-secret"));

        nodes.add(config.start(2, "c"));
        skein(0, "delete room --serial 2 --yes --wait");
        assertFalse(contains(data, "second-secret"));

        assertTrue(skein(2, "namespaces delete default --yes --wait --wait-timeout soon")
                .contains("--wait-timeout"));
        assertTrue(contains(data, "third-secret"));
        skein(0, "namespaces delete default --yes --wait");
        assertFalse(contains(data, "third-secret"));
    }

    @Test
    void erasingAUserResumesWhenEveryNodeIsBack(@TempDir Path data) throws IOException {
        SmallConfig config = new SmallConfig(data, "a", "b", "c");
        nodes.addAll(config.startFounders());
        eventually(() -> skein(0, "namespaces create chat --shards 1 --changes"));
        try (SkeinClient client = SkeinClient.builder()
                .endpoints(nodes.get(0).clientAddress().toString())
                .build()) {
            Stream.of(
                            OutgoingMessage.of("draft-secret").withUser("ann"),
                            OutgoingMessage.of("answer").withUser("bob"),
                            OutgoingMessage.of("final-secret").withUser("ann").withChange(Change.edit(1)),
                            OutgoingMessage.ofChange(Change.react(2, "nod-secret"))
                                    .withUser("ann"))
                    .forEach(message -> client.publish("chat:room", message).join());
        }
        String folded = skein(0, "history chat:room --folded --json");
        assertTrue(folded.matches("(?s).*answer.*nod-secret.*final-secret.*") && !folded.contains("draft"), folded);
        eventually(() -> assertTrue(contains(data.resolve("n2"), "nod-secret")));

        nodes.remove(2).closeAtOnce();
        String stopped = skein(1, "erase-user ann --yes --wait-timeout 1s");
        Matcher resume = Pattern.compile("--resume \\S+").matcher(stopped);
        assertTrue(stopped.contains("n2: unreachable") && resume.find(), stopped);

        nodes.add(config.start(2, "c"));
        assertTrue(skein(0, "erase-user ann --yes " + resume.group()).contains("erased on every node"));
        assertFalse(contains(data, "-secret"));
        assertTrue(skein(0, "history chat:room --folded").contains("answer"));
    }

    private static boolean contains(Path path, String text) {
        File[] children = path.toFile().listFiles();
        try {
            return children != null
                    ? Stream.of(children).anyMatch(child -> contains(child.toPath(), text))
                    : Files.readString(path, StandardCharsets.ISO_8859_1).contains(text);
        } catch (NoSuchFileException deleted) {
            return false;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private String skein(int exitCode, String command) {
        StringWriter printed = new StringWriter();
        int actual = SkeinCli.execute(
                new PrintWriter(printed),
                new PrintWriter(printed),
                ("--endpoints " + nodes.get(0).clientAddress() + " " + command).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }
}
