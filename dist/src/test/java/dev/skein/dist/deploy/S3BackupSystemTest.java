package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.Slowly.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Deletion;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command line, one node and a real S3 server. */
@Tag(Host.TOOLS)
@Timeout(600)
class S3BackupSystemTest {
    private static Host host;
    private static S3Server s3;
    private static SkeinClient client;
    private static String endpoint;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        host = new Host(directory);
        s3 = new S3Server(host);
        Host.Running node = host.start("skein", "dev", "--port", "0", "--json");
        eventually(() -> endpoint =
                DeployFiles.JSON.readTree(node.output()).get("client").asString());
        client = SkeinClient.builder()
                .endpoints(endpoint)
                .publishTimeout(Duration.ofMinutes(2))
                .requestTimeout(Duration.ofMinutes(1))
                .build();
    }

    @AfterAll
    static void stop() {
        try {
            if (client != null) {
                client.close();
            }
        } finally {
            host.close();
        }
    }

    @Test
    void moreThanAThousandObjectsAreVerifiedPrunedAndRestored() throws IOException {
        fill("wide", 128, 500, 10);
        String secret = "a message that must leave the backup";
        client.blocking().publish("wide:erased", OutgoingMessage.of(secret));
        for (int increment = 0; increment < 8; increment++) {
            client.blocking().publish("wide:0", OutgoingMessage.of("more"));
            backup("create s3://backups/wide --namespace wide").succeeded();
        }
        client.deletions().delete(Deletion.purge("wide:erased")).join();
        backup("create s3://backups/wide/ --namespace wide").succeeded();
        assertTrue(s3.objects("wide") > 1_100);
        assertTrue(backup("verify s3://backups/wide").succeeded().contains("is intact"));

        assertTrue(backup("prune s3://backups/wide --keep 1d").succeeded().contains("Increments removed: 0"));
        assertTrue(backup("prune s3://backups/wide --keep 0")
                .succeeded()
                .contains("Increments removed: 8. Messages removed: 1."));

        assertEquals(128 + 4, s3.objects("wide"), "the shards, keys, manifest, catalog and probe");
        assertRestores("wide");
    }

    @Test
    void aKilledBackupResumesWithLessHeapThanData() throws IOException {
        fill("large", 1, 1_200, 100_000);
        Host.Running killed = backup("create s3://backups/large --namespace large --rate 8MiB");
        eventually(() -> assertTrue(s3.objects("large/000001/large.0") >= 3));
        killed.process().destroyForcibly().onExit().join();
        Map<Path, Long> uploaded = s3.files("large/000001/large.0").stream()
                .collect(Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
        assertFails("is unfinished", backup("verify s3://backups/large"));

        backup("create s3://backups/large --namespace large").succeeded();

        uploaded.forEach((file, time) -> assertEquals(time, file.toFile().lastModified(), file::toString));
        assertRestores("large");
    }

    @Test
    void aWriterThatWakesUpAfterAnotherHasCommittedChangesNothing() throws IOException {
        fill("raced", 1, 200, 100_000);
        Host.Running paused = backup("create s3://backups/raced --namespace raced --rate 2MiB");
        eventually(() -> assertTrue(s3.objects("raced/000001/raced.0") > 0));
        host.shell("kill -STOP " + paused.process().pid()).succeeded();
        client.blocking().publish("raced:0", OutgoingMessage.of("later"));
        backup("create s3://backups/raced --namespace raced").succeeded();

        host.shell("kill -CONT " + paused.process().pid()).succeeded();

        assertFails("another writer", paused);
        assertRestores("raced");
    }

    @Test
    void wrongSettingsAreNamed() throws IOException {
        String create = "create s3://backups/none --namespace default";
        assertFails("s3://backups/none: HTTP 403 SignatureDoesNotMatch", backup(create, "AWS_SECRET_ACCESS_KEY=wrong"));
        assertFails("InvalidAccessKeyId", backup("verify s3://backups/none", "AWS_ACCESS_KEY_ID=nobody"));
        assertFails("NoSuchBucket", backup("verify s3://missing/none"));
        assertFails("(expected: a Skein backup)", backup("restore s3://backups/none"));
        assertFails("check AWS_ENDPOINT_URL", backup(create, "AWS_ENDPOINT_URL=http://" + host.newAddress() + ":9000"));
        assertFails("DIR: gs://backups (expected: a directory, or s3://BUCKET/PREFIX)", backup("verify gs://backups"));
    }

    private static Host.Running backup(String arguments, String... variables) throws IOException {
        List<String> command = new ArrayList<>(List.of(variables));
        command.addAll(List.of("SKEIN_JAVA_OPTS=-Xmx64m", "SKEIN_ENDPOINTS=" + endpoint, "skein", "backup"));
        command.addAll(List.of(arguments.split(" ")));
        return host.start(command, s3.variables());
    }

    private static void fill(String namespace, int shards, int messages, int bytes) {
        client.admin()
                .createNamespace(NamespaceSpec.named(namespace).withShards(shards))
                .join();
        Random random = new Random(1);
        for (int i = 0; i < messages; i++) {
            byte[] payload = new byte[bytes];
            random.nextBytes(payload);
            client.blocking().publish(namespace + ":" + i % 100, OutgoingMessage.of(payload));
        }
    }

    private static void assertRestores(String namespace) throws IOException {
        backup("restore s3://backups/%s --as %<s-copy --shards 2".formatted(namespace))
                .succeeded();
        for (int channel = 0; channel < 100; channel++) {
            assertEquals(digests(namespace + ":" + channel), digests(namespace + "-copy:" + channel));
        }
    }

    private static List<String> digests(String channel) {
        List<String> digests = new ArrayList<>();
        for (Optional<HistoryQuery> query = Optional.of(HistoryQuery.oldestFirst(channel)); query.isPresent(); ) {
            HistoryPage page = client.blocking().history(query.get());
            page.messages()
                    .forEach(message -> digests.add(message.serial() + " "
                            + Arrays.hashCode(message.payload().toByteArray())));
            query = page.next();
        }
        assertFalse(digests.isEmpty());
        return digests;
    }

    private static void assertFails(String text, Host.Running command) {
        assertNotEquals(0, command.exitCode(), command::output);
        assertTrue(command.output().contains(text), command::output);
    }
}
