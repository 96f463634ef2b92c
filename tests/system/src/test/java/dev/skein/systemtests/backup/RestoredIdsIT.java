package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.systemtests.backup.Histories.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupPruner;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Retention;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Retries with message ids after a restore. */
class RestoredIdsIT extends SingleNodeBackups {

    private static final List<OutgoingMessage> MESSAGES = List.of(
            OutgoingMessage.of("draft").withKey("title").withMessageId("superseded"),
            OutgoingMessage.of("copied").withMessageId("deleted after an increment"),
            OutgoingMessage.of("final").withKey("title").withMessageId("kept"),
            OutgoingMessage.of("spam").withMessageId("never copied"));

    @Test
    void aRetryBringsBackNoRemovedMessageEvenAfterPruning() {
        createNamespace(NamespaceSpec.named("ids")
                .withShards(1)
                .withRetention(Retention.unlimited().withLatestPerKey()));
        MESSAGES.subList(0, 2).forEach(message -> publish("ids:a", message));
        create("ids");
        MESSAGES.subList(2, 4).forEach(message -> publish("ids:a", message));
        await(client.deletions().delete(Deletion.of("ids:a", 2)));
        await(client.deletions().delete(Deletion.of("ids:a", 4)));
        create("ids");

        restore(RESTORE.withNewName("ids-copy").withShards(3));
        BackupPruner.prune(backup, Instant.MAX, progress -> {});
        restore(RESTORE.withNewName("ids-pruned"));

        for (String channel : List.of("ids-copy:a", "ids-pruned:a")) {
            assertEquals(
                    List.of(1L, 2L, 3L, 4L),
                    MESSAGES.stream()
                            .map(message -> publish(channel, message))
                            .filter(Receipt::duplicate)
                            .map(Receipt::serial)
                            .toList());
            assertEquals("SUPERSEDED DELETED final DELETED", texts(client, channel));
        }
    }

    @Test
    void onlyTheIdsBeforeTheRestoredTimeCount() {
        createNamespace(NamespaceSpec.named("past").withShards(1));
        publish("past:a", MESSAGES.get(2));
        publish("past:a", MESSAGES.get(3));
        await(client.deletions().delete(Deletion.of("past:a", 2)));
        Instant until = moment();
        publish("past:a", MESSAGES.get(1));
        create("past");

        restore(RESTORE.withNewName("past-copy").withUntil(until));

        assertTrue(publish("past-copy:a", MESSAGES.get(3)).duplicate());
        assertFalse(publish("past-copy:a", MESSAGES.get(1)).duplicate());
        assertEquals("final DELETED copied", texts(client, "past-copy:a"));
    }
}
