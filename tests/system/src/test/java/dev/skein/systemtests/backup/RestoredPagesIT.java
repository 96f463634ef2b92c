package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.systemtests.backup.Histories.exact;
import static dev.skein.systemtests.backup.Histories.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.BlockingClient;
import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.FoldedMessage;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.admin.NamespaceSpec;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Restored messages of many channels share large entries, from which pages read them by offset. */
class RestoredPagesIT extends SingleNodeBackups {

    @Test
    void plainAndFoldedPagesAreUnchangedAndSurviveTheErasureOfANeighbour() {
        createNamespace(NamespaceSpec.named("wide").withShards(1).withChanges());
        IntStream.range(0, 1_500)
                .mapToObj(i -> client.publish(
                        "wide:" + i % 500, OutgoingMessage.of("message " + i).withUser("ann")))
                .toList()
                .forEach(BlockingClient::await);
        publish(
                "wide:7",
                OutgoingMessage.of("edited").withChange(Change.edit(2)).withUser("ann"));
        create("wide");
        restore(RESTORE.withNewName("copy"));

        await(client.deletions().delete(Deletion.of("copy:8", 2)));
        assertTrue(await(client.erasure().awaitChannel("copy:8", Duration.ofMinutes(2)))
                .erased());

        assertEquals("message 8 DELETED message 1008", texts(client, "copy:8"));
        assertEquals(exact(client, "wide:7"), exact(client, "copy:7"));
        assertEquals(
                List.of("message 7", "edited", "message 1007"),
                folded("copy:7").stream().map(FoldedMessage::text).toList());
    }
}
