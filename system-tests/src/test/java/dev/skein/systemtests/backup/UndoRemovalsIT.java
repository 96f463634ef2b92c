package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.systemtests.backup.Histories.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.FoldedMessage;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.RoomChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Preset;
import dev.skein.client.backup.RestoreReport;
import dev.skein.client.backup.offline.BackupPruner;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What stays removed when a restore goes back to an earlier state. */
class UndoRemovalsIT extends SingleNodeBackups {

    @Test
    void aMessageThatItsAuthorHadDeletedStaysDeletedWithItsEdits() {
        createNamespace(NamespaceSpec.named("early").withShards(1).withChanges());
        write("early:a", "ann", "secret");
        write("early:a", "ann", "kept");
        publish(
                "early:a",
                OutgoingMessage.of("edited secret").withChange(Change.edit(1)).withUser("ann"));

        create("early");
        change("early:a", "ann", Change.delete(1));

        Instant until = moment();
        change("early:a", "ann", Change.delete(2));
        create("early");

        RestoreReport report = undo("early", until);

        assertEquals(
                List.of("kept"),
                folded("early-copy:a").stream().map(FoldedMessage::text).toList());
        assertTrue(texts(client, "early-copy:a").startsWith("DELETED kept DELETED"));
        assertFalse(hasNote(report, "perhaps before it"), report::toString);
    }

    @Test
    void aReactionThatAModeratorHadRemovedStaysRemoved() {
        createNamespace(NamespaceSpec.named("clear").withShards(1).withChanges());
        write("clear:a", "ann", "hello");
        change("clear:a", "bob", Change.react(1, "rude"));
        create("clear");
        change("clear:a", "mod", Change.unreact(1, "rude").asModerator());
        change("clear:a", "cy", Change.react(1, "rude"));
        Instant until = moment();
        write("clear:a", "ann", "later");
        create("clear");

        undo("clear", until);

        assertEquals(
                List.of(new FoldedMessage.Reaction("rude", 1, false)),
                folded("clear-copy:a").get(0).reactions());
    }

    @Test
    void aDeletionWithoutATimeIsUndoneWithANote() {
        createNamespace(NamespaceSpec.named("unsure").withShards(1));
        publish("unsure:a", "one");
        create("unsure");
        Instant until = moment();
        await(client.deletions().delete(Deletion.of("unsure:a", 1)));
        create("unsure");

        RestoreReport report = undo("unsure", until);

        assertEquals("one", texts(client, "unsure-copy:a"));
        assertTrue(hasNote(report, "perhaps before it (1 in unsure:a)"), report::toString);
    }

    @Test
    void roomChangesBeforeTheRestoredTimeKeepTheirEffect() {
        createNamespace(NamespaceSpec.named("rooms").withShards(1).withChanges().withParticipants());
        changeRoom(
                "rooms:a",
                RoomChange.create().withOpen(true),
                RoomChange.add("bob"),
                RoomChange.add("cy"),
                RoomChange.add("eve"));
        create("rooms");
        changeRoom(
                "rooms:a",
                RoomChange.update().withOpen(false),
                RoomChange.ban("eve"),
                RoomChange.remove("cy"),
                RoomChange.add("dan"));
        Instant until = moment();
        changeRoom("rooms:a", RoomChange.remove("bob"));
        create("rooms");

        undo("rooms", until);

        assertEquals(List.of("ann", "bob", "dan"), users(ParticipantQuery.of("rooms-copy:a")));
        assertEquals(List.of("eve"), users(ParticipantQuery.bannedFrom("rooms-copy:a")));
        assertFalse(await(client.rooms().describe("rooms-copy:a")).open());
    }

    @Test
    void anErasedUserStaysErasedAndALaterUserOfThatNameDoesNot() {
        createNamespace(
                NamespaceSpec.named("erased").withShards(2).withChanges().withParticipants());
        changeRoom("erased:a", RoomChange.create(), RoomChange.add("zoe"));
        long purged = write("erased:a", "ann", "purged");
        change("erased:a", "ann", Change.react(write("erased:a", "zoe", "personal"), "+1"));
        change("erased:a", "zoe", Change.react(purged, "+1"));
        create("erased");
        Instant until = moment();
        erase("zoe");
        await(client.deletions().delete(Deletion.of("erased:a", purged)));
        moment();
        changeRoom("erased:a", RoomChange.add("zoe"));
        write("erased:a", "zoe", "another zoe");
        create("erased");

        RestoreReport report = undo("erased", until);
        restore(RESTORE.withNewName("erased-latest"));

        assertEquals(" DELETED purged DELETED DELETED DELETED", texts(client, "erased-copy:a"));
        assertEquals(List.of("ann"), users(ParticipantQuery.of("erased-copy:a")));
        assertTrue(hasNote(report, "erased users stay removed (3 in erased:a)"), report::toString);
        assertEquals("another zoe", folded("erased-latest:a").get(0).text());
        assertEquals(List.of("ann", "zoe"), users(ParticipantQuery.of("erased-latest:a")));
    }

    @Test
    void aNamespaceThatWasDeletedBeforeAnErasureIsRestoredWithoutTheUser() {
        createNamespace(NamespaceSpec.named("dropped").withShards(1).withChanges());
        write("dropped:a", "yan", "personal");
        long epoch = publish("dropped:a", "kept").epoch();
        create("dropped");
        await(client.admin().deleteNamespace("dropped", epoch));
        erase("yan");
        create("default");

        restore(RESTORE.withNamespace("dropped"));

        assertEquals("DELETED kept", texts(client, "dropped:a"));
    }

    @Test
    void aMarkerThatWasReplacedBeforeItsUsersErasureStaysRemoved() {
        createNamespace(
                NamespaceSpec.builder("marks").preset(Preset.CHAT).build().withShards(1));
        publish("marks:a", "1");
        publish("marks:a", "2");
        change("marks:a", "xia", Change.read(1));
        create("marks");
        Instant until = moment();
        erase("xia");
        moment();
        change("marks:a", "xia", Change.read(2));
        create("marks");

        restore(RESTORE.withNewName("marks-copy").withUntil(until));

        assertEquals("1 2 DELETED", texts(client, "marks-copy:a"));
    }

    @Test
    void aBanWhoseChangeWasDeletedStillHolds() {
        createNamespace(NamespaceSpec.named("lost").withShards(1).withChanges().withParticipants());
        changeRoom("lost:a", RoomChange.create(), RoomChange.add("eve"));
        create("lost");
        changeRoom("lost:a", RoomChange.ban("eve"));
        long secret = write("lost:a", "ann", "not for eve");
        Instant until = moment();
        await(client.deletions().delete(Deletion.of("lost:a", secret - 1)));
        create("lost");

        RestoreReport report = undo("lost", until);

        assertEquals(List.of("ann"), users(ParticipantQuery.of("lost-copy:a")));
        assertEquals(List.of("eve"), users(ParticipantQuery.bannedFrom("lost-copy:a")));
        assertTrue(hasNote(report, "are gone (1 in lost:a)"), report::toString);
    }

    @Test
    void pruningDoesNotBringBackAUserOfANamespaceThatWasCopiedBeforeTheErasure() {
        createNamespace(NamespaceSpec.named("stale").withShards(1).withChanges().withParticipants());
        changeRoom("stale:a", RoomChange.create(), RoomChange.add("wen"));
        write("stale:a", "wen", "personal");
        create("stale");
        erase("wen");
        moment();
        create("default");
        BackupPruner.prune(backup, Instant.MAX, progress -> {});

        restore(RESTORE.withNamespace("stale").withNewName("stale-copy"));

        assertEquals(List.of(), folded("stale-copy:a"));
        assertEquals(List.of("ann"), users(ParticipantQuery.of("stale-copy:a")));
    }

    private static void erase(String user) {
        assertTrue(await(client.erasure().eraseUser(user, "", Duration.ofMinutes(2), progress -> {}))
                .erased());
    }

    private RestoreReport undo(String namespace, Instant until) {
        return restore(RESTORE.withNewName(namespace + "-copy").withUntil(until).withUndoRemovals(true));
    }

    private static boolean hasNote(RestoreReport report, String text) {
        return report.notes().stream().anyMatch(note -> note.contains(text));
    }
}
