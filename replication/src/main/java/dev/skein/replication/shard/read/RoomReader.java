package dev.skein.replication.shard.read;

import static dev.skein.replication.shard.room.RoomRows.takesPart;

import dev.skein.proto.client.v1.DescribeRoomResponse;
import dev.skein.proto.client.v1.ListParticipantsRequest;
import dev.skein.proto.client.v1.ListParticipantsResponse;
import dev.skein.proto.client.v1.ListReactionsRequest;
import dev.skein.proto.client.v1.ListReactionsResponse;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.client.v1.Participant;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Room;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.node.v1.AdmissionQuery;
import dev.skein.proto.node.v1.RankQuery;
import dev.skein.proto.node.v1.RankedRoom;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.RoomOrder;
import dev.skein.replication.shard.change.ChangeRows;
import dev.skein.replication.shard.change.Located;
import dev.skein.replication.shard.change.Original;
import dev.skein.replication.shard.change.UnreadCounter;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.room.RoomRefusals;
import dev.skein.replication.shard.room.RoomRows;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.Authors;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.RoomChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Responds to one query about rooms from one view of the state, which also decides whether its user may ask. */
final class RoomReader {

    /** Rows that a filtered page looks at. Reached: the page ends. */
    private static final int ROWS_MAX = 2_048;

    private static final int UNREAD_MAX = 100;

    private final StoreReader view;
    private final StoredEntries entries;
    private final ReadRoomsRequest request;
    private final RoomRows rooms;
    private final Progress progress;
    private final String user;

    RoomReader(StoreReader view, StoredEntries entries, ReadRoomsRequest request, long wallMillis) {
        this.view = view;
        this.entries = entries;
        this.request = request;
        this.rooms = new RoomRows(view);
        this.progress = Progress.of(view);
        this.user = request.getUser();
        progress.advanceTime(wallMillis);
    }

    ReadRoomsResponse read() {
        ReadRoomsResponse.Builder response =
                ReadRoomsResponse.newBuilder().setEpoch(progress.epoch()).setIndex(progress.index);
        switch (request.getQueryCase()) {
            case ADMISSION -> admit(request.getAdmission(), response);
            case DESCRIBE -> describe(request.getDescribe(), response);
            case PARTICIPANTS -> response.setParticipants(participants(request.getParticipants()));
            case REACTIONS -> response.setReactions(reactions(request.getReactions()));
            case RANK -> response.addAllRanked(rank(request.getRank()));
            case LISTED -> request.getListed().getChannelsList().forEach(channel -> list(channel, response));
            case ACTIVITY, QUERY_NOT_SET ->
                throw new ReplicationException(Refusals.malformed("query", request.getQueryCase(), "a read of rooms"));
        }
        return response.build();
    }

    private void admit(AdmissionQuery query, ReadRoomsResponse.Builder response) {
        response.setLastSerial(head(query.getChannel()).lastSerial);
        for (String each : query.getUsersList()) {
            response.addFirstSerials(RoomRows.firstSerial(rooms.participant(query.getChannel(), each)));
        }
    }

    private void describe(String channel, ReadRoomsResponse.Builder response) {
        RoomRecord room = rooms.room(channel);
        ParticipantRecord own = rooms.participant(channel, user);
        if (request.getByUser() && !takesPart(own) && (room == null || !room.getOpen() || own.getBanned())) {
            throw new ReplicationException(RoomRefusals.notParticipant(channel));
        }
        if (room == null) {
            throw new ReplicationException(RoomRefusals.noRoom(channel));
        }
        ChannelHead head = head(channel);
        Room.Builder described = room(channel, room);
        if (takesPart(own)) {
            described.setOwn(participant(user, own, readThrough(head, user)));
        }
        response.setDescribedMs(room.getDescribedMs())
                .setDescribed(
                        DescribeRoomResponse.newBuilder().setRoom(described).setPosition(end(head)));
    }

    private ListParticipantsResponse participants(ListParticipantsRequest query) {
        String channel = query.getChannel();
        ParticipantRecord own = admitted(channel);
        if (query.getBanned() && request.getByUser() && !RoomRows.moderates(own) && !isDirect(channel)) {
            throw new ReplicationException(RoomRefusals.role(RoomChanges.word(own.getRole()), "at least moderator"));
        }
        if (rooms.room(channel) == null) {
            throw new ReplicationException(RoomRefusals.noRoom(channel));
        }
        ChannelHead head = head(channel);
        ListParticipantsResponse.Builder page =
                ListParticipantsResponse.newBuilder().setPosition(end(head));
        int rowsMax = query.getBanned() || query.getSeen() != 0 ? ROWS_MAX : query.getLimit();
        List<ParticipantRecord> rows = rooms.participants(channel, query.getAfter(), rowsMax + 1);
        int passed = 0;
        while (passed < Math.min(rowsMax, rows.size()) && page.getParticipantsCount() < query.getLimit()) {
            ParticipantRecord row = rows.get(passed++);
            if (query.getBanned() ? row.getBanned() : takesPart(row)) {
                long read = query.getBanned() ? 0 : readThrough(head, row.getUser());
                if (read >= query.getSeen()) {
                    page.addParticipants(participant(row.getUser(), row, read));
                }
            }
        }
        return page.setNext(passed < rows.size() ? rows.get(passed - 1).getUser() : "")
                .build();
    }

    /** The index has only hashes, so each name comes from the log. */
    private ListReactionsResponse reactions(ListReactionsRequest query) {
        String channel = query.getChannel();
        long first = request.getByUser() ? RoomRows.firstSerial(admitted(channel)) : 1;
        ChangeRows changes = new ChangeRows(view, head(channel));
        Original target = query.getTarget() < first ? null : changes.original(query.getTarget());
        ListReactionsResponse.Builder page = ListReactionsResponse.newBuilder();
        if (target == null || target.expiresMillis() <= progress.logTime) {
            return page.build();
        }
        List<Located> rows = changes.ofReaction(
                query.getTarget(), Label.reaction(query.getReaction()), query.getAfter(), query.getLimit() + 1);
        List<Located> passed = rows.subList(0, Math.min(rows.size(), query.getLimit()));
        ChannelKey key = ChannelKey.of(channel);
        passed.stream()
                .filter(changes::holds)
                .forEach(reaction -> page.addUsers(Authors.user(entries.body(key, reaction))));
        return page.setNext(passed.size() < rows.size() ? passed.getLast().serial() : 0)
                .build();
    }

    private List<RankedRoom> rank(RankQuery query) {
        List<RankedRoom> ranked = new ArrayList<>();
        rooms.forEachRoom(user, query.getFormer(), (channel, joinedMillis) -> {
            RankedRoom room = RankedRoom.newBuilder()
                    .setChannel(channel)
                    .setActivityMs(Math.max(joinedMillis, rooms.activityMillis(channel)))
                    .build();
            if (!query.hasAfter() || RoomOrder.LATEST_FIRST.compare(room, query.getAfter()) > 0) {
                ranked.add(room);
            }
        });
        ranked.sort(RoomOrder.LATEST_FIRST);
        return ranked.subList(0, Math.min(ranked.size(), query.getLimit()));
    }

    private void list(String channel, ReadRoomsResponse.Builder response) {
        ParticipantRecord own = rooms.participant(channel, user);
        if (!takesPart(own)) {
            return;
        }
        ChannelHead head = head(channel);
        UnreadCount count = new UnreadCounter(
                        view,
                        progress,
                        user,
                        UNREAD_MAX,
                        query -> new PageReader(view, entries, query, progress.logTime).read())
                .count(head, own.getJoinedSerial());
        ListedRoom.Builder listed = response.addListedBuilder()
                .setRoom(room(channel, Objects.requireNonNull(rooms.room(channel)))
                        .setOwn(participant(user, own, count.getRead())))
                .setActivityMs(Math.max(own.getJoinedMs(), rooms.activityMillis(channel)))
                .setUnread(count.getUnread())
                .setMoreUnread(count.getMore())
                .setMarkedUnread(own.getMarkedUnread())
                .setInvitation(own.getInvitation())
                .setPosition(end(head));
        new LastMessage(new ChangeRows(view, head), entries, progress.logTime).addTo(listed, RoomRows.firstSerial(own));
    }

    private Room.Builder room(String channel, RoomRecord room) {
        Room.Builder described = Room.newBuilder()
                .setChannel(channel)
                .setOpen(room.getOpen())
                .setHideHistory(room.getHideHistory())
                .setDirect(room.getDirect())
                .setDescription(room.getDescription())
                .setParticipants(room.getParticipants());
        if (room.getDirect() && !user.isEmpty()) {
            rooms.participants(channel, "", 2).stream()
                    .filter(each -> channel.endsWith(":" + RoomChanges.directName(user, each.getUser())))
                    .forEach(other -> described.setDirectWith(other.getUser()));
        }
        return described;
    }

    private Participant participant(String name, ParticipantRecord record, long read) {
        return Participant.newBuilder()
                .setUser(name)
                .setRoleValue(record.getRoleValue())
                .setJoinedSerial(record.getJoinedSerial())
                .setFirstSerial(RoomRows.firstSerial(record))
                .setMutedUntilMs(record.getMutedUntilMs() > progress.logTime ? record.getMutedUntilMs() : 0)
                .setRead(read)
                .build();
    }

    private ParticipantRecord admitted(String channel) {
        ParticipantRecord own = rooms.participant(channel, user);
        if (request.getByUser() && !takesPart(own)) {
            throw new ReplicationException(RoomRefusals.notParticipant(channel));
        }
        return own;
    }

    private boolean isDirect(String channel) {
        RoomRecord room = rooms.room(channel);
        return room != null && room.getDirect();
    }

    private long readThrough(ChannelHead head, String name) {
        return new ChangeRows(view, head).readThrough(Label.user(ChannelKey.of(head.channel()), name));
    }

    private ChannelHead head(String channel) {
        return ChannelHead.of(view, progress, channel);
    }

    private Position end(ChannelHead head) {
        return Lineage.position(progress.epoch(), head.lastSerial);
    }
}
