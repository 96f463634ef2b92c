package dev.skein.dist;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A running script. Standard output and standard error go to one file. */
record Shell(Process process, Path log) implements AutoCloseable {

    private static final long MINUTES_MAX = 5;

    static Shell start(ProcessBuilder builder, Path log) throws IOException {
        builder.redirectInput(new File("/dev/null")).redirectErrorStream(true).redirectOutput(log.toFile());
        return new Shell(builder.start(), log);
    }

    String output() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    void awaitOutput(String text) {
        eventually(() -> text + " in:\n" + output(), () -> output().contains(text) || !process.isAlive());
        assertTrue(output().contains(text), () -> "ended without printing " + text + ":\n" + output());
    }

    int waitForExit() {
        return process.onExit().orTimeout(MINUTES_MAX, TimeUnit.MINUTES).join().exitValue();
    }

    /** Sends SIGTERM to the script and what it has started, and waits until they have ended. */
    @Override
    public void close() {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        // The script waits for its command, so that it stays the command's parent.
        List<ProcessHandle> commands = all.size() == 1 ? all : all.subList(1, all.size());
        commands.forEach(ProcessHandle::destroy);
        try {
            waitForExit();
        } finally {
            all.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
