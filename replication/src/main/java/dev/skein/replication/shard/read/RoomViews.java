package dev.skein.replication.shard.read;

import static dev.skein.replication.shard.room.RoomRows.takesPart;

import com.google.common.collect.Lists;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.client.v1.Participant;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Room;
import dev.skein.proto.client.v1.Totals;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.node.v1.RankedRoom;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.shard.change.ChangeRows;
import dev.skein.replication.shard.change.Mentions;
import dev.skein.replication.shard.change.UnreadCounter;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.room.RoomRows;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.RoomChanges;
import java.util.List;
import java.util.Optional;

/** Rooms as one user sees them in one view of the state. The user may be nobody. */
record RoomViews(StoreReader view, StoredEntries entries, Progress progress, String user) {

    private static final int UNREAD_MAX = 100;

    /** With the user as its own participant, and without its pins. */
    Room.Builder described(String channel, RoomRecord room) {
        ParticipantRecord own = rooms().participant(channel, user);
        return described(channel, room, own, takesPart(own) ? readThrough(head(channel), user) : 0);
    }

    /** The pinned messages that are still there, from a serial on. */
    List<Long> pins(String channel, RoomRecord room, long firstSerial) {
        ChangeRows messages = new ChangeRows(view, head(channel));
        return room.getPinsList().stream()
                .filter(pin -> pin >= firstSerial && messages.unexpired(pin, progress.logTime) != null)
                .toList();
    }

    /** Empty if the user is no participant. */
    Optional<ListedRoom> listed(String channel) {
        RoomRecord room = rooms().room(channel);
        ParticipantRecord own = rooms().own(room, channel, user);
        if (room == null || !takesPart(own)) {
            return Optional.empty();
        }
        ChannelHead head = head(channel);
        ListedRoom.Builder listed = counted(head, own);
        listed.setRoom(described(channel, room, own, listed.getRoom().getOwn().getRead()))
                .setActivityMs(Math.max(own.getJoinedMs(), rooms().activityMillis(channel)))
                .setInvitation(own.getInvitation());
        new LastMessage(new ChangeRows(view, head), entries, progress.logTime).addTo(listed, RoomRows.firstSerial(own));
        return Optional.of(listed.build());
    }

    /** Adds the sums of all the user's rooms to a response, and names some that have something unread. */
    void addTotals(ReadRoomsResponse.Builder response, int roomsMax) {
        Totals.Builder totals = response.getTotalsBuilder();
        for (RankedRoom each : rooms().roomsOf(user)) {
            ParticipantRecord own = rooms().own(each.getChannel(), user);
            if (!takesPart(own)) {
                continue;
            }
            ListedRoom.Builder room = counted(head(each.getChannel()), own);
            int unread = own.getSilenced() ? 0 : room.getUnread();
            boolean counts = unread + room.getMentions() > 0 || room.getMarkedUnread();
            totals.setUnread(totals.getUnread() + unread)
                    .setMentions(totals.getMentions() + room.getMentions())
                    .setRooms(totals.getRooms() + (counts ? 1 : 0))
                    .setMoreUnread(totals.getMoreUnread() || (unread > 0 && room.getMoreUnread()));
            if ((counts || room.getUnread() > 0) && response.getUnreadCount() < roomsMax) {
                response.addUnreadBuilder().setChannel(each.getChannel()).setEnd(room.getPosition());
            }
        }
    }

    Participant participant(String name, ParticipantRecord record, long read) {
        return Participant.newBuilder()
                .setUser(name)
                .setRoleValue(record.getRoleValue())
                .setJoinedSerial(record.getJoinedSerial())
                .setFirstSerial(RoomRows.firstSerial(record))
                .setMutedUntilMs(record.getMutedUntilMs() > progress.logTime ? record.getMutedUntilMs() : 0)
                .setRead(read)
                .build();
    }

    long readThrough(ChannelHead head, String name) {
        return new ChangeRows(view, head).readThrough(Label.user(ChannelKey.of(head.channel()), name));
    }

    ChannelHead head(String channel) {
        return ChannelHead.of(view, progress, channel);
    }

    Position end(ChannelHead head) {
        return Lineage.position(progress.epoch(), head.lastSerial);
    }

    /** An entry with only what the user has and has not read, and their flags. */
    private ListedRoom.Builder counted(ChannelHead head, ParticipantRecord own) {
        UnreadCount count = new UnreadCounter(
                        view,
                        progress,
                        user,
                        UNREAD_MAX,
                        query -> new PageReader(view, entries, query, progress.logTime).read())
                .count(head, own.getJoinedSerial());
        Mentions.Unread mentions = new Mentions(head)
                .unread(
                        view,
                        user,
                        Math.max(Math.max(count.getRead() + 1, own.getJoinedSerial()), head.firstReadable()),
                        progress.logTime);
        ListedRoom.Builder listed = ListedRoom.newBuilder()
                .setUnread(count.getUnread())
                .setMoreUnread(count.getMore())
                .setMentions(mentions.count())
                .setFirstMention(mentions.first())
                .setFirstMentionThread(mentions.thread())
                .setMarkedUnread(own.getMarkedUnread())
                .setFavorite(own.getFavorite())
                .setSilenced(own.getSilenced())
                .setPosition(end(head));
        listed.getRoomBuilder().getOwnBuilder().setRead(count.getRead());
        return listed;
    }

    private Room.Builder described(String channel, RoomRecord room, ParticipantRecord own, long read) {
        Room.Builder described = Room.newBuilder()
                .setChannel(channel)
                .setOpen(room.getOpen())
                .setHideHistory(room.getHideHistory())
                .setDirect(room.getDirect())
                .setDescription(room.getDescription())
                .setParticipants(room.getParticipants())
                .setSlowModeMs(room.getSlowModeMs())
                .setModeratorsOnly(room.getModeratorsOnly())
                .setVersion(RoomRows.version(room));
        if (room.getDirect() && !user.isEmpty()) {
            rooms().participants(channel, "", 2).stream()
                    .filter(each -> RoomChanges.isDirect(channel, user, each.getUser()))
                    .forEach(other -> described.setDirectWith(other.getUser()).setBlocking(other.getBanned()));
            described.setBlocked(own.getBanned());
        } else if (room.getDirect()) {
            List<String> known = Lists.transform(rooms().participants(channel, "", 2), ParticipantRecord::getUser);
            if (!known.isEmpty() && RoomChanges.isDirect(channel, known.getFirst(), known.getLast())) {
                described.addDirectUsers(known.getFirst()).addDirectUsers(known.getLast());
            }
        }
        return takesPart(own) ? described.setOwn(participant(user, own, read)) : described;
    }

    private RoomRows rooms() {
        return new RoomRows(view);
    }
}
