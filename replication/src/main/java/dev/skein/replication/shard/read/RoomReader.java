package dev.skein.replication.shard.read;

import static dev.skein.replication.shard.room.RoomRows.takesPart;

import dev.skein.proto.client.v1.DescribeRoomResponse;
import dev.skein.proto.client.v1.ListDirectoryRequest;
import dev.skein.proto.client.v1.ListParticipantsRequest;
import dev.skein.proto.client.v1.ListParticipantsResponse;
import dev.skein.proto.client.v1.ListReactionsRequest;
import dev.skein.proto.client.v1.ListReactionsResponse;
import dev.skein.proto.client.v1.Room;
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
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.room.RoomRefusals;
import dev.skein.replication.shard.room.RoomRows;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.Authors;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.RoomChanges;
import java.util.List;
import java.util.Objects;

/** Responds to one query about rooms from one view of the state, which also decides whether its user may ask. */
final class RoomReader {

    /** Rows that a filtered page looks at. Reached: the page ends. */
    private static final int ROWS_MAX = 2_048;

    private final StoreReader view;
    private final StoredEntries entries;
    private final ReadRoomsRequest request;
    private final RoomRows rooms;
    private final Progress progress;
    private final String user;
    private final RoomViews views;

    RoomReader(StoreReader view, StoredEntries entries, ReadRoomsRequest request, long wallMillis) {
        this.view = view;
        this.entries = entries;
        this.request = request;
        this.rooms = new RoomRows(view);
        this.progress = Progress.of(view);
        this.user = request.getUser();
        this.views = new RoomViews(view, entries, progress, user);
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
            case LISTED ->
                request.getListed()
                        .getChannelsList()
                        .forEach(channel -> views.listed(channel).ifPresent(response::addListed));
            case DIRECTORY -> response.addAllDirectory(directory(request.getDirectory()));
            case TOTALS -> views.addTotals(response, request.getTotals().getRoomsMax());
            case ACTIVITY, QUERY_NOT_SET ->
                throw new ReplicationException(Refusals.malformed("query", request.getQueryCase(), "a read of rooms"));
        }
        return response.build();
    }

    private void admit(AdmissionQuery query, ReadRoomsResponse.Builder response) {
        String channel = query.getChannel();
        RoomRecord record = Objects.requireNonNullElse(rooms.record(channel), RoomRecord.getDefaultInstance());
        RoomRecord room = record.getDeleted() ? null : record;
        response.setLastSerial(views.head(channel).lastSerial)
                .setDeletedSerial(record.getDeletedSerial())
                .setBanned(!user.isEmpty() && rooms.own(room, channel, user).getBanned());
        query.getUsersList()
                .forEach(each -> response.addFirstSerials(RoomRows.firstSerial(rooms.own(room, channel, each))));
    }

    private void describe(String channel, ReadRoomsResponse.Builder response) {
        RoomRecord room = rooms.room(channel);
        ParticipantRecord own = rooms.own(room, channel, user);
        if (request.getByUser() && !takesPart(own) && (room == null || !room.getOpen() || own.getBanned())) {
            throw new ReplicationException(RoomRefusals.notParticipant(channel));
        }
        if (room == null) {
            throw new ReplicationException(RoomRefusals.noRoom(channel));
        }
        Room.Builder described = views.described(channel, room);
        if (!request.getByUser() || takesPart(own)) {
            described.addAllPins(views.pins(channel, room, request.getByUser() ? RoomRows.firstSerial(own) : 1));
        }
        response.setDescribedMs(room.getDescribedMs())
                .setDescribed(DescribeRoomResponse.newBuilder()
                        .setRoom(described)
                        .setPosition(views.end(views.head(channel))));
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
        ChannelHead head = views.head(channel);
        ListParticipantsResponse.Builder page =
                ListParticipantsResponse.newBuilder().setPosition(views.end(head));
        int rowsMax = query.getBanned() || query.getSeen() != 0 ? ROWS_MAX : query.getLimit();
        List<ParticipantRecord> rows = rooms.participants(channel, query.getAfter(), rowsMax + 1);
        int passed = 0;
        while (passed < Math.min(rowsMax, rows.size()) && page.getParticipantsCount() < query.getLimit()) {
            ParticipantRecord row = rows.get(passed++);
            if (query.getBanned() ? row.getBanned() : takesPart(row)) {
                long read = query.getBanned() ? 0 : views.readThrough(head, row.getUser());
                if (query.getSeen() == 0 || (read >= query.getSeen() && RoomRows.firstSerial(row) <= query.getSeen())) {
                    page.addParticipants(views.participant(row.getUser(), row, read));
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
        ChangeRows changes = new ChangeRows(view, views.head(channel));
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
        if (query.getFormer()) {
            return rooms.knowing(user, query.getLimit());
        }
        return rooms.roomsOf(user).stream()
                .map(joined -> joined.toBuilder()
                        .setActivityMs(Math.max(joined.getActivityMs(), rooms.activityMillis(joined.getChannel())))
                        .build())
                .filter(room -> !query.hasAfter() || RoomOrder.LATEST_FIRST.compare(room, query.getAfter()) > 0)
                .sorted(RoomOrder.LATEST_FIRST)
                .limit(query.getLimit())
                .toList();
    }

    private List<Room> directory(ListDirectoryRequest query) {
        String prefix = query.getNamespace() + ":" + query.getPrefix();
        return rooms.directory(prefix, query.getAfter(), query.getAll(), query.getLimit()).stream()
                .map(channel ->
                        !user.isEmpty() && rooms.participant(channel, user).getBanned()
                                ? Room.newBuilder().setChannel(channel)
                                : views.described(channel, Objects.requireNonNull(rooms.room(channel))))
                .map(Room.Builder::build)
                .toList();
    }

    private ParticipantRecord admitted(String channel) {
        ParticipantRecord own = rooms.own(channel, user);
        if (request.getByUser() && !takesPart(own)) {
            throw new ReplicationException(RoomRefusals.notParticipant(channel));
        }
        return own;
    }

    private boolean isDirect(String channel) {
        RoomRecord room = rooms.room(channel);
        return room != null && room.getDirect();
    }
}
