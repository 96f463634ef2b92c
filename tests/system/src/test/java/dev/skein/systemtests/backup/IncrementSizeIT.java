package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.systemtests.backup.Histories.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.BackupVerifier;
import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.client.BlockingClient;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.RoomChange;
import dev.skein.client.admin.NamespaceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Increments of a namespace with many quiet channels. */
class IncrementSizeIT extends SingleNodeBackups {

    @Test
    void anIncrementHoldsOnlyTheChangedChannelsAndARestoreHasAll() {
        List<String> names = fill("quiet");
        long full = create("quiet").fileBytes();
        publish("quiet:" + names.get(0), "second");
        await(client.deletions().delete(Deletion.of("quiet:" + names.get(1), 1)));

        long next = create("quiet").fileBytes();

        assertTrue(next < full / 100, () -> next + " of " + full + " bytes");
        Instant pruned = moment();
        publish("quiet:" + names.get(2), "third");
        create("quiet");
        assertEquals(1, BackupPruner.prune(backup, pruned, progress -> {}).incrementsRemoved());
        assertTrue(create("quiet").fileBytes() < full / 100);
        BackupVerifier.verify(backup);
        assertEquals(
                names.size() + 1,
                restore(RESTORE.withNewName("copy")).namespaces().get(0).messages());
        assertEquals(
                List.of("first second", "DELETED", "first third", "first"),
                names.stream()
                        .limit(4)
                        .map(name -> texts(client, "copy:" + name))
                        .toList());
    }

    @Test
    void aJoinCopiesFewOfARoomsParticipants() {
        createNamespace(NamespaceSpec.named("crowd").withShards(1).withChanges().withParticipants());
        changeRoom("crowd:a", RoomChange.create());
        IntStream.range(0, 3_000)
                .mapToObj(i -> client.rooms().change("crowd:a", RoomChange.add("user-" + i)))
                .toList()
                .forEach(CompletableFuture::join);
        await(client.deletions().delete(Deletion.purge("crowd:a")));
        long full = create("crowd").fileBytes();
        changeRoom("crowd:a", RoomChange.add("abe"));

        long next = create("crowd").fileBytes();

        assertTrue(next < full / 10, () -> next + " of " + full + " bytes");
        restore(RESTORE.withNewName("crowd-copy"));
        assertEquals(3_002, await(client.rooms().describe("crowd-copy:a")).participants());
    }

    @Test
    void corruptEarlierChannelsLeadToACompleteList() throws IOException {
        fill("hurt");
        create("hurt");
        Path file = backup.resolve("000001/hurt.0");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1]++;
        Files.write(file, bytes);

        create("hurt");

        assertFalse(BackupDirectory.open(new LocalStorage(backup))
                .lastIncrement()
                .namespaces()
                .get(0)
                .getShards(0)
                .getHeader()
                .getChannelDelta());
    }

    private static List<String> fill(String namespace) {
        createNamespace(NamespaceSpec.named(namespace).withShards(2));
        List<String> names =
                new Random(1).longs(3_000).mapToObj(Long::toHexString).toList();
        names.stream()
                .map(name -> client.publish(namespace + ":" + name, OutgoingMessage.of("first")))
                .toList()
                .forEach(BlockingClient::await);
        return names;
    }
}
