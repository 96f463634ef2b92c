package dev.skein.systemtests.consumers;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static dev.skein.systemtests.consumers.Traffic.await;
import static dev.skein.systemtests.consumers.Traffic.publish;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.client.SkeinClient;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.local.process.JavaCommand;
import dev.skein.local.process.OwnedProcess;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A worker's process is paused for longer than a lease, and finds deliveries in its socket when it resumes. */
@Tag("slow")
class PausedWorkerSystemTest {
    private static final String GROUP = "paused";
    private static final String HANDLED = "handled ";

    @Test
    void itDoesNotHandleWhatAnotherWorkerHasAcknowledged(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("worker.log");
        try (RunningCluster cluster = aCluster().withRegions("us").start(directory);
                SkeinClient client = Traffic.connect(cluster.endpoints())) {
            GroupSpec group = GroupSpec.of(GROUP, "room.*").withLease(Duration.ofSeconds(1));
            await(client.groups().create(group, GroupStart.earliest()));
            Process worker = startWorker(cluster, output);
            try {
                publish(client, "room.", 1, 1);
                awaitNoLag(client);

                OwnedProcess.signal("STOP", List.of(OwnedProcess.of(worker.pid())));
                publish(client, "room.", 1, 8);
                try (SkeinClient other = Traffic.connect(cluster.endpoints())) {
                    other.consume(GROUP, 1, delivery -> {});
                    awaitNoLag(client);
                }
                OwnedProcess.signal("CONT", List.of(OwnedProcess.of(worker.pid())));
                publish(client, "room.", 1, 1);
                awaitNoLag(client);
            } finally {
                worker.destroyForcibly().waitFor();
            }
        }

        assertEquals(
                List.of(HANDLED + 1, HANDLED + 10),
                Files.readAllLines(output).stream()
                        .filter(line -> line.startsWith(HANDLED))
                        .distinct()
                        .toList());
    }

    private static void awaitNoLag(SkeinClient client) {
        eventually("the group has acknowledged everything", () -> {
            var lag = await(client.groups().describe(GROUP)).lag();
            return lag.messages() == 0 && !lag.estimated();
        });
    }

    private static Process startWorker(RunningCluster cluster, Path output) throws IOException {
        JavaCommand command = new JavaCommand(
                List.of("-XX:TieredStopAtLevel=1"), PrintingWorker.class.getName(), List.of(cluster.endpoints()));
        return new ProcessBuilder(command.line())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Ends with its standard input. */
    static final class PrintingWorker {
        public static void main(String[] endpoints) throws IOException {
            try (SkeinClient client = Traffic.connect(endpoints)) {
                client.consume(
                        GROUP,
                        64,
                        delivery ->
                                System.out.println(HANDLED + delivery.message().serial()));
                System.in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }
}
