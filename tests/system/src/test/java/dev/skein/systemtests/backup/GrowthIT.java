package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.systemtests.backup.Histories.exact;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupVerifier;
import dev.skein.client.CaughtUp;
import dev.skein.client.Change;
import dev.skein.client.FoldedQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Position;
import dev.skein.client.RoomChange;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.SubscriptionEvent;
import dev.skein.client.Unread;
import dev.skein.client.admin.NamespaceSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The manual's way to give a namespace more shards: back it up, delete it, and restore it under its name. */
class GrowthIT extends SingleNodeBackups {

    private static final List<String> ROOMS =
            IntStream.range(0, 12).mapToObj(i -> "chat:room" + i).toList();
    private static final OutgoingMessage DELETED =
            OutgoingMessage.of("oops").withUser("bob").withMessageId("oops");

    @Test
    void aChatKeepsItsRoomsHistoriesAndIdsInMoreShardsAndIsBackedUpAgain() {
        createNamespace(NamespaceSpec.named("chat").withShards(2).withChanges().withParticipants());
        ROOMS.forEach(room -> changeRoom(room, RoomChange.create(), RoomChange.add("bob"), RoomChange.ban("eve")));
        create("chat");
        ROOMS.forEach(GrowthIT::converse);
        List<List<?>> before = ROOMS.stream().map(GrowthIT::observe).toList();
        Position last =
                await(client.foldedHistory(FoldedQuery.newest(ROOMS.get(0)))).position();

        create("chat");
        BackupVerifier.verify(backup);
        await(client.admin().deleteNamespace("chat", last.epoch()));
        assertEquals(
                8,
                restore(RESTORE.withNamespace("chat").withShards(8))
                        .namespaces()
                        .get(0)
                        .shards());

        assertEquals(before, ROOMS.stream().map(GrowthIT::observe).toList());
        assertTrue(ROOMS.stream().allMatch(room -> publish(room, DELETED).duplicate()));
        CompletableFuture<SubscriptionEvent> next = new CompletableFuture<>();
        Subscription resumed = client.subscribe(ROOMS.get(0), SubscribeOptions.fromPosition(last), event -> {
            if (!(event instanceof CaughtUp)) {
                next.complete(event);
            }
        });
        try (resumed) {
            assertEquals(last.serial() + 1, write(ROOMS.get(0), "bob", "after"));
            assertEquals("after", ((Message) await(next.orTimeout(60, TimeUnit.SECONDS))).text());
        }

        assertEquals(8, create("chat").fullShards());
        restore(RESTORE.withNewName("again"));
        assertEquals(exact(client, ROOMS.get(0)), exact(client, "again:room0"));
    }

    private static void converse(String room) {
        long first = write(room, "ann", "helo");
        publish(room, OutgoingMessage.of("hello").withChange(Change.edit(first)).withUser("ann"));
        change(room, "bob", Change.react(first, "+1"));
        change(room, "bob", Change.read(first));
        change(room, "bob", Change.delete(publish(room, DELETED).serial()));
        write(room, "ann", "unread");
    }

    private static List<?> observe(String room) {
        Unread unread = await(client.unread("bob", List.of(room))).get(0);
        assertEquals(1, unread.count());
        return List.of(
                exact(client, room),
                folded(room).stream()
                        .map(message -> message.text() + message.reactions())
                        .toList(),
                unread.read(),
                await(client.rooms().participants(ParticipantQuery.of(room))).participants(),
                users(ParticipantQuery.bannedFrom(room)));
    }
}
