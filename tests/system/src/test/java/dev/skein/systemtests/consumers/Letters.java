package dev.skein.systemtests.consumers;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.client.Deletion;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.Worker;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Retention;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes dead letters and looks for what is left of them. Nothing here waits for a letter to go, except an erasure. */
record Letters(SkeinClient client) {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    static Letters at(RunningCluster cluster) {
        SkeinClient client = SkeinClient.builder()
                .endpoints(cluster.server(cluster.nodes().get(0)).clientAddress())
                .followRoutes(false)
                .requestTimeout(PATIENCE)
                .publishTimeout(PATIENCE)
                .build();
        // A change gets one attempt, which the first connection of a busy JVM can outlast. A read is repeated.
        await(client.admin().namespaces());
        return new Letters(client);
    }

    void create(NamespaceSpec spec) {
        await(client.admin().createNamespace(spec.withShards(1)));
    }

    void publish(String channel, String... texts) {
        Stream.of(texts).forEach(text -> publish(channel, OutgoingMessage.of(text)));
    }

    void publish(String channel, OutgoingMessage message) {
        client.blocking().publish(channel, message);
    }

    /** Rejects every message of a channel with a new group, and returns the group's name. */
    String reject(String channel, String dead) {
        String group = (channel + "-" + dead).replace(':', '-');
        long expected = await(client.describeChannel(dead)).lastSerial()
                + messages(channel).size();
        await(client.groups().create(GroupSpec.of(group, channel).withDeadLetters(dead, 1), GroupStart.earliest()));
        try (Worker worker = client.consume(group, 1, delivery -> delivery.reject())) {
            eventually(() ->
                    assertEquals(expected, await(client.describeChannel(dead)).lastSerial()));
        }
        return group;
    }

    void rejectAndDeleteGroup(String channel, String dead) {
        await(client.groups().delete(reject(channel, dead)));
    }

    /** As the command line does it, with {@code --wait}. */
    void delete(Deletion deletion) {
        await(client.deletions()
                .delete(deletion.limitedTo(await(client.deletions().preview(deletion)))));
        erase(deletion.channel());
    }

    void erase(String channel) {
        assertEquals(
                List.of(),
                await(client.erasure().awaitChannel(channel, PATIENCE, progress -> {}))
                        .pending());
    }

    void deleteNamespace(String name) {
        await(client.admin().namespaces()).stream()
                .filter(namespace -> namespace.spec().name().equals(name))
                .forEach(namespace -> await(client.admin().deleteNamespace(name, namespace.epoch())));
        assertEquals(
                List.of(),
                await(client.erasure().awaitNamespace(name, PATIENCE, progress -> {}))
                        .pending());
    }

    /** Has retention remove all messages of a channel's namespace. */
    void trim(String channel) {
        NamespaceChange change = NamespaceChange.of(channel.substring(0, channel.indexOf(':')));
        await(client.admin()
                .alterNamespace(change.withRetention(
                        Retention.unlimited().withAge(Duration.ofSeconds(1)).withLatestPerKey())));
        eventually(() -> assertEquals("", texts(channel)));
    }

    List<Message> messages(String channel) {
        return client.blocking()
                .history(HistoryQuery.oldestFirst(channel).withLimit(1_000))
                .messages();
    }

    String texts(String channel) {
        return messages(channel).stream().map(Message::text).collect(Collectors.joining(" "));
    }

    /** Whether a node log below the directory has the text. */
    static boolean isOnDisk(Path directory, String text) throws IOException {
        File[] children = directory.toFile().listFiles();
        for (File child : children == null ? new File[0] : children) {
            if (child.isDirectory() ? isOnDisk(child.toPath(), text) : directory.endsWith("log") && has(child, text)) {
                return true;
            }
        }
        return false;
    }

    private static boolean has(File file, String text) throws IOException {
        try {
            return Files.readString(file.toPath(), StandardCharsets.ISO_8859_1).contains(text);
        } catch (NoSuchFileException deleted) {
            return false;
        }
    }
}
