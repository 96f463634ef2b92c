package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import dev.skein.systemtests.faults.browsers.ClientJs;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.reference.Fold;
import dev.skein.systemtests.model.reference.Model;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Rooms of client-js that stay open in a Node.js process, one for each channel with changes and without participants.
 * Each must come to equal the model's folded history. Without a built client it does nothing. Used by one thread.
 */
public final class OpenRooms implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String USER = "viewer";

    private final Nodes nodes;
    private final Model model;
    private final Optional<Path> clientJs;
    private @Nullable Process process;

    public OpenRooms(Nodes nodes, Model model, Optional<Path> clientJs) {
        this.nodes = nodes;
        this.model = model;
        this.clientJs = clientJs;
    }

    /** Builds the checkout's client-js in a directory. Empty if npm is missing. */
    public static Optional<Path> buildClient(Path directory) throws IOException {
        boolean hasNpm = Splitter.on(File.pathSeparator)
                .splitToStream(System.getenv().getOrDefault("PATH", ""))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "npm")));
        try {
            return hasNpm ? Optional.of(ClientJs.build(directory)) : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while building client-js", e);
        }
    }

    /** A room is opened when its channel is first checked. */
    void check(String prefix) {
        for (String channel : clientJs.isEmpty() ? List.<String>of() : model.channels(prefix)) {
            if (model.hasChanges(channel) && !model.hasParticipants(channel)) {
                List<String> expected = new Fold(model.channel(channel), USER)
                        .lines().stream().map(OpenRooms::describe).toList();
                eventually(() -> expectEqual("open room of " + channel, shown(channel), expected));
            }
        }
    }

    /** Closes the rooms of channels that begin with a prefix. */
    public void close(String prefix) {
        if (process != null) {
            ask(Map.of("close", prefix));
        }
    }

    /** Breaks the connection. The client's own clock does not follow the model's, so it must learn what has expired. */
    public void reconnect() {
        if (process != null) {
            ask(Map.of("reconnect", true));
        }
    }

    private List<String> shown(String channel) {
        List<String> lines = new ArrayList<>();
        ask(Map.of("show", channel)).forEach(line -> lines.add(line.asString()));
        return lines;
    }

    private static String describe(Fold.Line line) {
        return "%d@%d %s %d %s %s"
                .formatted(
                        line.serial(),
                        line.version(),
                        line.text(),
                        line.reactions(),
                        line.author(),
                        line.editor().orElse("-"));
    }

    private JsonNode ask(Map<String, Object> command) {
        List<String> gateways =
                nodes.running().stream().map(node -> "http://" + node.gateway()).toList();
        try {
            Process running = process == null ? start() : process;
            process = running;
            running.outputWriter(UTF_8)
                    .append(JSON.writeValueAsString(
                            Map.of("gateways", gateways, "token", nodes.token(USER), "command", command)))
                    .append('\n')
                    .flush();
            String reply = running.inputReader(UTF_8).readLine();
            if (reply == null) {
                throw new IOException("the process of the open rooms has ended");
            }
            return JSON.readTree(reply);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process start() throws IOException {
        String script = Resources.toString(Resources.getResource(OpenRooms.class, "open-rooms.mjs"), UTF_8);
        return new ProcessBuilder("node", "--input-type=module", "--eval", script)
                .directory(clientJs.orElseThrow().toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
