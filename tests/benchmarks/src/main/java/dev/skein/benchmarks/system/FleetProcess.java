package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.sockets.FleetMain;
import dev.skein.benchmarks.sockets.FleetReport;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/**
 * {@link dev.skein.benchmarks.sockets.EdgeFleet} in a process of its own, so that neither its collector nor its turn on a core delays what is measured beside it. It gives way to
 * other processes: thousands of real clients would bring their own processors. Ends with this process. Used by one thread.
 */
public final class FleetProcess implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> GIVES_WAY = List.of("chrt", "--idle", "0");
    private static final List<String> JVM_FLAGS =
            List.of("-Xms256m", "-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    private final Process process;
    private final Writer questions;
    private final BufferedReader answers;

    /**
     * Returns when all clients are subscribed.
     *
     * @param addresses at least two; all begin at the first
     * @param channels of the clients, in turn
     */
    FleetProcess(List<String> addresses, List<String> channels, int size, File log) throws IOException {
        List<String> command = new ArrayList<>(GIVES_WAY);
        command.addAll(ServerProcess.java(
                JVM_FLAGS,
                SkeinTarget.classPath(),
                FleetMain.class.getName(),
                List.of("" + size, String.join(",", addresses), String.join(",", channels))));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log))
                .start();
        questions = process.outputWriter(StandardCharsets.UTF_8);
        answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        try {
            report();
        } catch (IOException | JacksonException e) {
            close();
            throw new IOException("WebSockets did not start (" + e.getMessage() + "); see " + log, e);
        }
    }

    /** What has become of them until now. */
    public FleetReport report() throws IOException {
        questions.write("\n");
        questions.flush();
        String answer = answers.readLine();
        if (answer == null) {
            throw new IOException("the clients' process has ended");
        }
        return JSON.readValue(answer, FleetReport.class);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
