package dev.skein.benchmarks.audience;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.system.SkeinTarget;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import tools.jackson.databind.ObjectMapper;

/** Viewers in as many processes as the limit of descriptors needs. They end with this process. Used by one thread. */
public final class Audience implements AutoCloseable {
    /** Below a common limit of 20,000 descriptors. */
    public static final int SOCKETS_OF_PROCESS_MAX = 17_000;

    private static final int OPENING_MAX = 5_000;

    private static final List<String> JVM_FLAGS = List.of("-Xms1g", "-Xmx1g", "-XX:+UseSerialGC");
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Child(Process process, Writer commands, BufferedReader reports) {}

    private final List<Child> children = new ArrayList<>();
    private final AudiencePlan plan;
    private final int size;

    /** Starts the processes; nobody connects yet. */
    public Audience(AudiencePlan plan, int size) throws IOException {
        this.plan = plan;
        this.size = size;
        List<String> command =
                ServerProcess.java(JVM_FLAGS, SkeinTarget.classPath(), AudienceMain.class.getName(), List.of());
        for (int held = 0; held < size; held += SOCKETS_OF_PROCESS_MAX) {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            Child child = new Child(
                    process, process.outputWriter(StandardCharsets.UTF_8), process.inputReader(StandardCharsets.UTF_8));
            children.add(child);
            child.commands.write(JSON.writeValueAsString(plan) + "\n");
        }
        report();
    }

    /** How many viewers each room has once all have arrived. */
    public Map<String, Long> viewersByRoom() {
        Map<String, Long> viewers = new HashMap<>();
        for (int viewer = 0; viewer < size; viewer++) {
            plan.roomsOf(viewer).forEach(room -> viewers.merge(room, 1L, Long::sum));
        }
        return viewers;
    }

    /** All connect. Does not wait for them. */
    public void arrive() throws IOException {
        tell(child -> "arrive " + firstOf(child) + " " + firstOf(child + 1));
    }

    /** All open their rooms, {@value #OPENING_MAX} viewers at once. Does not wait for them. */
    public void watch() throws IOException {
        tell(child -> "watch " + OPENING_MAX / children.size());
    }

    /** Within the period, a fraction of the viewers react and mark their rooms as read. Some also type, or reload. */
    public AudienceReport act(Duration period, double fraction) throws IOException {
        return tell(child -> "act " + period.toMillis() + " " + fraction);
    }

    /** New connections avoid this gateway. */
    public void forget(String gateway) throws IOException {
        tell(child -> "forget " + gateway);
    }

    /** Ends the measurement of delays that {@link #act} has begun. */
    public AudienceReport stopTiming() throws IOException {
        return tell(child -> "stop");
    }

    /** Without the rooms' states. */
    public AudienceReport report() throws IOException {
        return tell(child -> "report");
    }

    /** With the rooms' states. */
    public AudienceReport compare() throws IOException {
        return tell(child -> "compare");
    }

    private long firstOf(int child) {
        return (long) size * child / children.size();
    }

    private AudienceReport tell(IntFunction<String> command) throws IOException {
        for (int i = 0; i < children.size(); i++) {
            children.get(i).commands.append(command.apply(i)).append('\n').flush();
        }
        List<AudienceReport> reports = new ArrayList<>();
        for (Child child : children) {
            String line = child.reports.readLine();
            if (line == null) {
                throw new IOException("a process of viewers has ended");
            }
            reports.add(JSON.readValue(line, AudienceReport.class));
        }
        return reports.stream().reduce(AudienceReport::plus).orElseThrow();
    }

    @Override
    public void close() {
        children.forEach(child -> child.process.destroyForcibly());
    }
}
