package dev.skein.systemtests.faults.browsers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Node.js with {@code test/replay.js} of client-js. Commands and events are lines of JSON. Thread-safe. */
public final class ReplayProcess implements AutoCloseable {
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private final Process process;
    private final PrintWriter commands;

    /** The two listeners are called on a thread of its own. */
    public ReplayProcess(
            Path built, Map<String, String> environment, Consumer<JsonNode> events, Consumer<String> problems)
            throws IOException {
        ProcessBuilder node = new ProcessBuilder("node", "test/replay.js")
                .directory(built.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        node.environment().putAll(environment);
        process = node.start();
        commands = new PrintWriter(process.outputWriter(UTF_8), true);
        Thread reader = new Thread(() -> read(events, problems), "client-js");
        reader.setDaemon(true);
        reader.start();
    }

    public static ObjectNode command(String name, int client) {
        return JSON.createObjectNode().put("command", name).put("client", client);
    }

    public void send(ObjectNode command) {
        commands.println(JSON.writeValueAsString(command));
    }

    private void read(Consumer<JsonNode> events, Consumer<String> problems) {
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                events.accept(JSON.readTree(line));
            }
            problems.accept("Node.js has exited");
        } catch (IOException | RuntimeException broken) {
            problems.accept("the events of Node.js cannot be read: " + broken);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
