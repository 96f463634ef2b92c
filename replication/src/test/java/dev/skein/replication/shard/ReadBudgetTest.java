package dev.skein.replication.shard;

import static dev.skein.replication.shard.ChangingShard.change;
import static dev.skein.replication.shard.ChangingShard.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.node.v1.ListedQuery;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreView;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What the reads of a chat cost a replica's store. A cursor costs as much as about four lookups. The counts are the
 * same on every machine, and for a room of any size. {@code FramePayloadTest} counts the reads of the log.
 */
class ReadBudgetTest {
    private static final int PAGE = 50;

    private final TestShard shard = TestShard.withPolicy(counting(new InMemoryShardStore()));
    private long lastSerial;
    private int lookups;
    private int cursors;

    private record Cost(int lookups, int cursors) {}

    @BeforeEach
    void fillTheRoom() {
        shard.policy(policy -> policy.clearRetention().setChanges(true).setUserRoomsMax(1));
        MessageBody.Builder create = MessageBody.newBuilder().setUser("ann");
        create.getChangeBuilder()
                .setKind(ChangeKind.CHANGE_KIND_ROOM)
                .getRoomBuilder()
                .setAction(RoomAction.ROOM_ACTION_CREATE);
        send(create);
        for (int i = 0; i < 3 * PAGE; i++) {
            send(message("bob", "m" + i));
        }
    }

    @Test
    void aColdPageTakesOneCursorAndTheMarkerAnother() {
        assertEquals(new Cost(2, 2), cost(() -> ChangingShard.page(shard, "ann", 0, PAGE)));
        assertEquals(new Cost(2, 2), cost(() -> ChangingShard.page(shard, "ann", 2 * PAGE, PAGE)));
    }

    @Test
    void aRecentPageTakesOnlyTheMarker() {
        ChangingShard.page(shard, "bob", 0, PAGE);

        assertEquals(new Cost(2, 1), cost(() -> ChangingShard.page(shard, "ann", 0, PAGE)));
    }

    @Test
    void aListedRoomWithFewUnreadMessagesTakesOnlyTheCursorOfItsMarker() {
        send(change("ann", "read", lastSerial - 3, ""));

        assertEquals(3, listed().getUnread());
        // One of these bounds the mentions, which spares their two cursors.
        assertEquals(new Cost(9, 1), cost(this::listed));
    }

    @Test
    void theShortcutsOfAListAgreeWithThePage() {
        Random random = new Random(1);
        long read = 0;
        for (int step = 0; step < 600; step++) {
            List<FoldedMessage> page = ChangingShard.page(shard, "ann", 0, 100).getMessagesList();
            long marker = read;
            assertEquals(
                    page.getLast().getMessage().getBody().getPayload(),
                    listed().getLastMessage().getMessage().getBody().getPayload());
            assertEquals(
                    page.stream()
                            .filter(each -> each.getMessage().getSerial() > marker)
                            .count(),
                    listed().getUnread());

            long recent =
                    page.get(page.size() - 1 - random.nextInt(3)).getMessage().getSerial();
            int choice = random.nextInt(20);
            if (choice == 0 && recent > read) {
                read = recent;
                send(change("ann", "read", read, ""));
            } else if (choice < 7) {
                send(change("bob", "delete", recent, ""));
            } else {
                send(message("bob", "step " + step));
            }
        }
    }

    @Test
    void aPageAroundAMessageOrOfAThreadCostsTheSameWhateverLiesBetween() {
        long parent = lastSerial;
        for (int i = 0; i < PAGE + 1; i++) {
            send(message("bob", "reply").setThread(parent));
        }
        List<Cost> few = costsOfJumps(parent);
        for (int i = 0; i < 10 * PAGE; i++) {
            send(message("bob", "reply").setThread(i % 2 == 0 ? parent : parent - 1));
        }
        assertEquals(List.of(new Cost(2, 3), new Cost(2, 2)), few);
        assertEquals(few, costsOfJumps(parent));
    }

    @Test
    void aMentionOfEverybodyIsOneRowForAnyNumberOfParticipants() {
        for (int i = 0; i < 100; i++) {
            MessageBody.Builder add = MessageBody.newBuilder();
            add.getChangeBuilder()
                    .setKind(ChangeKind.CHANGE_KIND_ROOM)
                    .getRoomBuilder()
                    .setAction(RoomAction.ROOM_ACTION_ADD)
                    .setUser("user" + i);
            send(add);
        }
        send(message("bob", "all").setMentionsEverybody(true));
        long before = mentionRows();
        send(message("bob", "all again").setMentionsEverybody(true));
        assertEquals(before + 1, mentionRows());
        assertEquals(2, listed().getMentions());
    }

    private long mentionRows() {
        long rows = 0;
        try (Cursor cursor = shard.store.ascending(Keys.start(Keys.MENTIONS), Keys.end(Keys.MENTIONS))) {
            while (cursor.next()) {
                rows++;
            }
        }
        return rows;
    }

    private List<Cost> costsOfJumps(long parent) {
        FoldedHistoryRequest page = FoldedHistoryRequest.newBuilder()
                .setChannel(TestShard.ROOM)
                .setUser("ann")
                .setLimit(PAGE)
                .build();
        return Stream.of(
                        page.toBuilder().setAround(parent - PAGE),
                        page.toBuilder().setThread(parent))
                .map(each -> ReadFoldedRequest.newBuilder()
                        .setBytesMax(1 << 20)
                        .setPage(each)
                        .build())
                .map(each -> cost(() -> assertEquals(
                        PAGE, shard.machine.readFolded(each).getPage().getMessagesCount())))
                .toList();
    }

    private ListedRoom listed() {
        return shard.machine
                .readRooms(ReadRoomsRequest.newBuilder()
                        .setUser("ann")
                        .setListed(ListedQuery.newBuilder().addChannels(TestShard.ROOM))
                        .build())
                .getListed(0);
    }

    private void send(MessageBody.Builder body) {
        lastSerial = TestShard.serials(
                        shard.publish(TestShard.bodies(body.build().toByteString())))
                .getFirst();
    }

    private Cost cost(Runnable read) {
        lookups = 0;
        cursors = 0;
        read.run();
        return new Cost(lookups, cursors);
    }

    private ShardStore counting(ShardStore store) {
        return Reflection.newProxy(ShardStore.class, (_, method, arguments) -> {
            Object result = method.invoke(store, arguments);
            return result instanceof StoreView view ? counting(view) : result;
        });
    }

    private StoreView counting(StoreView view) {
        return Reflection.newProxy(StoreView.class, (_, method, arguments) -> {
            switch (method.getName()) {
                case "get", "getCached" -> lookups++;
                case "ascending", "descending", "scan" -> cursors++;
                default -> {}
            }
            return method.invoke(view, arguments);
        });
    }
}
