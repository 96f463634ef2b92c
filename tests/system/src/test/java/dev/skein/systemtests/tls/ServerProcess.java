package dev.skein.systemtests.tls;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.local.process.JavaCommand;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A node's process whose connections to others go through a proxy. */
final class ServerProcess implements AutoCloseable {

    private final Process process;
    private final Path printed;

    ServerProcess(Path config, InetSocketAddress proxy) throws IOException {
        printed = config.resolveSibling(config.getFileName() + ".log");
        List<String> flags = new ArrayList<>(List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        flags.addAll(JavaCommand.proxyFlags(proxy.getPort()));
        List<String> arguments = List.of("--config", config.toString());
        ProcessBuilder builder =
                new ProcessBuilder(new JavaCommand(flags, "dev.skein.server.SkeinServerMain", arguments).line());
        builder.environment().putAll(JavaCommand.environment());
        process = builder.redirectErrorStream(true)
                .redirectOutput(printed.toFile())
                .start();
    }

    void awaitReady() {
        eventually(Duration.ofMinutes(2), () -> {
            List<String> lines = Files.readAllLines(printed);
            assertTrue(
                    process.isAlive() && lines.stream().anyMatch(line -> line.startsWith("ready ")), lines::toString);
        });
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
