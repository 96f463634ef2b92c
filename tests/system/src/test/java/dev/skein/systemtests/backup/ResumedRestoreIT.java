package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Reason;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore that is interrupted, and run again later. */
class ResumedRestoreIT extends SingleNodeBackups {

    @Test
    void aRestoreResumesWithItsIncrementAfterAnotherBackup() {
        fill("grown");
        RestoreOptions options = RESTORE.withNewName("grown-copy");
        interrupt(options);
        publish("grown:a", "later");
        createNamespace(NamespaceSpec.named("added").withShards(1));
        create("grown");
        create("added");

        RestoreReport report = restore(options);

        assertTrue(report.namespaces().get(0).resumed());
        assertTrue(report.notes().toString().contains("continues with increment 1"), report::toString);
        Map<Long, String> expected = Histories.exact(client, "grown:a");
        expected.remove(21L);
        assertEquals(expected, Histories.exact(client, "grown-copy:a"));
    }

    @Test
    void aRelativeTimeKeepsItsFirstValueAndAnotherTimeIsRefused() {
        fill("timed");
        Instant first = moment();
        publish("timed:a", "later");
        create("timed");
        Instant second = moment();
        RestoreOptions options = RESTORE.withNewName("timed-copy");
        interrupt(options.withUntil(first, "2h ago"));

        for (RestoreOptions other : List.of(options, options.withUntil(second), options.withUntil(second, "1h ago"))) {
            assertEquals(
                    Reason.ALREADY_EXISTS,
                    assertThrows(SkeinException.class, () -> restore(other)).reason());
        }
        RestoreReport report = restore(options.withUntil(second, "2h ago"));

        assertTrue(report.notes().toString().contains("continues with the time"), report::toString);
        assertEquals(20, client.blocking().describeChannel("timed-copy:a").lastSerial());
    }

    @Test
    @Tag("slow")
    void anErasureAfterTheBackupAppliesAndEndsAnInterruptedRestore() {
        createNamespace(NamespaceSpec.named("rooms").withShards(1).withParticipants());
        changeRoom("rooms:a", RoomChange.create(), RoomChange.add("zed"));
        write("rooms:a", "ann", "kept");
        write("rooms:a", "zed", "private");
        create("rooms");
        fill("begun");
        RestoreOptions begun = RESTORE.withNamespace("begun").withNewName("begun-copy");
        interrupt(begun);
        await(client.erasure().eraseUser("zed", "", Duration.ofMinutes(2), _ -> {}));

        restore(RESTORE.withNamespace("rooms").withNewName("rooms-copy"));

        String texts = Histories.texts(client, "rooms-copy:a");
        assertTrue(texts.contains("kept") && !texts.contains("private"), texts);
        assertEquals(List.of("ann"), users(ParticipantQuery.of("rooms-copy:a")));
        assertEquals(
                Reason.ALREADY_EXISTS,
                assertThrows(SkeinException.class, () -> restore(begun)).reason());
    }

    /** Several batches of a restore. */
    private void fill(String namespace) {
        createNamespace(NamespaceSpec.named(namespace).withShards(1));
        for (int i = 0; i < 20; i++) {
            publish(namespace + ":a", i + "x".repeat(100_000));
        }
        create(namespace);
    }

    private void interrupt(RestoreOptions options) {
        RestoreOptions failing = options.withProgress(progress -> {
            if (progress.messages() >= 10) {
                throw new IllegalStateException("interrupted");
            }
        });
        assertEquals(
                "interrupted",
                assertThrows(IllegalStateException.class, () -> restore(failing))
                        .getMessage());
    }
}
