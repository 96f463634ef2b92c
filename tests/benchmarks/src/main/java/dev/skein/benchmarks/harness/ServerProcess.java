package dev.skein.benchmarks.harness;

import dev.skein.local.process.ClusterException;
import dev.skein.local.process.JavaCommand;
import dev.skein.local.process.OwnedProcess;
import dev.skein.local.process.ReadyLine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A server process started here. Whatever happens, it ends with this process. Used by one thread. */
public final class ServerProcess {

    private static final long STOP_SECONDS = 15;
    private static final Duration START = Duration.ofMinutes(2);
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly), "kill-servers"));
    }

    private final String name;
    private final List<String> command;
    private final Map<String, String> environment;
    private final Path log;
    private final ReadyLine output;
    private Process process;

    private ServerProcess(String name, List<String> command, Map<String, String> environment, Path log)
            throws IOException {
        this.name = name;
        this.command = command;
        this.environment = environment;
        this.log = log;
        this.output = new ReadyLine(log);
        this.process = launch();
    }

    /** Starts a command. */
    public static ServerProcess start(String name, List<String> command, Map<String, String> environment, Path log)
            throws IOException {
        return new ServerProcess(name, List.copyOf(command), Map.copyOf(environment), log);
    }

    /** A Java command line with this process's runtime. */
    public static List<String> java(List<String> jvmFlags, String classPath, String main, List<String> arguments) {
        return new JavaCommand(jvmFlags, main, arguments, classPath).line();
    }

    /** Runs a command to its end and answers its exit code. */
    public static int run(List<String> command, Path log) throws IOException {
        try {
            return builder(command, log).start().waitFor();
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static ProcessBuilder builder(List<String> command, Path log) {
        return new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }

    private Process launch() throws IOException {
        ProcessBuilder builder = builder(command, log);
        builder.environment().putAll(environment);
        Process started = builder.start();
        RUNNING.add(started);
        return started;
    }

    public String name() {
        return name;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Ends it with SIGKILL and waits until it is gone. */
    public void kill() throws IOException {
        process.destroyForcibly();
        awaitExit();
    }

    /** Stops it with SIGSTOP; its sockets stay open and silent. */
    public void pause() throws IOException {
        signal("STOP");
    }

    /** Lets a stopped process go on. */
    public void resume() throws IOException {
        signal("CONT");
    }

    /** Starts a dead process again. */
    public void restart() throws IOException {
        if (!process.isAlive()) {
            process = launch();
        }
    }

    /** Sends SIGTERM and does not wait. */
    public void terminate() {
        process.destroy();
    }

    /** Ends it, politely first. */
    public void stop() {
        process.destroy();
        try {
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor(STOP_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        RUNNING.remove(process);
    }

    /** Ends all of them at once. */
    public static void stopAll(List<ServerProcess> servers) {
        servers.forEach(server -> server.process.destroy());
        servers.forEach(ServerProcess::stop);
    }

    /** @throws ClusterException with the end of its log when it has ended */
    public void checkAlive() throws IOException {
        if (!process.isAlive()) {
            throw new ClusterException(name + " ended while starting; the end of " + log + ":\n  " + output.evidence());
        }
    }

    /** Waits until it has written this. */
    public void awaitLogged(String text) throws IOException {
        Waiting.until(name, START, () -> {
            checkAlive();
            return hasLogged(text);
        });
    }

    boolean hasLogged(String text) throws IOException {
        return output.contains(text);
    }

    private void awaitExit() throws IOException {
        try {
            process.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
            RUNNING.remove(process);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void signal(String signal) throws IOException {
        if (process.isAlive()) {
            OwnedProcess.signal(signal, List.of(OwnedProcess.of(process.pid())));
        }
    }

    private static IOException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new IOException("interrupted while waiting for a process", e);
    }
}
