package dev.skein.systemtests.rooms;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.BlockingClient;
import dev.skein.client.Change;
import dev.skein.client.ListedRoom;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.ParticipantPage;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.ReactionPage;
import dev.skein.client.ReactionQuery;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.Room;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomListListener;
import dev.skein.client.RoomListUpdate;
import dev.skein.client.RoomListWatch;
import dev.skein.client.RoomPage;
import dev.skein.client.RoomQuery;
import dev.skein.client.RoomRole;
import dev.skein.client.Rooms;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backend uses the rooms of a cluster of three nodes. Each test has namespaces of its own. */
class RoomsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static Path data;
    private static RunningCluster cluster;
    private static SkeinClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        data = directory;
        cluster = aCluster().withRegions("eu").withZones(3).withShards(1).start(data);
        client = connect(cluster.endpoints());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void describesRoomsAndListsTheirParticipantsInPages() {
        createNamespace("team");
        String room = "team:design";
        await(as("ann").change(room, RoomChange.create().withOpen(true).withDescription("{\"name\":\"Design\"}")));
        await(as("ann").change(room, RoomChange.add("bob", RoomRole.MODERATOR)));
        await(as("cy").change(room, RoomChange.join()));
        await(as("ann").change(room, RoomChange.mute("cy", Duration.ofHours(1))));
        await(as("ann").change(room, RoomChange.ban("dee")));
        long serial = say("ann", room, "hello").serial();
        Stream.of("ann", "bob").forEach(user -> send(user, room, Change.react(serial, "+1")));
        send("bob", room, Change.read(serial));

        Room seen = await(as("cy").describe(room));
        assertEquals(Optional.of("{\"name\":\"Design\"}"), seen.description());
        assertEquals(3, seen.participants());
        assertTrue(seen.open() && seen.own().orElseThrow().mutedUntil().isPresent(), seen::toString);
        assertEquals(
                List.of("ann OWNER", "bob MODERATOR", "cy MEMBER"),
                participants(ParticipantQuery.of(room).withLimit(2)));
        assertEquals(List.of("bob MODERATOR"), participants(ParticipantQuery.seenBy(room, serial)));
        assertEquals(List.of("dee NONE"), participants(ParticipantQuery.bannedFrom(room)));
        ReactionPage first = await(
                client.rooms().reactions(ReactionQuery.of(room, serial, "+1").withLimit(1)));
        assertEquals(List.of("ann"), first.users());
        assertEquals(
                List.of("bob"),
                await(client.rooms().reactions(first.next().orElseThrow())).users());

        assertTrue(await(as("ann").change(room, RoomChange.add("bob"))).duplicate());
        assertEquals(
                Reason.ROOM_CONFLICT,
                assertThrows(SkeinException.class, () -> await(as("ann").change(room, RoomChange.add("dee"))))
                        .reason());
        var fromAnn = as("ann").openDirect("team", "bob");
        var fromBob = as("bob").openDirect("team", "ann");
        assertEquals(await(fromAnn), await(fromBob));
        assertEquals(
                Optional.of("ann"), await(as("bob").describe(await(fromAnn))).directWith());
    }

    @Test
    void aCallForAUserHasOnlyThatUsersRights() {
        createNamespace("closed");
        String room = "closed:a";
        create(room, "ann", "bob");
        long serial = say("ann", room, "hello").serial();

        assertRefused(Reason.NOT_PARTICIPANT, as("zed").change(room, RoomChange.remove("bob")));
        assertRefused(Reason.NOT_PARTICIPANT, as("zed").change(room, RoomChange.join()));
        assertRefused(Reason.NOT_PARTICIPANT, as("zed").participants(ParticipantQuery.of(room)));
        assertRefused(Reason.NOT_PARTICIPANT, as("zed").reactions(ReactionQuery.of(room, serial, "+1")));
        assertRefused(Reason.PERMISSION_DENIED, as("bob").change(room, RoomChange.ban("ann")));
        assertRefused(Reason.PERMISSION_DENIED, as("bob").participants(ParticipantQuery.bannedFrom(room)));
        Room hidden = await(as("zed").describe(room));
        assertEquals(List.of(0, Optional.empty()), List.of(hidden.participants(), hidden.own()));

        assertEquals(
                2,
                await(as("bob").participants(ParticipantQuery.of(room)))
                        .participants()
                        .size());
        assertFalse(await(client.rooms().change(room, RoomChange.remove("bob"))).duplicate());
    }

    private static void assertRefused(Reason reason, CompletableFuture<?> call) {
        assertEquals(
                reason, assertThrows(SkeinException.class, () -> await(call)).reason());
    }

    @Test
    @Tag("slow")
    void aPageOfLargeEntriesEndsEarlyAndSkipsNoRoom() {
        createNamespace("large");
        for (int i = 0; i < 40; i++) {
            create("large:" + i, "eve", "bob");
            say("eve", "large:" + i, "x".repeat(3_500));
        }
        create("large:escaped", "eve", "bob");
        OutgoingMessage escaped = OutgoingMessage.of("x").withHeader("h", "\u0001".repeat(1_000));
        await(client.publish("large:escaped", escaped.withUser("eve")));

        eventually(() -> {
            RoomPage first = await(as("bob").list(RoomQuery.of("large").withLimit(100)));
            assertTrue(first.rooms().get(0).lastMessageOmitted());
            assertTrue(first.rooms().size() < 30, "" + first.rooms().size());
            RoomPage second = await(as("bob").list(first.next().orElseThrow()));
            assertEquals(41, first.rooms().size() + second.rooms().size());
        });
    }

    @Test
    @Tag("slow")
    void aWatchIsExactAgainAfterItsNodeHasCrashed() {
        createNamespace("live");
        Stream.of("live:a", "live:b", "live:c").forEach(room -> create(room, "ann", "bob"));
        List<String> first = cluster.nodes().subList(0, 1);
        Sidebar sidebar = new Sidebar();
        try (SkeinClient bob = SkeinClient.builder()
                        .endpoints(cluster.server(first.get(0)).clientAddress())
                        .followRoutes(false)
                        .build();
                RoomListWatch watch = bob.rooms().forUser("bob").watch("live", 10, sidebar)) {
            say("ann", "live:a", "one");
            eventually(() -> assertEquals(Map.of("live:a", 1, "live:b", 0, "live:c", 0), sidebar.unread));

            cluster.crash(first);
            try {
                await(as("ann").change("live:b", RoomChange.remove("bob")));
                create("live:d", "ann", "bob");
                send("bob", "live:a", Change.read(say("ann", "live:a", "two").serial()));
                say("ann", "live:c", "three");
            } finally {
                cluster.start(first);
            }

            eventually(TIMEOUT, () -> assertEquals(Map.of("live:a", 0, "live:c", 1, "live:d", 0), sidebar.unread));
            assertFalse(watch.ended().isDone());
        }
    }

    @Test
    @Tag("slow")
    void aRestoreLetsNoRemovedUserBackInUnlessRemovalsAreUndone(@TempDir Path backup) {
        createNamespace("past");
        String room = "past:a";
        create(room, "ann", "bob", "cy");
        await(as("ann").change(room, RoomChange.ban("dee")));
        // More participants than one record of a backup holds.
        IntStream.range(0, 2_500)
                .mapToObj(i ->
                        client.rooms().change("past:crowd", i == 0 ? RoomChange.create() : RoomChange.add("u" + i)))
                .toList()
                .forEach(BlockingClient::await);
        say("ann", room, "early");
        BackupOptions past = BackupOptions.defaults().withNamespace("past");
        Backups.of(client).create(backup, past);
        Instant until = Instant.now().plusMillis(1);
        eventually(() -> assertTrue(Instant.now().isAfter(until.plusMillis(1))));
        await(as("ann").change(room, RoomChange.remove("bob")));
        say("ann", room, "late");
        create("past:young", "ann");
        Backups.of(client).create(backup, past);

        RestoreOptions restore = RestoreOptions.defaults().withNamespace("past");
        Stream.of(
                        restore.withNewName("whole").withShards(3),
                        restore.withNewName("until").withUntil(until),
                        restore.withNewName("undone").withUntil(until).withUndoRemovals(true))
                .forEach(options -> Backups.of(client).restore(backup, options));

        for (String name : List.of("whole", "until")) {
            assertEquals(List.of("ann OWNER", "cy MEMBER"), participants(ParticipantQuery.of(name + ":a")));
            assertEquals(List.of(), list("bob", name));
            assertEquals(List.of("ann OWNER"), participants(ParticipantQuery.of(name + ":young")));
        }
        assertEquals(List.of("ann OWNER", "bob MEMBER", "cy MEMBER"), participants(ParticipantQuery.of("undone:a")));
        assertEquals(List.of("whole:a late"), list("cy", "whole"));
        assertEquals(List.of("until:a early"), list("cy", "until"));
        assertEquals(List.of("undone:a early"), list("bob", "undone"));
        for (String name : List.of("whole", "until", "undone")) {
            assertEquals(List.of("dee NONE"), participants(ParticipantQuery.bannedFrom(name + ":a")));
            assertEquals(2_499, await(client.rooms().describe(name + ":crowd")).participants());
            assertEquals(
                    2_499,
                    participants(ParticipantQuery.of(name + ":crowd").withLimit(1_000))
                            .size());
        }
    }

    @Test
    @Tag("slow")
    void erasingAUserLeavesTheirNameOnlyInTheRevocationAndTheAuditLog() {
        createNamespace("erased");
        String gone = "user-to-erase";
        create("erased:owned", gone, "bob");
        create("erased:muted", "bob", gone);
        create("erased:banned", "bob");
        await(as("bob").change("erased:muted", RoomChange.mute(gone, Duration.ofDays(1))));
        await(as("bob").change("erased:banned", RoomChange.ban(gone)));
        String direct = await(as("bob").openDirect("erased", gone));
        say(gone, direct, "goodbye");
        assertEquals(3, list(gone, "erased").size());

        String roomless = "user-of-no-room";
        Stream.of(gone, roomless).forEach(user -> await(client.erasure().eraseUser(user, "", TIMEOUT, progress -> {})));

        assertEquals(List.of(), list(gone, "erased"));
        assertEquals(List.of("bob MEMBER"), participants(ParticipantQuery.of("erased:owned")));
        assertEquals(List.of(), participants(ParticipantQuery.bannedFrom("erased:banned")));
        assertEquals(Optional.empty(), await(as("bob").describe(direct)).directWith());
        assertEquals(4, list("bob", "erased").size());
        eventually(() -> {
            List<String> expected = occurrences(data.toFile(), roomless);
            List<String> found = occurrences(data.toFile(), gone);
            assertEquals(expected.size(), found.size(), () -> found + " beside " + expected);
        });
    }

    /** The unread count of each room, as a watch reports them. */
    private static final class Sidebar implements RoomListListener {
        final Map<String, Integer> unread = new ConcurrentHashMap<>();

        @Override
        public void updated(RoomListUpdate update) {
            if (update.reset()) {
                unread.clear();
            }
            update.rooms().forEach(each -> unread.put(each.room().channel(), each.unread()));
            update.removed().forEach(unread::remove);
        }
    }

    private static SkeinClient connect(String... endpoints) {
        return SkeinClient.builder()
                .endpoints(endpoints)
                .requestTimeout(TIMEOUT)
                .publishTimeout(TIMEOUT)
                .build();
    }

    private static void createNamespace(String name) {
        await(client.admin()
                .createNamespace(
                        NamespaceSpec.named(name).withShards(2).withChanges().withParticipants()));
    }

    private static Rooms as(String user) {
        return client.rooms().forUser(user);
    }

    private static void create(String room, String owner, String... members) {
        await(as(owner).change(room, RoomChange.create()));
        Stream.of(members).forEach(user -> await(as(owner).change(room, RoomChange.add(user))));
    }

    private static Receipt say(String user, String room, String text) {
        return client.blocking().publish(room, OutgoingMessage.of(text).withUser(user));
    }

    private static void send(String user, String room, Change change) {
        client.blocking().publish(room, OutgoingMessage.ofChange(change).withUser(user));
    }

    private static List<String> participants(ParticipantQuery first) {
        List<String> found = new ArrayList<>();
        for (Optional<ParticipantQuery> query = Optional.of(first); query.isPresent(); ) {
            ParticipantPage page = await(client.rooms().participants(query.get()));
            page.participants().forEach(each -> found.add(each.user() + " " + each.role()));
            query = page.next();
        }
        return found;
    }

    /** Each room of a user with its last message, read in pages of two. */
    private static List<String> list(String user, String namespace) {
        List<String> found = new ArrayList<>();
        Optional<RoomQuery> query =
                Optional.of(RoomQuery.of(namespace).withLimit(2).fromLeaders());
        while (query.isPresent()) {
            RoomPage page = await(as(user).list(query.get()));
            assertFalse(page.partial());
            page.rooms().forEach(each -> found.add(each.room().channel() + " " + lastText(each)));
            query = page.next();
        }
        return found;
    }

    private static String lastText(ListedRoom room) {
        return room.lastMessage().map(last -> last.message().text()).orElse("");
    }

    /** The file and offset of each. */
    private static List<String> occurrences(File file, String text) {
        // A snapshot of the control group may have one user's revocation and not yet the other's.
        File[] children = file.listFiles(child -> !List.of("audit", "CONTROL").contains(child.getName()));
        try {
            return children != null
                    ? Stream.of(children)
                            .flatMap(child -> occurrences(child, text).stream())
                            .toList()
                    : Pattern.compile(text)
                            .matcher(Files.readString(file.toPath(), StandardCharsets.ISO_8859_1))
                            .results()
                            .map(match -> data.relativize(file.toPath()) + " at " + match.start())
                            .toList();
        } catch (NoSuchFileException deleted) {
            return List.of();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
