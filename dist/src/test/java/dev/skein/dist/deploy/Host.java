package dev.skein.dist.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a test's processes, and gives them a network: loopback addresses, and a hosts file that replaces DNS in their
 * JVMs. Closing it kills the processes.
 */
final class Host implements AutoCloseable {

    /** The JUnit tag of tests that need more than Java. */
    static final String TOOLS = "deploy";

    private static final Path INSTALLATION =
            Path.of(System.getProperty("skein.installation", "target/skein")).toAbsolutePath();
    private static final long MINUTES_MAX = 3;

    private final Path directory;
    private final String subnet = "127.77." + ThreadLocalRandom.current().nextInt(1, 255) + ".";
    private final Map<String, List<String>> namesByAddress = new TreeMap<>();
    private final List<Running> started = new CopyOnWriteArrayList<>();
    private int addresses;

    /** A process. Standard output and standard error go to one file. */
    record Running(Process process, Path log) {

        String output() {
            try {
                return new String(Files.readAllBytes(log), UTF_8);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }

        int exitCode() {
            return process.onExit()
                    .orTimeout(MINUTES_MAX, TimeUnit.MINUTES)
                    .join()
                    .exitValue();
        }

        String succeeded() {
            assertEquals(0, exitCode(), this::output);
            return output();
        }
    }

    Host(Path directory) throws IOException {
        this.directory = directory;
        name("127.0.0.1", List.of("localhost"));
    }

    Path directory() {
        return directory;
    }

    synchronized String newAddress() {
        return subnet + ++addresses;
    }

    /** Replaces the names of an address. A name may have several addresses. */
    void name(String address, List<String> names) throws IOException {
        namesByAddress.put(address, names);
        String hosts = namesByAddress.entrySet().stream()
                .flatMap(entry -> entry.getValue().stream().map(name -> entry.getKey() + " " + name + "\n"))
                .collect(Collectors.joining());
        Path next = Files.writeString(directory.resolve("hosts.new"), hosts);
        Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    Running shell(String script) throws IOException {
        return start("sh", "-ec", script);
    }

    Running start(String... command) throws IOException {
        return start(List.of(command), Map.of());
    }

    /** Starts a command with {@code skein} on the path, and none of the user's variables. */
    Running start(List<String> command, Map<String, String> variables) throws IOException {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("PATH", INSTALLATION.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("HOME", directory.toString());
        environment.put("TMPDIR", directory.toString());
        environment.put("SKEIN_CACHE", "off");
        environment.put(
                "SKEIN_JAVA_OPTS",
                "-Xms64m -Xmx256m -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + directory.resolve("hosts"));
        Path log = Files.createTempFile(directory, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        // ProcessBuilder would search the PATH of this JVM.
        builder.command(Stream.concat(Stream.of("env"), command.stream()).toList());
        Running running = new Running(builder.start(), log);
        started.add(running);
        return running;
    }

    @Override
    public void close() {
        started.forEach(running -> running.process().destroyForcibly());
        started.forEach(Running::exitCode);
    }
}
