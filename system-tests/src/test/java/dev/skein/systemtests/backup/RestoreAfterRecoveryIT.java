package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.client.RoomChange.add;
import static dev.skein.client.RoomChange.ban;
import static dev.skein.client.RoomChange.remove;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.firstEvent;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Participant;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Receipt;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.admin.EdgeClients;
import dev.skein.client.admin.EdgeOptions;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Preset;
import dev.skein.client.admin.Retention;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.backup.BackupPruner;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.recovery.RecoveryRequest;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore to a time between the last backup before a forced recovery and the first one after it. */
class RestoreAfterRecoveryIT {

    private static final BackupOptions KV = BackupOptions.defaults().withNamespace("kv");

    /** Enough for both shards of a grown namespace. */
    private static final List<String> ROOMS = List.of("r1", "r2", "r3", "r4", "r5");

    @TempDir
    Path backup;

    @Test
    void theTimeChoosesTheHistoryAndLaterDeletionsStay(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                await(client.admin()
                        .alterNamespace(NamespaceChange.builder("default")
                                .enableChanges()
                                .build()));
                publish(client, "a", "kept");
                publish(client, "a", "private");
                publish(client, "c", "secret");
                publish(client, "d", "regretted");
                publish(client, "d", "last");
                await(client.groups().create(GroupSpec.of("jobs", "default:purged"), GroupStart.earliest()));
                publish(client, "purged", "one");
                publish(client, "purged", "two");
                client.blocking()
                        .publish("erased", OutgoingMessage.of("personal").withUser("zed"));
                publish(client, "e", "kept");
                assertEquals("kept", texts(client, "e"));
                assertEquals("kept private", texts(client, "a"));
                assertEquals("regretted last", texts(client, "d"));
            }
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                publish(client, "a", "lost");
                publish(client, "b", "lost");
                await(client.deletions().delete(Deletion.of("c", 1)));
                await(client.erasure().eraseUser("zed", "", Duration.ofSeconds(1), progress -> {}));
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            Instant beforeLoss = Instant.now();
            cluster.crash(lost);
            cluster.start(survivor);
            try (SkeinClient client = connect(cluster, survivor)) {
                eventually(
                        Duration.ofMinutes(2),
                        () -> await(client.recovery().recover(RecoveryRequest.ofNodes(lost.toArray(String[]::new)))));
                checkRestores(client, beforeLoss);
            }
        }
    }

    private void checkRestores(SkeinClient client, Instant beforeLoss) {
        Instant afterLoss = publish(client, "a", "new").time();
        publish(client, "b", "reuses a lost serial");
        await(client.deletions().delete(Deletion.of("a", 2)));
        await(client.deletions().delete(Deletion.of("b", 1)));
        // The survivor may not have known that it was committed.
        await(client.deletions().delete(Deletion.of("d", 1)));
        await(client.deletions().delete(Deletion.purgeBefore("purged", 2)));
        Backups.of(client).create(backup, BackupOptions.defaults());

        restore(client, "earlier", beforeLoss, "before a forced recovery");
        restore(client, "later", afterLoss, "lost up to 3 backed-up messages", "(2 in default:c, default:erased)");

        assertEquals("kept DELETED lost", texts(client, "earlier:a"));
        assertEquals("lost", texts(client, "earlier:b"));
        assertEquals("DELETED", texts(client, "earlier:c"));
        assertEquals("DELETED last", texts(client, "earlier:d"));
        assertEquals("kept DELETED new", texts(client, "later:a"));
        assertEquals("personal", texts(client, "erased"));
        assertEquals("DELETED", texts(client, "later:erased"));

        await(client.groups().delete("jobs"));
        RestoreReport undone = Backups.of(client).restore(backup, undoing("undone", afterLoss));

        assertTrue(undone.notes().toString().contains("no increment between a forced recovery"), undone::toString);
        assertEquals("kept private new", texts(client, "undone:a"));
        assertEquals("regretted last", texts(client, "undone:d"));
        assertEquals("one two", texts(client, "undone:purged"));
        assertEquals("DELETED", texts(client, "undone:erased"));
        assertEquals("", texts(client, "undone:b"));
        assertTrue(undone.notes().toString().contains("may repeat messages in channels that got"), undone::toString);

        BackupPruner.prune(backup, SingleNodeBackups.moment(), progress -> {});
        Backups.of(client).restore(backup, RestoreOptions.defaults().withNewName("pruned"));

        assertEquals("DELETED", texts(client, "pruned:erased"));
    }

    @Test
    void eachHistoryKeepsItsOwnRoomsValuesAndSettings(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                await(client.admin()
                        .createNamespace(NamespaceSpec.named("kv").withShards(1).withRetention(keyed(2))));
                await(client.admin()
                        .createNamespace(NamespaceSpec.named("rooms")
                                .withShards(1)
                                .withChanges()
                                .withParticipants()));
                await(client.admin()
                        .createNamespace(NamespaceSpec.builder("marks")
                                .preset(Preset.CHAT)
                                .build()
                                .withShards(1)));
                publish(client, "marks:a", "1");
                publish(client, "marks:a", "2");
                markRead(client, 1);
                change(client, "rooms:a", RoomChange.create(), add("eve"), add("removed"), add("stays"));
                change(client, "rooms:c", RoomChange.create(), add("heir"));
                change(client, "rooms:d", RoomChange.create(), add("bob"));
                put(client, "v0");
                Backups.of(client).create(backup, BackupOptions.defaults());
                put(client, "v1");
                put(client, "kv:hidden", "v1");
                client.blocking()
                        .publish("kv:deleted", OutgoingMessage.of("first").withKey("other"));
                put(client, "kv:deleted", "secret");
                put(client, "kv:edited", "secret");
                put(client, "kv:live", "v1");
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            Instant beforeCrash = SingleNodeBackups.moment();
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                change(client, "rooms:a", ban("eve"), add("lost"), add("banned"), add("again"));
                change(client, "rooms:a", RoomChange.setRole("stays", RoomRole.OWNER));
                change(client, "rooms:b", RoomChange.create(), add("bob"));
                publish(client, "marks:a", "3");
                put(client, "lost");
                put(client, "kv:hidden", "lost");
                await(client.deletions().delete(Deletion.of("kv:hidden", 2)));
                await(client.deletions().delete(Deletion.of("kv:deleted", 2)));
                put(client, "kv:live", "lost");
                await(client.admin()
                        .alterNamespace(NamespaceChange.of("rooms")
                                .withEdge(EdgeOptions.defaults().withHistory(EdgeClients.NOBODY))));
                eventually(() -> await(
                        client.admin().alterNamespace(NamespaceChange.of("kv").withRetention(keyed(9)))));
                await(client.groups().create(GroupSpec.of("jobs", "kv:key"), GroupStart.earliest()));
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            Instant beforeLoss = SingleNodeBackups.moment();
            cluster.crash(lost);
            cluster.start(survivor);
            try (SkeinClient client = connect(cluster, survivor)) {
                eventually(
                        Duration.ofMinutes(2),
                        () -> await(client.recovery().recover(RecoveryRequest.ofNodes(lost.toArray(String[]::new)))));
                checkOwnState(client, beforeLoss);
                Backups.of(client)
                        .restore(
                                backup,
                                RestoreOptions.defaults()
                                        .withNamespace("kv")
                                        .withNewName("first")
                                        .withUntil(beforeCrash));
                assertEquals("v1", texts(client, "first:live"));
            }
        }
    }

    private void checkOwnState(SkeinClient client, Instant beforeLoss) {
        change(client, "rooms:a", remove("removed"), ban("banned"), add("newcomer"), add("again"), remove("again"));
        change(client, "rooms:b", RoomChange.create(), add("eve"), ban("bob"));
        change(client, "rooms:a", RoomChange.mute("stays", Duration.ofMillis(1)));
        change(client, "rooms:c", RoomChange.setRole("heir", RoomRole.OWNER), RoomChange.leave());
        change(client, "rooms:d", add("carl", RoomRole.OWNER), RoomChange.leave());
        publish(client, "kv:other", "new");
        await(client.groups().create(GroupSpec.of("jobs", "kv:key"), GroupStart.latest()));
        Instant afterLoss = SingleNodeBackups.moment();
        markRead(client, 2);
        assertEquals("1 2 DELETED ", texts(client, "marks:a"));
        put(client, "nonsense");
        put(client, "kv:hidden", "nonsense");
        put(client, "kv:deleted", "new");
        put(client, "kv:edited", "new");
        client.blocking().publish("kv:live", OutgoingMessage.of("unrelated").withKey("other"));
        await(client.deletions().delete(Deletion.of("kv:live", 2)));
        await(client.deletions().delete(Deletion.of("kv:edited", 2)));
        Backups.of(client).create(backup, BackupOptions.defaults());

        await(client.groups().delete("jobs"));
        RestoreOptions earlier = RestoreOptions.defaults().withUntil(beforeLoss);
        RestoreReport rooms = Backups.of(client).restore(backup, earlier.withNamespace("rooms").withNewName("old-rooms"));
        RestoreReport report = Backups.of(client).restore(backup, earlier.withNamespace("kv").withNewName("old"));
        Backups.of(client).restore(backup, earlier.withNamespace("marks").withNewName("old-marks"));
        RestoreOptions later = RestoreOptions.defaults().withUntil(afterLoss).withNamespace("kv");
        Backups.of(client).restore(backup, later.withNewName("until"));
        RestoreReport undone = Backups.of(client).restore(backup, later.withNewName("undone").withUndoRemovals(true));

        assertEquals("1 2  3", texts(client, "old-marks:a"));
        assertEquals(List.of("ann", "lost", "stays"), users(client, "old-rooms:a"));
        await(client.rooms().forUser("stays").change("old-rooms:a", add("by the new owner")));
        await(client.rooms().forUser("heir").change("old-rooms:c", add("by the heir")));
        assertTrue(rooms.notes().toString().contains("stricter of each edge permission"), rooms::toString);
        assertEquals(List.of("ann", "bob"), users(client, "old-rooms:b"));
        assertTrue(rooms.notes().toString().matches(".*appoint an owner[^(]*\\(1 in rooms:d\\).*"), rooms::toString);
        assertTrue(rooms.notes().toString().matches(".*the same name[^(]*\\(1 in rooms:b\\).*"), rooms::toString);
        assertTrue(texts(client, "old:deleted").matches("first [A-Z]+"), () -> texts(client, "old:deleted"));
        assertTrue(texts(client, "old:edited").matches("[A-Z]+"), () -> texts(client, "old:edited"));
        assertEquals("SUPERSEDED SUPERSEDED lost", texts(client, "old:key"));
        assertTrue(report.notes().toString().contains("jobs continues where it was"), report::toString);
        assertTrue(report.notes().toString().contains("looser of each retention limit"), report::toString);
        assertEquals("SUPERSEDED v1", texts(client, "until:key"));
        assertTrue(texts(client, "undone:key").matches("[A-Z]+ v1"));
        assertTrue(undone.notes().toString().contains("deleted or trimmed (1 in kv:hidden)"), undone::toString);
    }

    @Test
    void settingsAndGroupsOutliveARecoveryThatLostNoMessage(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                publish(client, "a", "private");
                assertEquals("private", texts(client, "a"));
                await(client.groups().create(GroupSpec.of("paused", "default:a"), GroupStart.earliest()));
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                eventually(() -> await(client.admin()
                        .alterNamespace(NamespaceChange.of("default")
                                .withEdge(EdgeOptions.defaults().withHistory(EdgeClients.NOBODY)))));
                await(client.groups().create(GroupSpec.of("jobs", "default:a"), GroupStart.earliest()));
                await(client.groups().pause("paused"));
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            Instant beforeLoss = SingleNodeBackups.moment();
            cluster.crash(lost);
            cluster.start(survivor);
            try (SkeinClient client = connect(cluster, survivor)) {
                eventually(
                        Duration.ofMinutes(2),
                        () -> await(client.recovery().recover(RecoveryRequest.ofNodes(lost.toArray(String[]::new)))));
                publish(client, "a", "new");
                Backups.of(client).create(backup, BackupOptions.defaults());

                await(client.groups().delete("paused"));

                restore(
                        client,
                        "earlier",
                        beforeLoss,
                        "stricter of each edge permission",
                        "jobs continues",
                        "after a forced recovery, and may repeat");

                assertEquals("private", texts(client, "earlier:a"));
                assertTrue(await(client.groups().describe("paused")).group().paused());
            }
        }
    }

    /** If the namespace that returns was restored too, neither descends from the other, but both from a third. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeChoosesANamespaceWhoseCreationWasLost(boolean restoredToo, @TempDir Path data, @TempDir Path forGrowth)
            throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                await(client.admin()
                        .createNamespace(NamespaceSpec.named("kv")
                                .withShards(1)
                                .withChanges()
                                .withParticipants()));
                for (String room : ROOMS) {
                    // The backup has the last room only from after the growth.
                    Backups.of(client).create(backup, KV);
                    change(client, "kv:" + room, RoomChange.create(), add("eve"));
                    publish(client, "kv:" + room, "secret");
                    publish(client, "kv:" + room, "public");
                }
                long epoch = publish(client, "kv:a", "old").position().epoch();
                Backups.of(client).create(forGrowth, KV);
                if (restoredToo) {
                    await(client.admin().deleteNamespace("kv", epoch));
                    Backups.of(client)
                            .restore(forGrowth, RestoreOptions.defaults().withNamespace("kv"));
                    Backups.of(client).create(backup, KV);
                }
                assertEquals("old", texts(client, "kv:a"));
            }
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                long epoch = publish(client, "kv:b", "deleted").position().epoch();
                // The control group needs a new leader.
                eventually(() -> await(client.admin()
                        .alterNamespace(NamespaceChange.of("kv")
                                .withRetention(Retention.unlimited().withMessagesPerChannel(9)))));
                await(client.admin().deleteNamespace("kv", epoch));
                Backups.of(client)
                        .restore(
                                forGrowth,
                                RestoreOptions.defaults().withNamespace("kv").withShards(2));
                publish(client, "kv:a", "grown");
                for (String room : ROOMS) {
                    await(client.deletions().delete(Deletion.of("kv:" + room, 3)));
                    change(client, "kv:" + room, ban("eve"));
                }
                Backups.of(client).create(backup, KV);
            }
            Instant beforeLoss = SingleNodeBackups.moment();
            cluster.crash(lost);
            cluster.start(survivor);
            try (SkeinClient client = connect(cluster, survivor)) {
                eventually(
                        Duration.ofMinutes(2),
                        () -> await(client.recovery().recover(RecoveryRequest.ofNodes(lost.toArray(String[]::new)))));
                checkBothNamespaces(client, beforeLoss);
            }
        }
    }

    private void checkBothNamespaces(SkeinClient client, Instant beforeLoss) {
        publish(client, "kv:a", "back");
        Instant afterLoss = SingleNodeBackups.moment();
        Backups.of(client).create(backup, KV);

        restore(client, "earlier", beforeLoss, "to get the lost namespace");
        restore(client, "later", afterLoss, "to get the lost namespace", "so repeat them");
        Backups.of(client).restore(backup, undoing("lost-undone", beforeLoss));
        Backups.of(client).restore(backup, undoing("later-undone", afterLoss));

        assertEquals("old", texts(client, "earlier:a"));
        for (String room : ROOMS) {
            assertTrue(texts(client, "earlier:" + room).endsWith("DELETED public"), room);
            assertEquals(List.of("ann"), users(client, "earlier:" + room));
            assertEquals(List.of("ann", "eve"), users(client, "later:" + room));
        }
        assertEquals("old grown", texts(client, "lost-undone:a"));
        assertEquals("old back", texts(client, "later:a"));
        assertEquals("old back", texts(client, "later-undone:a"));
    }

    private static Retention keyed(long messagesPerChannel) {
        return Retention.unlimited().withLatestPerKey().withMessagesPerChannel(messagesPerChannel);
    }

    static void change(SkeinClient client, String room, RoomChange... changes) {
        Stream.of(changes).forEach(change -> await(client.rooms().forUser("ann").change(room, change)));
    }

    static void markRead(SkeinClient client, long serial) {
        client.blocking()
                .publish(
                        "marks:a", OutgoingMessage.ofChange(Change.read(serial)).withUser("ann"));
    }

    static List<String> users(SkeinClient client, String room) {
        return await(client.rooms().participants(ParticipantQuery.of(room))).participants().stream()
                .map(Participant::user)
                .sorted()
                .toList();
    }

    /** A survivor that was restarted does not know how much of its log was committed. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecoveryThatLostNothingIsLikeAnyIncrement(boolean restarted, @TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, cluster.nodes())) {
                await(client.admin()
                        .createNamespace(NamespaceSpec.named("kv")
                                .withShards(1)
                                .withRetention(Retention.unlimited().withLatestPerKey())));
                put(client, "v1");
                publish(client, "kv:a", "purged");
                publish(client, "kv:a", "one");
                publish(client, "kv:quiet", "all purged");
                Receipt secret = publish(client, "kv:deleted", "secret");
                await(client.deletions().delete(Deletion.of("kv:deleted", secret.serial())));
                Backups.of(client).create(backup, KV);
                Instant before = SingleNodeBackups.moment();
                publish(client, "kv:a", "two");
                assertEquals("purged one two", texts(client, "kv:a"));
                cluster.crash(lost);
                if (restarted) {
                    cluster.crash(cluster.nodes().subList(0, 1));
                    cluster.start(cluster.nodes().subList(0, 1));
                }
                eventually(
                        Duration.ofMinutes(2),
                        () -> await(client.recovery().recover(RecoveryRequest.ofNodes(lost.toArray(String[]::new)))));
                checkJoinedHistory(client, before);
            }
        }
    }

    private void checkJoinedHistory(SkeinClient client, Instant before) {
        put(client, "v2");
        assertEquals("DELETED", texts(client, "kv:deleted"));
        Receipt three = publish(client, "kv:a", "three");
        Instant after = SingleNodeBackups.moment();
        publish(client, "kv:a", "nonsense");
        await(client.deletions().delete(Deletion.of("kv:a", 1)));
        await(client.deletions().delete(Deletion.purgeBefore("kv:quiet", 2)));
        Backups.of(client).create(backup, KV);

        restore(client, "before", before);
        RestoreReport undone = Backups.of(client).restore(backup, undoing("after", after));

        assertEquals("v1", texts(client, "before:key"));
        assertEquals("DELETED one", texts(client, "before:a"));
        assertEquals("SUPERSEDED v2", texts(client, "after:key"));
        assertEquals("purged one two three", texts(client, "after:a"));
        assertEquals("all purged", texts(client, "after:quiet"));
        assertEquals(7, undone.namespaces().get(0).messages());
        publish(client, "after:a", "four");
        assertEquals("four", firstEvent(client, "after:a", SubscribeOptions.fromPosition(three.position())));
    }

    private static RestoreOptions undoing(String name, Instant until) {
        return RestoreOptions.defaults().withNewName(name).withUntil(until).withUndoRemovals(true);
    }

    private static void put(SkeinClient client, String value) {
        put(client, "kv:key", value);
    }

    private static void put(SkeinClient client, String channel, String value) {
        client.blocking().publish(channel, OutgoingMessage.of(value).withKey("k"));
    }

    private void restore(SkeinClient client, String name, Instant until, String... notes) {
        RestoreReport report = Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withNewName(name).withUntil(until));
        assertTrue(Stream.of(notes).allMatch(report.notes().toString()::contains), report::toString);
    }

    static Receipt publish(SkeinClient client, String channel, String text) {
        return client.blocking().publish(channel, OutgoingMessage.of(text));
    }

    static SkeinClient connect(RunningCluster cluster, List<String> nodes) {
        return SkeinClient.builder()
                .endpoints(cluster.server(nodes.get(0)).clientAddress())
                .followRoutes(false)
                .requestTimeout(Duration.ofSeconds(60))
                .publishTimeout(Duration.ofSeconds(60))
                .build();
    }
}
