package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.client.RoomChange.add;
import static dev.skein.client.RoomChange.ban;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.backup.Recoveries.awaitControlLeader;
import static dev.skein.systemtests.backup.Recoveries.connect;
import static dev.skein.systemtests.backup.Recoveries.createKey;
import static dev.skein.systemtests.backup.Recoveries.publish;
import static dev.skein.systemtests.backup.Recoveries.recover;
import static dev.skein.systemtests.backup.Recoveries.specOf;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Participant;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Reason;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.AccessKey;
import dev.skein.client.admin.EdgeClients;
import dev.skein.client.admin.EdgeOptions;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options choose one history of a backup. A forced recovery has lost what the backup's second increment added. */
class RestoredHistoryIT {

    private static final BackupOptions WITH_KEYS = BackupOptions.defaults().withKeys(true);
    private static final RestoreOptions CHAT = RestoreOptions.defaults().withNamespace("chat");
    private static final EdgeOptions CLOSED = EdgeOptions.defaults().withHistory(EdgeClients.NOBODY);
    private static final EdgeOptions OPEN = EdgeOptions.defaults().withHistory(EdgeClients.ANYONE);

    @TempDir
    static Path backup;

    private static RunningCluster cluster;
    private static SkeinClient client;
    private static String lostKey;
    private static String revokedKey;
    private static Instant beforeLoss;

    /** Between the recovery and the increment after it. */
    private static Instant beforeCopy;

    /** Between the two increments after the recovery. */
    private static Instant afterCopy;

    @BeforeAll
    static void backUpTwoHistories(@TempDir Path data) throws IOException {
        cluster = aCluster().withRegions("eu").withZones(3).withShards(1).start(data);
        List<String> survivor = cluster.nodes().subList(0, 1);
        List<String> lost = cluster.nodes().subList(1, 3);
        try (SkeinClient early = connect(cluster, survivor)) {
            writeWhatIsKept(early);
        }
        cluster.crash(survivor);
        try (SkeinClient majority = connect(cluster, lost)) {
            writeWhatIsLost(majority);
        }
        beforeLoss = SingleNodeBackups.moment();
        cluster.crash(lost);
        cluster.start(survivor);
        client = connect(cluster, survivor);
        recover(client, lost);
        writeNewestHistory();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static void writeWhatIsKept(SkeinClient client) {
        await(client.admin()
                .createNamespace(NamespaceSpec.builder("chat")
                        .shards(1)
                        .edge(OPEN)
                        .build()
                        .withChanges()
                        .withParticipants()));
        change(client, RoomChange.create(), add("eve"), add("mallory"));
        publish(client, "chat:a", "kept");
        publish(client, "chat:a", "private");
        client.blocking().publish("chat:zed", OutgoingMessage.of("personal").withUser("zed"));
        client.blocking().publish("chat:yan", OutgoingMessage.of("personal").withUser("yan"));
        revokedKey = createKey(client);
        assertEquals("personal", texts(client, "chat:yan"));
        Backups.of(client).create(backup, WITH_KEYS);
    }

    private static void writeWhatIsLost(SkeinClient client) {
        awaitControlLeader(client);
        publish(client, "chat:a", "lost");
        change(client, ban("eve"));
        await(client.erasure().eraseUser("zed", "", Duration.ofSeconds(1), _ -> {}));
        await(client.admin().alterNamespace(NamespaceChange.of("chat").withEdge(CLOSED)));
        await(client.groups().create(GroupSpec.of("lost", "chat:a"), GroupStart.earliest()));
        lostKey = createKey(client);
        Backups.of(client).create(backup, WITH_KEYS);
    }

    private static void writeNewestHistory() {
        publish(client, "chat:a", "new");
        beforeCopy = SingleNodeBackups.moment();
        publish(client, "chat:a", "newer");
        await(client.groups().create(GroupSpec.of("later", "chat:a"), GroupStart.earliest()));
        createKey(client);
        Backups.of(client).create(backup, WITH_KEYS);
        afterCopy = SingleNodeBackups.moment();
        publish(client, "chat:a", "newest");
        await(client.deletions().delete(Deletion.of("chat:a", 2)));
        change(client, ban("mallory"));
        await(client.erasure().eraseUser("yan", "", Duration.ofSeconds(1), _ -> {}));
        await(client.admin().revokeKey(revokedKey));
        Backups.of(client).create(backup, WITH_KEYS);
    }

    @Test
    void withoutOptionsItIsTheNewestHistory() {
        restore("newest", CHAT);

        assertEquals("kept DELETED new newer newest", texts(client, "newest:a"));
        assertEquals(List.of("ann", "eve"), users(client, "newest:room"));
        assertEquals(OPEN, specOf(client, "newest").edge());
    }

    @Test
    void aTimeWithinTheNewestHistoryKeepsItsLaterDeletionsAndBans() {
        restore("before-copy", CHAT.withUntil(beforeCopy));
        restore("after-copy", CHAT.withUntil(afterCopy));

        assertEquals("kept DELETED new", texts(client, "before-copy:a"));
        assertEquals("kept DELETED new newer", texts(client, "after-copy:a"));
        assertEquals(List.of("ann", "eve"), users(client, "before-copy:room"));
    }

    @Test
    void anEarlierTimeIsRefusedWithTheBeginOfTheNewestHistory() {
        SkeinException refused = assertThrows(SkeinException.class, () -> restore("begin", CHAT.withUntil(beforeLoss)));

        assertEquals(Reason.INVALID_ARGUMENT, refused.reason());
        assertTrue(refused.getMessage().contains("--undo-removals"), refused::toString);
        Instant begin = timeAfter("expected: ", refused.getMessage());
        assertTrue(begin.isAfter(beforeLoss) && begin.isBefore(beforeCopy), refused::toString);
        assertThrows(SkeinException.class, () -> restore("begin", CHAT.withUntil(begin.minusMillis(1))));
        restore("begin", CHAT.withUntil(begin));
        assertEquals("kept DELETED", texts(client, "begin:a"));
    }

    @Test
    void undoingRemovalsChoosesTheHistoryOfTheLastIncrementBeforeTheTime() {
        restore("undone-before-loss", undo(beforeLoss));
        restore("undone-before-copy", undo(beforeCopy));
        restore("undone-after-copy", undo(afterCopy));

        assertEquals("kept private lost", texts(client, "undone-before-loss:a"));
        assertEquals("kept private lost", texts(client, "undone-before-copy:a"));
        assertEquals("kept private new newer", texts(client, "undone-after-copy:a"));
    }

    @Test
    void anEarlierHistoryHasItsOwnRoomsSettingsGroupsAndKeysButNoRevokedKey(@TempDir Path data) throws IOException {
        try (RunningCluster other = aCluster().withRegions("us").withShards(1).start(data);
                SkeinClient target = connect(other, other.nodes())) {
            RestoreReport report =
                    Backups.of(target).restore(backup, undo(beforeLoss).withKeys(true));

            assertEquals(List.of("ann", "mallory"), users(target, "chat:room"));
            assertEquals(CLOSED, specOf(target, "chat").edge());
            assertEquals(
                    List.of("lost"),
                    await(target.groups().list()).stream()
                            .map(group -> group.spec().name())
                            .toList());
            assertEquals(
                    List.of(lostKey),
                    await(target.admin().keys()).stream().map(AccessKey::id).toList());
            assertTrue(report.notes().toString().contains("from an earlier history"), report::toString);
            assertEquals("DELETED", texts(target, "chat:yan"));
        }
    }

    @Test
    void usersThatEitherHistoryHasErasedStayErasedInBoth() {
        restore("erased-earlier", undo(beforeLoss));
        restore("erased-newest", CHAT);

        for (String channel : List.of("earlier:zed", "earlier:yan", "newest:zed", "newest:yan")) {
            // The history of an erasure also has its delete change, which has no text.
            assertEquals("DELETED", texts(client, "erased-" + channel).strip(), channel);
        }
    }

    @Test
    void aNoteGivesTheTimeThatRestoresTheEarlierHistory() {
        Instant time =
                timeAfter("restore until ", restore("noted", CHAT).notes().toString());

        restore("noted-earlier", undo(time));

        assertEquals("kept private lost", texts(client, "noted-earlier:a"));
    }

    private static RestoreOptions undo(Instant until) {
        return CHAT.withUntil(until).withUndoRemovals(true);
    }

    private static RestoreReport restore(String name, RestoreOptions options) {
        return Backups.of(client).restore(backup, options.withNewName(name));
    }

    private static Instant timeAfter(String words, String text) {
        Matcher time = Pattern.compile(words + "(\\S+Z)").matcher(text);
        assertTrue(time.find(), text);
        return Instant.parse(time.group(1));
    }

    private static void change(SkeinClient client, RoomChange... changes) {
        for (RoomChange change : changes) {
            await(client.rooms().forUser("ann").change("chat:room", change));
        }
    }

    private static List<String> users(SkeinClient client, String room) {
        return await(client.rooms().participants(ParticipantQuery.of(room))).participants().stream()
                .map(Participant::user)
                .sorted()
                .toList();
    }
}
