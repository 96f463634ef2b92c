package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.FoldedMessage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Participant;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Room;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Preset;
import dev.skein.client.admin.Retention;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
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
        change("early:a", "ann", Change.delete(write("early:a", "ann", "short-lived")));
        create("early");

        RestoreReport report = undo("early", until);

        assertEquals(
                List.of("kept"),
                folded("early-copy:a").stream().map(FoldedMessage::text).toList());
        assertTrue(texts(client, "early-copy:a").startsWith("DELETED kept DELETED"));
        assertFalse(hasNote(report, "perhaps before it") || hasNote(report, "may be back"), report::toString);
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
    void aRoomGetsTheSettingsOfTheRestoredTimeAndANoteOfLaterParticipants() {
        createNamespace(NamespaceSpec.named("twice").withShards(1).withChanges().withParticipants());
        changeRoom("twice:old", RoomChange.create(), RoomChange.add("eve"));
        create("twice");
        changeRoom("twice:old", RoomChange.update().withDescription("1"), RoomChange.ban("eve"));
        changeRoom("twice:new", RoomChange.create());
        Instant until = moment();
        changeRoom("twice:old", RoomChange.update().withOpen(true).withDescription("2"), RoomChange.unban("eve"));
        changeRoom("twice:new", RoomChange.update().withOpen(true));
        create("twice");

        RestoreReport report = undo("twice", until);

        assertEquals(
                Optional.of("1"),
                await(client.rooms().describe("twice-copy:old")).description());
        assertFalse(await(client.rooms().describe("twice-copy:old")).open());
        assertFalse(await(client.rooms().describe("twice-copy:new")).open());
        assertTrue(hasNote(report, "since the increment before it (1 in twice:old)"), report::toString);
    }

    @Test
    void aDeletedRoomComesBackClosedAndItsNameIsNotFree() {
        createNamespace(NamespaceSpec.named("back").withShards(1).withChanges().withParticipants());
        changeRoom("back:a", RoomChange.create().withOpen(true).withDescription("1"), RoomChange.add("eve"));
        client.blocking().publish("back:a", OutgoingMessage.of("plans"));
        create("back");
        changeRoom("back:a", RoomChange.ban("eve"));
        Instant until = moment();
        changeRoom("back:a", RoomChange.delete(), RoomChange.create(), RoomChange.add("eve"));
        create("back");

        RestoreReport report = undo("back", until);

        Room room = await(client.rooms().describe("back-copy:a"));
        assertEquals(
                List.of(false, 0, Optional.of("1")), List.of(room.open(), room.participants(), room.description()));
        assertTrue(hasNote(report, "add those again"), report::toString);
        assertEquals(
                "plans",
                client.blocking()
                        .foldedHistory(FoldedQuery.newest("back-copy:a"))
                        .messages()
                        .getFirst()
                        .text());
    }

    @Test
    void aMuteWhoseChangeWasPurgedStillHolds() {
        createNamespace(NamespaceSpec.named("mute").withShards(1).withChanges().withParticipants());
        changeRoom("mute:a", RoomChange.create());
        create("mute");
        changeRoom("mute:a", RoomChange.add("bob"), RoomChange.mute("bob", Duration.ofDays(1)));
        Instant until = moment();
        await(client.deletions().delete(Deletion.purge("mute:a")));
        create("mute");

        undo("mute", until);
        changeRoom("mute-copy:a", RoomChange.add("bob"));

        Participant bob = await(client.rooms().participants(ParticipantQuery.of("mute-copy:a")))
                .participants()
                .get(1);
        assertTrue(bob.mutedUntil().isPresent(), bob::toString);
    }

    @Test
    void aNoteWarnsOfDeletionsThatRetentionMayHide() {
        createNamespace(NamespaceSpec.named("hidden")
                .withShards(1)
                .withRetention(Retention.unlimited().withMessagesPerChannel(2)));
        publish("hidden:a", "secret");
        create("hidden");
        await(client.deletions().delete(Deletion.of("hidden:a", 1)));
        Instant until = moment();
        eventually(() -> {
            publish("hidden:a", "flood");
            assertTrue(texts(client, "hidden:a").startsWith("RETENTION"));
        });
        create("hidden");

        RestoreReport report = undo("hidden", until);

        assertTrue(hasNote(report, "(1 in hidden:a)") && hasNote(report, "had been deleted"), report::toString);
    }

    @Test
    @Tag("slow")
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
    @Tag("slow")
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
    @Tag("slow")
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
    @Tag("slow")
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

    @Test
    void aNamespaceThatIsCreatedAgainBeginsANewHistory() {
        createNamespace(NamespaceSpec.named("again").withShards(1));
        long epoch = publish("again:a", "old").epoch();
        create("again");
        Instant earlier = moment();
        await(client.admin().deleteNamespace("again", epoch));
        createNamespace(NamespaceSpec.named("again").withShards(2));
        publish("again:a", "new");
        Instant until = moment();
        publish("again:a", "later");
        create("again");

        restore(RESTORE.withNewName("again-new").withUntil(until));
        RestoreReport undone = undo("again", until);
        SkeinException refused = assertThrows(
                SkeinException.class,
                () -> restore(RESTORE.withNewName("again-old").withUntil(earlier)));

        assertEquals("new", texts(client, "again-new:a"));
        assertEquals("old", texts(client, "again-copy:a"));
        assertTrue(hasNote(undone, "had a later history at the restored time"), undone::toString);
        assertTrue(refused.getMessage().contains("the newest history of again begins"), refused::toString);
    }

    @Test
    void aNamespaceThatWasCreatedAfterTheLastIncrementBeforeTheRestoredTimeIsNotLeftOut() {
        createNamespace(NamespaceSpec.named("passing").withShards(1));
        long epoch = publish("passing:a", "1").epoch();
        create("passing");
        await(client.admin().deleteNamespace("passing", epoch));
        create("default");
        createNamespace(NamespaceSpec.named("young").withShards(1));
        publish("young:a", "kept");
        Instant until = moment();
        create("young");

        SkeinException two = assertThrows(SkeinException.class, () -> undo("young", until));

        assertTrue(two.getMessage().contains("[default, young]"), two::getMessage);
    }

    @Test
    void settingsAreTheNewestAndRetentionIsTheLooserOne() {
        createNamespace(NamespaceSpec.named("set")
                .withShards(1)
                .withRetention(Retention.unlimited().withMessagesPerChannel(2)));
        publish("set:a", "1");
        create("set");
        await(client.admin()
                .alterNamespace(
                        NamespaceChange.builder("set").enableChanges().build().withRetention(Retention.unlimited())));
        eventually(() -> write("set:a", "ann", "2"));
        write("set:a", "ann", "3");
        Instant until = moment();
        write("set:a", "ann", "later");
        create("set");

        RestoreReport report = undo("set", until);
        write("set-copy:a", "ann", "4");

        assertEquals(4, folded("set-copy:a").size());
        assertTrue(hasNote(report, "the looser of each retention limit"), report::toString);
        assertTrue(hasNote(report, "other settings before the restored time; check changes"), report::toString);
    }

    @Test
    void aNoteWarnsOfChangesThatWereTrimmedBeforeABackupCopiedThem() {
        createNamespace(NamespaceSpec.named("trim").withShards(1).withChanges());
        write("trim:a", "ann", "secret");
        create("trim");
        change("trim:a", "ann", Change.delete(1));
        Instant until = moment();
        await(client.admin()
                .alterNamespace(NamespaceChange.of("trim")
                        .withRetention(Retention.unlimited().withMessagesPerChannel(1))));
        eventually(() -> {
            write("trim:a", "bob", "flood");
            assertTrue(texts(client, "trim:a").startsWith("RETENTION RETENTION"));
        });
        create("trim");

        RestoreReport report = undo("trim", until);

        assertTrue(hasNote(report, "deleted or edited before the restored time may be back"), report::toString);
    }

    @Test
    void aChannelWhoseOnlyMessageWasDeletedDoesNotAssignItsSerialAgain() {
        createNamespace(NamespaceSpec.named("ids").withShards(1));
        create("ids");
        OutgoingMessage spam = OutgoingMessage.of("spam").withMessageId("x");
        publish("ids:a", spam);
        await(client.deletions().delete(Deletion.of("ids:a", 1)));
        Instant until = moment();
        publish("ids:a", "later");
        create("ids");

        restore(RESTORE.withNewName("ids-copy").withUntil(until));

        assertEquals(2, publish("ids-copy:a", "fresh").serial());
        assertEquals(1, publish("ids-copy:a", spam).serial());
    }

    @Test
    void aSerialIsNotAssignedAgainIfItsMessageWasCopiedAndDeletedLater() {
        createNamespace(NamespaceSpec.named("copied").withShards(1));
        publish("copied:a", "one");
        create("copied");
        publish("copied:a", "two");
        Instant until = moment();
        publish("copied:a", "later");
        create("copied");
        await(client.deletions().delete(Deletion.of("copied:a", 2)));
        create("copied");

        restore(RESTORE.withNewName("copied-copy").withUntil(until));

        assertEquals(3, publish("copied-copy:a", "fresh").serial());
        assertEquals("one DELETED fresh", texts(client, "copied-copy:a"));
    }

    @Test
    void aSerialIsNotAssignedAgainIfItsChannelWasForgottenLater() {
        createNamespace(NamespaceSpec.named("idle")
                .withShards(1)
                .withRetention(Retention.unlimited().withForgetChannelsAfter(Duration.ofSeconds(1))));
        publish("idle:a", "one");
        create("idle");
        publish("idle:a", "two");
        Instant until = moment();
        publish("idle:a", "later");
        create("idle");
        await(client.deletions().delete(Deletion.purgeBefore("idle:a", 4)));
        eventually(
                Duration.ofMinutes(1),
                () -> assertEquals(
                        3, client.blocking().describeChannel("idle:unused").lastSerial()));
        create("idle");

        restore(RESTORE.withNewName("idle-copy").withUntil(until));

        // The copy may forget the empty channel too, and then continues above serial 3.
        long serial = publish("idle-copy:a", "fresh").serial();
        assertTrue(serial >= 3, "serial " + serial);
    }

    @Test
    void notesCountUncopiedMessagesOnceAndTellOfForgottenChannels() {
        createNamespace(NamespaceSpec.named("gone")
                .withShards(1)
                .withRetention(Retention.unlimited().withForgetChannelsAfter(Duration.ofSeconds(1))));
        create("gone");
        publish("gone:forgotten", "one");
        await(client.deletions().delete(Deletion.purgeBefore("gone:forgotten", 2)));
        eventually(
                Duration.ofMinutes(1),
                () -> assertEquals(
                        1, client.blocking().describeChannel("gone:unused").lastSerial()));
        publish("gone:new", "starts above the floor");
        Instant first = moment();
        publish("gone:new", "later");
        create("gone");
        publish("gone:purged", "two");
        publish("gone:purged", "three");
        Instant second = moment();
        await(client.deletions()
                .delete(Deletion.purgeBefore(
                        "gone:purged", publish("gone:purged", "kept").serial())));
        create("gone");

        RestoreReport forgotten = undo("gone", first);
        RestoreReport purged =
                restore(RESTORE.withNewName("gone-later").withUntil(second).withUndoRemovals(true));

        assertTrue(hasNote(forgotten, "channels were forgotten before a backup copied"), forgotten::toString);
        assertFalse(hasNote(forgotten, "gone:new"), forgotten::toString);
        assertTrue(hasNote(purged, "older value or none (2 in gone:purged)"), purged::toString);
        assertFalse(hasNote(purged, "were forgotten"), purged::toString);
    }

    @Test
    void messagesFromBeforeRetentionByKeyWasSwitchedOnAreKept() {
        createNamespace(NamespaceSpec.named("keyed").withShards(1));
        for (String text : List.of("first", "second", "third")) {
            publish("keyed:old", OutgoingMessage.of(text).withKey("k"));
        }
        await(client.admin()
                .alterNamespace(NamespaceChange.of("keyed")
                        .withRetention(Retention.unlimited().withLatestPerKey())));
        eventually(() -> {
            publish("keyed:probe", OutgoingMessage.of("probe").withKey("k"));
            assertTrue(texts(client, "keyed:probe").contains("SUPERSEDED"));
        });
        publish("keyed:new", OutgoingMessage.of("v1").withKey("k"));
        create("keyed");
        publish("keyed:new", OutgoingMessage.of("v2").withKey("k"));
        Instant until = moment();
        create("keyed");

        undo("keyed", until);

        assertEquals("first second third", texts(client, "keyed-copy:old"));
        assertEquals("SUPERSEDED v2", texts(client, "keyed-copy:new"));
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
