package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.model.RestoreReport;
import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.FoldedMessage;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.core.Limits;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An edit after the restored time removes its message's earlier revisions once they have reached their limit. */
class ReplacedRevisionsIT extends SingleNodeBackups {

    @Test
    void aNoteCountsTheEditsThatStayRemovedAndUndoingRemovalsBringsThemBack() {
        createNamespace(NamespaceSpec.named("edits").withShards(1).withChanges());
        write("edits:often", "ann", "secret");
        write("edits:once", "ann", "polite");
        await(edit("edits:once", "rude"));
        editOften(0, Limits.REVISIONS_MAX - 100);
        create("edits");
        Instant until = moment();
        editOften(Limits.REVISIONS_MAX - 100, Limits.REVISIONS_MAX + 1);
        await(client.deletions().delete(Deletion.of("edits:once", 2)));
        await(edit("edits:once", "later"));
        create("edits");

        RestoreReport report = restore(RESTORE.withNewName("copy").withUntil(until));
        restore(RESTORE.withNewName("undone").withUntil(until).withUndoRemovals(true));

        String count = "undo removals to get them (" + (Limits.REVISIONS_MAX - 100 + 1) + " in ";
        assertTrue(report.notes().toString().contains(count), report::toString);
        assertEquals(List.of("polite"), texts("copy:once"));
        assertEquals(List.of("edit " + (Limits.REVISIONS_MAX - 101)), texts("undone:often"));
    }

    private static void editOften(int from, int to) {
        IntStream.range(from, to)
                .mapToObj(i -> edit("edits:often", "edit " + i))
                .toList()
                .forEach(receipt -> await(receipt));
    }

    private static CompletableFuture<Receipt> edit(String channel, String text) {
        return client.publish(
                channel, OutgoingMessage.of(text).withChange(Change.edit(1)).withUser("ann"));
    }

    private static List<String> texts(String channel) {
        return folded(channel).stream().map(FoldedMessage::text).toList();
    }
}
