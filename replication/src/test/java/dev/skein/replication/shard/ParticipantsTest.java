package dev.skein.replication.shard;

import static dev.skein.proto.client.v1.RoomAction.ROOM_ACTION_ADD;
import static dev.skein.proto.client.v1.RoomAction.ROOM_ACTION_BAN;
import static dev.skein.proto.client.v1.RoomAction.ROOM_ACTION_CREATE;
import static dev.skein.proto.client.v1.RoomAction.ROOM_ACTION_FORGET;
import static dev.skein.proto.client.v1.RoomAction.ROOM_ACTION_LEAVE;
import static dev.skein.proto.client.v1.RoomAction.ROOM_ACTION_MUTE;
import static dev.skein.proto.client.v1.RoomAction.ROOM_ACTION_REMOVE;
import static dev.skein.replication.shard.ChangingShard.message;
import static dev.skein.replication.shard.TestShard.ROOM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.node.v1.ActivityQuery;
import dev.skein.proto.node.v1.RankQuery;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.control.RoomRules;
import dev.skein.replication.shard.row.Keys;
import dev.skein.wire.ChannelHash;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state of rooms with participants, and its limits. The server's tests have the roles. */
final class ParticipantsTest {

    private static final int USER_ROOMS_MAX = 8;

    private final ChangingShard room = withParticipants(1);
    private final TestShard shard = room.shard;

    @Test
    void aRemovalHoldsFromItsSerialOnAlsoWithinOneEntry() {
        createWithBob();

        List<String> outcomes = sendAll(List.of(
                byUser(ROOM, message("bob", "before")),
                byUser(ROOM, change("ann", ROOM_ACTION_REMOVE, "bob")),
                byUser(ROOM, message("bob", "after"))));

        assertEquals(List.of("3", "4", "NOT_PARTICIPANT"), outcomes);
    }

    @Test
    void participantsOutliveTheirMessagesAndComeWithASnapshot() throws IOException {
        shard.policy(policy -> policy.setCompactAfterMs(1_000));
        createWithBob();
        shard.now += 2_000;
        room.cleanUp();
        assertEquals(List.of(), shard.texts(ROOM));
        TestShard copy = shard.copy();

        assertEquals("3", send(byUser(ROOM, message("bob", "a"))));
        assertEquals("NOT_PARTICIPANT", send(byUser(ROOM, message("eve", "b"))));
        room.assertFollowedBy(copy);
        assertEquals(List.of(ROOM), rooms(copy, "bob"));
    }

    @Test
    void forgettingAUserRemovesOnlyTheDescriptionThatTheyWroteAlsoAfterTheyHaveLeft() {
        createWithBob();
        send(section(ROOM, describe("ann", "1")));
        send(section(ROOM, describe("bob", "2")));
        send(byUser(ROOM, change("bob", RoomAction.ROOM_ACTION_LEAVE, "")));
        assertEquals(List.of(), rooms(shard, "bob"));
        assertEquals(1, roomsThatKnow("bob"));

        send(section(ROOM, change("", RoomAction.ROOM_ACTION_FORGET, "ann")));
        assertEquals("2", description());
        send(section(ROOM, change("", RoomAction.ROOM_ACTION_FORGET, "bob")));

        assertEquals("", description());
        assertEquals(0, room.rows(Keys.USER_ROOMS));
    }

    @Test
    void aMuteEndsWithLogTime() {
        createWithBob();
        MessageBody.Builder mute = change("ann", ROOM_ACTION_MUTE, "bob");
        mute.getChangeBuilder().getRoomBuilder().setMuteMs(5_000);
        send(byUser(ROOM, mute));

        shard.now += 4_999;
        assertEquals("MUTED", send(byUser(ROOM, message("bob", "a"))));
        shard.now += 1;
        assertEquals("4", send(byUser(ROOM, message("bob", "a"))));
    }

    @Test
    void theLateRetryOfAnAdditionDoesNotUndoARemoval() {
        send(byUser(ROOM, change("ann", ROOM_ACTION_CREATE, "")));
        PublishSection.Builder add =
                byUser(ROOM, change("ann", ROOM_ACTION_ADD, "bob").setMessageId("once"));
        send(add);
        send(byUser(ROOM, change("ann", ROOM_ACTION_REMOVE, "bob")));

        assertEquals("=2", send(add));
        assertEquals(List.of(), rooms(shard, "bob"));
    }

    @Test
    void theLateRetryOfAChangeWithoutEffectHasNoneEither() {
        createWithBob();
        PublishSection.Builder add =
                section(ROOM, change("", ROOM_ACTION_ADD, "bob").setMessageId("once"));
        assertEquals("=2", send(add));
        send(byUser(ROOM, change("ann", ROOM_ACTION_REMOVE, "bob")));

        assertEquals("=2", send(add));
        assertEquals(List.of(), rooms(shard, "bob"));
    }

    @Test
    void aServiceDoesNotTakeAUsersRoomForItsOwn() {
        assertEquals("1", send(byUser(ROOM, change("eve", ROOM_ACTION_CREATE, ""))));
        assertEquals("=1", send(byUser(ROOM, change("eve", ROOM_ACTION_CREATE, ""))));

        assertEquals("ROOM_CONFLICT", send(section(ROOM, change("", ROOM_ACTION_CREATE, ""))));
    }

    @Test
    void aLateMarkerNeitherMovesBackNorClearsTheUnreadFlag() {
        createWithBob();
        sendAll(List.of(byUser(ROOM, message("ann", "three")), byUser(ROOM, message("ann", "four"))));
        send(byUser(ROOM, ChangingShard.change("bob", "read", 4, "")));
        send(byUser(ROOM, change("bob", RoomAction.ROOM_ACTION_MARK_UNREAD, "")));

        assertEquals("=5", send(byUser(ROOM, ChangingShard.change("bob", "read", 3, ""))));
        assertEquals("7", send(byUser(ROOM, ChangingShard.change("bob", "read", 4, ""))));
    }

    @Test
    void aUserWhoIsForgottenLeavesNoRow() {
        createWithBob();
        long withBob = room.rows(Keys.PARTICIPANTS, Keys.USER_ROOMS);
        send(byUser(ROOM, change("ann", ROOM_ACTION_BAN, "bob")));
        assertEquals(List.of(), rooms(shard, "bob"));

        send(section(ROOM, change("", ROOM_ACTION_FORGET, "bob")));

        assertEquals(withBob / 2, room.rows(Keys.PARTICIPANTS, Keys.USER_ROOMS));
    }

    @Test
    void otherUsersCannotFillAUsersList() {
        List<String> outcomes = IntStream.range(0, USER_ROOMS_MAX)
                .mapToObj(i -> {
                    send(byUser("chat:spam" + i, change("eve", ROOM_ACTION_CREATE, "")));
                    return send(byUser("chat:spam" + i, change("eve", ROOM_ACTION_ADD, "bob")));
                })
                .toList();

        assertEquals(List.of("2", "2", "2"), outcomes.subList(0, 3));
        assertEquals(Collections.nCopies(5, "ROOM_LIMIT"), outcomes.subList(3, 8));
        send(byUser("chat:spam0", change("bob", ROOM_ACTION_LEAVE, "")));
        assertEquals("2", send(byUser("chat:spam3", change("eve", ROOM_ACTION_ADD, "bob"))));
        List<String> ofOthers = Stream.of("ann", "cy", "di", "ed")
                .map(user -> {
                    send(byUser("chat:" + user, change(user, ROOM_ACTION_CREATE, "")));
                    return send(byUser("chat:" + user, change(user, ROOM_ACTION_ADD, "bob")));
                })
                .toList();
        assertEquals(List.of("2", "2", "2", "ROOM_LIMIT"), ofOthers);
        assertEquals("2", send(section("chat:spam7", change("", ROOM_ACTION_ADD, "bob"))));
        assertEquals("1", send(byUser("chat:own", change("bob", ROOM_ACTION_CREATE, ""))));
        assertEquals("ROOM_LIMIT", send(byUser("chat:more", change("bob", ROOM_ACTION_CREATE, ""))));
    }

    @Test
    void theShardsLimitsLetAUserBeInvitedToTheStatedNumberOfRooms() {
        for (int shards : List.of(1, 2, 24, 100, 256, Limits.SHARDS_MAX)) {
            int[] counts = new int[shards];
            IntStream.range(0, Limits.USER_ROOMS_MIN)
                    .forEach(i -> counts[ChannelHash.shardOf("chat:room" + i, shards)]++);

            assertTrue(IntStream.of(counts).max().orElseThrow() <= RoomRules.userRoomsMax(shards) * 3 / 4, "" + shards);
        }
    }

    @Test
    @Tag("slow")
    void aFullRoomRefusesTheNextParticipantAndIsRestoredWhole() {
        send(section(ROOM, change("", ROOM_ACTION_CREATE, "")));
        for (int first = 0; first < Limits.PARTICIPANTS_MAX; first += 1_000) {
            sendAll(IntStream.range(first, first + 1_000)
                    .mapToObj(i -> section(ROOM, change("", ROOM_ACTION_ADD, "user" + i)))
                    .toList());
        }
        assertEquals("ROOM_LIMIT", send(section(ROOM, change("", ROOM_ACTION_ADD, "late"))));
        ChangingShard restored = withParticipants(2);

        restored.commands.restore(room.commands.export(shard.machine.appliedIndex()));

        assertEquals(Limits.PARTICIPANTS_MAX, restored.rows(Keys.PARTICIPANTS));
        assertEquals(List.of(ROOM), rooms(restored.shard, "user199999"));
        ReadRoomsResponse described = restored.shard.machine.readRooms(
                ReadRoomsRequest.newBuilder().setDescribe(ROOM).build());
        assertEquals(Limits.PARTICIPANTS_MAX, described.getDescribed().getRoom().getParticipants());
    }

    @Test
    void activityIsReportedFromAPositionOrElseAsMissed() {
        createWithBob();
        ReadRoomsResponse start = activity(ActivityQuery.newBuilder());
        ActivityQuery.Builder after =
                ActivityQuery.newBuilder().setEpoch(start.getEpoch()).setAfterIndex(start.getIndex());
        CompletableFuture<Void> news = shard.machine.awaitActivity(after.build());
        assertFalse(news.isDone());

        send(byUser(ROOM, message("bob", "a")));
        send(byUser(ROOM, message("bob", "b")));

        assertTrue(news.isDone());
        assertEquals(1, activity(after).getActivityCount());
        assertFalse(activity(after).getMissed());
        assertTrue(activity(after.setAfterIndex(start.getIndex() - 1)).getMissed());
    }

    private ReadRoomsResponse activity(ActivityQuery.Builder query) {
        return shard.machine.readRooms(
                ReadRoomsRequest.newBuilder().setActivity(query).build());
    }

    private static ChangingShard withParticipants(long epoch) {
        ChangingShard room = new ChangingShard(epoch);
        room.shard.policy(policy -> policy.setUserRoomsMax(USER_ROOMS_MAX));
        return room;
    }

    private void createWithBob() {
        assertEquals("1", send(byUser(ROOM, change("ann", ROOM_ACTION_CREATE, ""))));
        assertEquals("2", send(byUser(ROOM, change("ann", ROOM_ACTION_ADD, "bob"))));
    }

    private static MessageBody.Builder describe(String author, String description) {
        MessageBody.Builder body = change(author, RoomAction.ROOM_ACTION_UPDATE, "");
        body.getChangeBuilder().getRoomBuilder().setDescription(description);
        return body;
    }

    private String description() {
        ReadRoomsRequest request =
                ReadRoomsRequest.newBuilder().setDescribe(ROOM).build();
        return shard.machine.readRooms(request).getDescribed().getRoom().getDescription();
    }

    private int roomsThatKnow(String user) {
        ReadRoomsRequest request = ReadRoomsRequest.newBuilder()
                .setUser(user)
                .setRank(RankQuery.newBuilder().setFormer(true).setLimit(100))
                .build();
        return shard.machine.readRooms(request).getRankedCount();
    }

    private static List<String> rooms(TestShard of, String user) {
        ReadRoomsRequest request = ReadRoomsRequest.newBuilder()
                .setUser(user)
                .setRank(RankQuery.newBuilder().setLimit(100))
                .build();
        return of.machine.readRooms(request).getRankedList().stream()
                .map(each -> each.getChannel())
                .toList();
    }

    private static MessageBody.Builder change(String author, RoomAction action, String user) {
        MessageBody.Builder body = MessageBody.newBuilder().setUser(author);
        body.getChangeBuilder()
                .setKind(ChangeKind.CHANGE_KIND_ROOM)
                .getRoomBuilder()
                .setAction(action)
                .setUser(user);
        return body;
    }

    private static PublishSection.Builder byUser(String channel, MessageBody.Builder body) {
        return section(channel, body).setByUser(true);
    }

    private static PublishSection.Builder section(String channel, MessageBody.Builder body) {
        return PublishSection.newBuilder()
                .addChannels(SectionChannel.newBuilder()
                        .setChannel(channel)
                        .addMessages(body.build().toByteString()));
    }

    private String send(PublishSection.Builder section) {
        return sendAll(List.of(section)).get(0);
    }

    private List<String> sendAll(List<PublishSection.Builder> sections) {
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        sections.forEach(entry::addSections);
        return shard.apply(entry).stream().map(ChangingShard::describe).toList();
    }
}
